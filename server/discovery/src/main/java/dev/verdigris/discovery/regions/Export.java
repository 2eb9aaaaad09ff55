package dev.verdigris.discovery.regions;

import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.StringJoiner;

/// The instances of one service that a region offers to the others.
///
/// The choice depends only on the catalog, so all gateways agree without communicating. It is a
/// rendezvous hash, so the failure or removal of an instance that is not chosen changes nothing.
///
/// @param index that of the [ServiceView]
/// @param json the value of the column `instances`; empty if the service has no row
record Export(long index, List<Instance> chosen, String json) {
  /// @param turn the position of the instance among those with the same tags
  private record Candidate(Instance instance, int turn) {}

  /// Chooses passing instances before those with a warning. The sets of tags take turns, so that a
  /// primary or a canary is not crowded out.
  static Export of(ServiceView service, String datacenter, int instancesMax) {
    List<Instance> registered =
        service.instances().stream()
            .filter(each -> each.node().datacenter().equalsIgnoreCase(datacenter))
            .map(Instance::shared)
            .sorted(Comparator.comparing(Instance::status).thenComparingLong(Export::hash))
            .toList();
    var turns = new HashMap<List<String>, Integer>();
    var candidates = new ArrayList<Candidate>();
    for (Instance each : registered) {
      if (each.status() != Status.CRITICAL) {
        candidates.add(new Candidate(each, turns.merge(each.service().tags(), 1, Integer::sum)));
      }
    }
    candidates.sort(Comparator.comparingInt(Candidate::turn));
    var chosen = new ArrayList<Instance>();
    var json = new StringJoiner(",", "[", "]");
    for (int i = 0; i < candidates.size() && chosen.size() < instancesMax; i++) {
      String object = ExportedInstance.encode(candidates.get(i).instance(), service.failsOver());
      if (object != null) {
        chosen.add(candidates.get(i).instance());
        json.add(object);
      }
    }
    return new Export(service.index(), chosen, registered.isEmpty() ? "" : json.toString());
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

  /// Returns whether the service or a chosen instance has been deregistered since this choice, and
  /// no chosen instance has changed its status.
  boolean hasOnlyLostRegistrations(ServiceView service) {
    int remaining = 0;
    for (Instance now : service.instances()) {
      for (Instance before : chosen) {
        if (now.service().id().equals(before.service().id())
            && now.node().name().equals(before.node().name())) {
          if (now.shared().status() != before.status()) {
            return false;
          }
          remaining++;
        }
      }
    }
    return remaining < chosen.size() || service.instances().isEmpty();
  }
}
