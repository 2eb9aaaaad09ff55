package dev.verdigris.discovery.registry;

import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.ServiceDefinition;
import dev.verdigris.discovery.tables.ServiceRow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/// A change to this node's registrations, which is validated and applied as a whole. Removals come
/// first.
final class Change {
  record NewCheck(CheckDefinition definition, Source source) {}

  final Set<String> removedServices = new LinkedHashSet<>();
  final Set<String> removedChecks = new LinkedHashSet<>();
  final Map<String, ServiceRow> services = new LinkedHashMap<>();
  final Map<String, NewCheck> checks = new LinkedHashMap<>();

  /// Adds everything in `definitions`.
  ///
  /// @throws RegistryException if an ID occurs twice
  Change add(Definitions definitions, Source source) throws RegistryException {
    var all = new ArrayList<>(definitions.checks());
    for (ServiceDefinition each : definitions.services()) {
      String id = each.service().id();
      if (services.put(id, new ServiceRow(each.service(), source.origin())) != null) {
        throw definedTwice("service", id);
      }
      all.addAll(each.checks());
    }
    for (CheckDefinition each : all) {
      if (checks.put(each.id(), new NewCheck(each, source)) != null) {
        throw definedTwice("check", each.id());
      }
    }
    return this;
  }

  Change add(CheckDefinition check, Source source) {
    checks.put(check.id(), new NewCheck(check, source));
    return this;
  }

  private static RegistryException definedTwice(String kind, String id) {
    return new RegistryException(
        RegistryException.Reason.INVALID,
        kind + " " + id + " is defined twice; give each its own ID");
  }
}
