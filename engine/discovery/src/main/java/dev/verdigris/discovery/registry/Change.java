package dev.verdigris.discovery.registry;

import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.ServiceDefinition;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.tables.ServiceRow;
import java.util.HashMap;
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

  /// The statuses with which new checks start instead of that of their definition, by ID.
  final Map<String, Status> initialStatuses = new HashMap<>();

  /// Adds everything in `definitions`. As in Consul, the last definition with an ID counts.
  Change add(Definitions definitions, Source source) {
    for (ServiceDefinition each : definitions.services()) {
      services.put(each.service().id(), new ServiceRow(each.service(), source.origin()));
      each.checks().forEach(check -> add(check, source));
    }
    definitions.checks().forEach(check -> add(check, source));
    return this;
  }

  Change add(CheckDefinition check, Source source) {
    checks.put(check.id(), new NewCheck(check, source));
    return this;
  }
}
