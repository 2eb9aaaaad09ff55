package dev.verdigris.consul;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.text;

import org.jspecify.annotations.Nullable;

/// A check in Consul's catalog, as `health/state` lists it.
///
/// @param serviceId empty for a check of the node
/// @param definition parsed JSON, whose fields depend on the check's type and on Consul's release
public record CatalogCheck(
    String node,
    String id,
    String name,
    String serviceId,
    String type,
    String status,
    String notes,
    @Nullable Object definition) {
  public static CatalogCheck fromJson(@Nullable Object json) {
    return new CatalogCheck(
        text(json, "Node"),
        text(json, "CheckID"),
        text(json, "Name"),
        text(json, "ServiceID"),
        text(json, "Type"),
        text(json, "Status"),
        text(json, "Notes"),
        at(json, "Definition"));
  }
}
