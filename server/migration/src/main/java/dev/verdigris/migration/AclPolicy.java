package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.texts;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// One of Consul's policies, or the preview of a templated one.
///
/// @param rules in HCL or JSON
/// @param datacenters empty for all
record AclPolicy(String name, String rules, List<String> datacenters) {
  static AclPolicy fromJson(@Nullable Object json) {
    return new AclPolicy(text(json, "Name"), text(json, "Rules"), texts(json, "Datacenters"));
  }
}
