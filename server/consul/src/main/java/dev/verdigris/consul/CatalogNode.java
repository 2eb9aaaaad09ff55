package dev.verdigris.consul;

import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;

import dev.verdigris.admin.JsonFields;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A node of Consul's catalog, as `catalog/nodes` and the health endpoints list it.
public record CatalogNode(
    String name,
    String id,
    String address,
    SortedMap<String, String> taggedAddresses,
    SortedMap<String, String> meta,
    long modifyIndex) {
  public static CatalogNode fromJson(@Nullable Object json) {
    return new CatalogNode(
        text(json, "Node"),
        text(json, "ID"),
        text(json, "Address"),
        new TreeMap<>(JsonFields.map(json, "TaggedAddresses", JsonFields::text)),
        new TreeMap<>(JsonFields.map(json, "Meta", JsonFields::text)),
        number(json, "ModifyIndex"));
  }

  /// Returns whether the node stands for a host that has moved.
  public boolean isPublished() {
    return meta.containsKey(PublishedNodes.META_KEY);
  }

  /// Returns the host that the node stands for.
  public String host() {
    return meta.getOrDefault(PublishedNodes.META_KEY, name);
  }

  /// Returns whether an agent has written the node. Every agent adds this key.
  public boolean isFromAgent() {
    return meta.containsKey("consul-network-segment");
  }
}
