package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.entries;
import static dev.verdigris.admin.JsonFields.text;

import dev.verdigris.discovery.admin.RegistrationReply;
import dev.verdigris.discovery.admin.ServiceRequest;
import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.json.JsonTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/// What is registered with a Consul agent or with a node.
///
/// @param instances the IDs of all instances
/// @param states the state of all checks by ID, including maintenances
/// @param services the instances that no file defines, by ID
/// @param checks the checks that no file defines, by ID, all with the same initial status
/// @param losses what a copy of this state would lack
record AgentState(
    Set<String> instances,
    Map<String, Check> states,
    Map<String, Service> services,
    Map<String, CheckDefinition> checks,
    List<String> losses) {
  /// The service of Consul's servers, which is in no agent's list.
  static final String SERVERS = "consul";

  /// The values of unset fields, which a later release of Consul may have added.
  private static final List<Object> UNSET = List.of("", 0L, false);

  /// Consul's API has no definitions of checks. Those that were registered through it are in the data
  /// directory.
  static AgentState ofConsul(ConsulAgent agent, AgentFiles files) throws IOException {
    Map<String, @Nullable Object> listed = entries(agent.api().get("agent/services"));
    var state =
        new AgentState(
            new TreeSet<>(listed.keySet()),
            states(agent.api().get("agent/checks")),
            new TreeMap<>(),
            new TreeMap<>(),
            new ArrayList<>(files.errors()));
    listed.keySet().removeAll(files.instances());
    listed.forEach((id, json) -> {
      try {
        state.services.put(id, ApiEntries.service(json));
      } catch (InvalidDefinitionException invalid) {
        state.losses.add("service " + id + ": " + invalid.getMessage());
      }
    });
    Map<String, Object> persisted = persistedChecks(agent.dataDirectory());
    for (Check each : state.states.values()) {
      if (!each.isMaintenance()) {
        state.addCheck(each, files.checks().get(each.id()), persisted.get(each.id()));
      }
    }
    files.instances().stream()
        .filter(id -> !state.instances.contains(id))
        .forEach(id -> state.addUnloaded("service " + id));
    files.checks().values().stream()
        .filter(each -> each.serviceId().isEmpty() || state.instances.contains(each.serviceId()))
        .filter(each -> !state.states.containsKey(each.id()))
        .forEach(each -> state.addUnloaded("check " + each.id()));
    return state;
  }

  private void addUnloaded(String subject) {
    losses.add(subject + " is in a file, but not in the agent; run `consul reload`, or remove it");
  }

  private void addCheck(Check check, @Nullable CheckDefinition inFile, @Nullable Object persisted) {
    if (inFile != null) {
      if (!check.type().isEmpty()
          && check.type().equals("ttl") != inFile.probe() instanceof Probe.Ttl) {
        losses.add(
            "check "
                + check.id()
                + " would be another of its service's checks; give each check in the file an id");
      }
    } else if (persisted == null) {
      losses.add(
          "check "
              + check.id()
              + ": Consul's API does not reveal its definition, and it is neither in"
              + " --consul-config nor in the agent's data directory");
    } else {
      Map<String, @Nullable Object> fields = entries(persisted);
      fields.keySet().removeAll(List.of("ProxyHTTP", "ProxyGRPC", "Status"));
      fields.values().removeIf(value -> value == null || UNSET.contains(value));
      fields.putAll(
          Map.of(
              "CheckID",
              check.id(),
              "Name",
              check.name(),
              "ServiceID",
              check.serviceId(),
              "Notes",
              check.notes()));
      try {
        checks.put(check.id(), Definitions.check(fields));
      } catch (InvalidDefinitionException invalid) {
        losses.add("check " + check.id() + ": " + invalid.getMessage());
      }
    }
  }

  private static Map<String, Object> persistedChecks(@Nullable Path dataDirectory)
      throws IOException {
    var definitions = new HashMap<String, Object>();
    if (dataDirectory == null || Files.notExists(dataDirectory.resolve("checks"))) {
      return definitions;
    }
    try (Stream<Path> files = Files.list(dataDirectory.resolve("checks"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        try {
          Object json = JsonTrees.parseFirst(Files.readAllBytes(file));
          if (at(json, "ChkType") instanceof Map<?, ?> definition) {
            definitions.put(text(at(json, "Check"), "CheckID"), definition);
          }
        } catch (NoSuchFileException | JacksonException _) {
          // The agent is writing or deleting the file. If its check exists, that counts as a loss.
        }
      }
    }
    return definitions;
  }

  static AgentState ofNode(LocalNode node) throws IOException {
    var instances = new TreeSet<>(entries(node.api().get("agent/services")).keySet());
    instances.remove(SERVERS);
    var state =
        new AgentState(
            instances,
            states(node.api().get("agent/checks")),
            new TreeMap<>(),
            new TreeMap<>(),
            List.of());
    state.states.keySet().removeIf(id -> id.startsWith(Check.REACHABILITY_PREFIX));
    try {
      for (RegistrationReply each :
          node.fetch(new ServiceRequest.Export(), RegistrationReply::fromJson)) {
        if (each.isService()) {
          Service service = Definitions.service(each.definition()).service();
          state.services.put(service.id(), service);
        } else {
          Map<String, @Nullable Object> fields = entries(each.definition());
          fields.remove("Status");
          CheckDefinition check = Definitions.check(fields);
          state.checks.put(check.id(), check);
        }
      }
    } catch (InvalidDefinitionException invalid) {
      throw new IOException(
          "cannot read this node's registrations: " + invalid.getMessage(), invalid);
    }
    return state;
  }

  /// Converts the response of `agent/checks`.
  static Map<String, Check> states(@Nullable Object checks) {
    var states = new TreeMap<String, Check>();
    entries(checks).forEach((id, json) -> states.put(id, ApiEntries.check(json)));
    return states;
  }

  /// Returns the status of each check by ID.
  Map<String, String> statuses() {
    var statuses = new TreeMap<String, String>();
    states.forEach((id, check) -> statuses.put(id, check.status().label()));
    return statuses;
  }
}
