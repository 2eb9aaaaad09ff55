package dev.verdigris.discovery.federation;

import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.Json;
import dev.verdigris.discovery.model.FailoverPolicy;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A few healthy instances of one service, which a region always offers to the others.
///
/// The choice depends only on the catalog, so all gateways agree without communicating. It is a
/// rendezvous hash, so the failure or removal of an instance that is not chosen changes nothing.
///
/// @param instances the column of that name; empty if the service has no row
/// @param options the column of that name
public record Summary(String instances, String options) {
  public static final Summary ABSENT = new Summary("", "");
  public static final int INSTANCES_MAX = 32;

  /// The length of either column. A longer value is invalid.
  public static final int CHARS_MAX = INSTANCES_MAX * ExportedInstance.CHARS_MAX;

  /// @param hasDetails whether the gateway exports details on demand
  /// @param isComplete whether the summary has every instance that a lookup could route to
  /// @param failover null if only the instances say
  record Options(boolean hasDetails, boolean isComplete, @Nullable FailoverPolicy failover) {}

  /// @param turn the position of the instance among those with the same tags
  private record Candidate(Instance instance, int turn) {}

  /// Chooses passing instances before those with a warning. The sets of tags take turns, so that a
  /// primary or a canary is not crowded out.
  static Summary of(ServiceView service, String datacenter, int instancesMax) {
    List<Instance> registered =
        service.instances().stream()
            .filter(each -> each.node().datacenter().equalsIgnoreCase(datacenter))
            .map(Instance::shared)
            .sorted(Comparator.comparing(Instance::status).thenComparingLong(Summary::hash))
            .toList();
    var turns = new HashMap<List<String>, Integer>();
    var candidates = new ArrayList<Candidate>();
    for (Instance each : registered) {
      if (each.status() != Status.CRITICAL) {
        candidates.add(new Candidate(each, turns.merge(each.service().tags(), 1, Integer::sum)));
      }
    }
    candidates.sort(Comparator.comparingInt(Candidate::turn));
    FailoverPolicy failover = service.failover();
    // A service that fails open uses its critical instances if no other has the requested tag.
    boolean isComplete =
        candidates.size() <= instancesMax
            && (candidates.size() == registered.size() || !service.isFailOpen());
    var chosen = new ArrayList<String>();
    for (int i = 0; i < candidates.size() && chosen.size() < instancesMax; i++) {
      Instance each = candidates.get(i).instance();
      String object = ExportedInstance.encodeWhole(each, failover.isAny());
      isComplete &= object != null;
      object = object == null ? ExportedInstance.encodeTrimmed(each, failover.isAny()) : object;
      if (object != null) {
        chosen.add(object);
      }
    }
    String options =
        Json.write(new TreeMap<>(Map.of("complete", isComplete, "failover", failover.text())));
    return registered.isEmpty()
        ? ABSENT
        : new Summary("[" + String.join(",", chosen) + "]", options);
  }

  Options readOptions() {
    try {
      if (Json.parse(options) instanceof Map<?, ?> fields
          && fields.get("complete") instanceof Boolean isComplete
          && fields.get("failover") instanceof String failover) {
        return new Options(true, isComplete, FailoverPolicy.parse(failover));
      }
    } catch (InvalidDefinitionException _) {
      // The instances are usable without options.
    }
    return new Options(false, instances.equals("[]"), null);
  }

  /// Gateways of different releases must agree on this function. The Java specification fixes the
  /// hash code of a string, and the rest is the finalizer of SplitMix64.
  private static long hash(Instance instance) {
    long hash = instance.node().name().hashCode();
    hash = hash * 0x9e3779b97f4a7c15L + instance.service().name().hashCode();
    hash = hash * 0x9e3779b97f4a7c15L + instance.service().id().hashCode();
    hash = (hash ^ (hash >>> 30)) * 0xbf58476d1ce4e5b9L;
    hash = (hash ^ (hash >>> 27)) * 0x94d049bb133111ebL;
    return hash ^ (hash >>> 31);
  }
}
