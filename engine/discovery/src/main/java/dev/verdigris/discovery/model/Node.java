package dev.verdigris.discovery.model;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.UUID;

/// A host in the catalog.
///
/// @param id a UUID that differs between nodes
/// @param address an IP address or a host name
public record Node(
    String name,
    String id,
    String address,
    String datacenter,
    Map<String, String> taggedAddresses,
    Map<String, String> meta) {
  public static final String DEFAULT_DATACENTER = "dc1";

  public Node {
    taggedAddresses = SortedMaps.copyOf(taggedAddresses);
    meta = SortedMaps.copyOf(meta);
  }

  /// Returns a node in the default datacenter, without metadata.
  public static Node of(String name, String address) {
    return new Node(name, idOf(name), address, DEFAULT_DATACENTER, Map.of(), Map.of());
  }

  public Node withName(String newName) {
    return new Node(newName, id, address, datacenter, taggedAddresses, meta);
  }

  /// Derives an ID from a node name, so that the ID survives the loss of the node's disk.
  public static String idOf(String name) {
    return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
  }
}
