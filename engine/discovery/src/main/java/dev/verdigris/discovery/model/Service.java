package dev.verdigris.discovery.model;

import dev.verdigris.hash.SeaHash;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/// A service instance as it was registered, without its node and its health.
///
/// @param id unique among the instances of one node
/// @param address an IP address or a host name; empty to use the node's address
/// @param port 0 if the instance has none
/// @param extras the fields that few instances set
public record Service(
    String id,
    String name,
    List<String> tags,
    String address,
    int port,
    Map<String, String> meta,
    Weights weights,
    Extras extras) {
  /// The metadata key that makes a service fail open if any instance sets it to `true`.
  public static final String FAIL_OPEN_KEY = "fail_open";

  /// The metadata key that makes a service fail over to other regions if any instance sets it to
  /// `true`, or to a list of regions.
  public static final String FAILOVER_KEY = "failover";

  /// The metadata key with which an instance asks to be probed from other hosts at all times.
  public static final String PROBE_REMOTELY_KEY = "probe_remotely";

  /// The metadata key that says how peers keep an instance while its node is down: `false` for not at
  /// all, or `port` for while its port is open. By default they run its checks.
  public static final String KEEP_UNSUPERVISED_KEY = "keep_unsupervised";

  /// The load balancing weight of an instance in each status.
  public record Weights(int passing, int warning) {
    public static final Weights DEFAULT = new Weights(1, 1);
  }

  /// An alternative address, such as `wan`.
  public record TaggedAddress(String address, int port) {}

  /// One of several ports of an instance.
  public record NamedPort(String name, int port, boolean isDefault) {}

  /// @param socketPath empty if there is none, as for `region` and `zone`, Consul's `Locality`
  public record Extras(
      Map<String, TaggedAddress> taggedAddresses,
      List<NamedPort> ports,
      String socketPath,
      String region,
      String zone,
      boolean enableTagOverride) {
    public static final Extras NONE = new Extras(Map.of(), List.of(), "", "", "", false);

    public Extras {
      taggedAddresses = SortedMaps.copyOf(taggedAddresses);
      ports = List.copyOf(ports);
    }
  }

  public Service {
    tags = List.copyOf(tags);
    meta = SortedMaps.copyOf(meta);
  }

  /// Returns an instance with default weights and no metadata.
  public static Service of(String id, String name, String address, int port, String... tags) {
    return new Service(
        id, name, List.of(tags), address, port, Map.of(), Weights.DEFAULT, Extras.NONE);
  }

  public Service withTags(List<String> newTags) {
    return new Service(id, name, newTags, address, port, meta, weights, extras);
  }

  public Service withMeta(Map<String, String> newMeta) {
    return new Service(id, name, tags, address, port, newMeta, weights, extras);
  }

  public Service withWeights(Weights newWeights) {
    return new Service(id, name, tags, address, port, meta, newWeights, extras);
  }

  /// Returns whether peers may keep the instance while its node is down. A misspelled value of
  /// [#KEEP_UNSUPERVISED_KEY] counts as `false`, which is the safe choice.
  public boolean mayOutliveOwner() {
    String value = meta.get(KEEP_UNSUPERVISED_KEY);
    return value == null || value.equals("true") || value.equals("port");
  }

  /// Returns a hash of the name, the address and the port. It is part of the wire format, and never 0.
  public long endpointHash() {
    return SeaHash.of((name + "\n" + address + "\n" + port).getBytes(StandardCharsets.UTF_8)) | 1;
  }

  /// Returns whether the instance has a tag, ignoring case.
  public boolean hasTag(String tag) {
    for (String each : tags) {
      if (each.equalsIgnoreCase(tag)) {
        return true;
      }
    }
    return false;
  }
}
