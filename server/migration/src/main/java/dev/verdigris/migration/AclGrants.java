package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.entries;
import static dev.verdigris.admin.JsonFields.list;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.texts;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The sources of rules that one of Consul's tokens or roles lists.
///
/// @param policies their IDs
record AclGrants(
    List<String> policies,
    List<ServiceIdentity> services,
    List<NodeIdentity> nodes,
    List<TemplatedPolicy> templates) {
  /// @param datacenters empty for all
  record ServiceIdentity(String name, List<String> datacenters) {}

  record NodeIdentity(String name, String datacenter) {}

  /// @param variables their names depend on the template
  /// @param datacenters empty for all
  record TemplatedPolicy(
      String name, Map<String, @Nullable Object> variables, List<String> datacenters) {}

  static AclGrants fromJson(@Nullable Object json) {
    return new AclGrants(
        list(json, "Policies", each -> text(each, "ID")),
        list(
            json,
            "ServiceIdentities",
            each -> new ServiceIdentity(text(each, "ServiceName"), texts(each, "Datacenters"))),
        list(
            json,
            "NodeIdentities",
            each -> new NodeIdentity(text(each, "NodeName"), text(each, "Datacenter"))),
        list(
            json,
            "TemplatedPolicies",
            each ->
                new TemplatedPolicy(
                    text(each, "TemplateName"),
                    entries(at(each, "TemplateVariables")),
                    texts(each, "Datacenters"))));
  }

  /// Returns these grants, followed by `more`.
  AclGrants and(AclGrants more) {
    return new AclGrants(
        concat(policies, more.policies),
        concat(services, more.services),
        concat(nodes, more.nodes),
        concat(templates, more.templates));
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
