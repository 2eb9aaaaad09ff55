package dev.verdigris.migration;

import dev.verdigris.consul.ConsulClient;
import dev.verdigris.consul.ServicePorts;
import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.DefinitionWriter;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Makes the registrations of a Consul agent or a node equal to those of the other, through the agent API.
///
/// @param present what `target` has now
record AgentCopy(AgentState wanted, AgentState present, ConsulClient target) {
  /// Registers what differs, with its present status, and copies maintenances and the status of TTL checks.
  ///
  /// @param renewsTtls whether to report also the TTL checks whose status is the same
  void write(boolean renewsTtls) throws IOException {
    var registered = new HashSet<String>();
    for (Service service : wanted.services().values()) {
      if (!service.equals(present.services().get(service.id()))) {
        register(service);
        registered.add(service.id());
      }
    }
    for (CheckDefinition check : wanted.checks().values()) {
      if (!registered.contains(check.serviceId())
          && isCopied(check.serviceId())
          && !check.equals(present.checks().get(check.id()))) {
        target.put("agent/check/register", withStatus(check));
      }
    }
    for (Check state : wanted.states().values()) {
      Check before = present.states().get(state.id());
      if (state.isMaintenance()
          && (before == null || !before.notes().equals(state.notes()))
          && isCopied(state.serviceId())) {
        setMaintenance(state, "true&reason=" + ConsulClient.encode(state.notes()));
      } else if (before != null
          && before.type().equals("ttl")
          && (renewsTtls || before.status() != state.status())) {
        target.put(
            "agent/check/update/" + ConsulClient.encode(state.id()),
            Map.of("Status", state.status().label(), "Output", state.output()));
      }
    }
    for (Check state : present.states().values()) {
      if (state.isMaintenance()
          && !wanted.states().containsKey(state.id())
          && isCopied(state.serviceId())) {
        setMaintenance(state, "false");
      }
    }
  }

  /// Deregisters what no file defines and is not wanted.
  ///
  /// @param isRemovable selects by the ID of a service or check
  void removeUnwanted(Predicate<String> isRemovable) throws IOException {
    for (CheckDefinition check : present.checks().values()) {
      String id = check.id();
      boolean goesWithService =
          present.services().containsKey(check.serviceId())
              && !wanted.instances().contains(check.serviceId());
      if (!goesWithService && !wanted.states().containsKey(id) && isRemovable.test(id)) {
        target.put("agent/check/deregister/" + ConsulClient.encode(id), null);
      }
    }
    for (String id : present.services().keySet()) {
      if (!wanted.instances().contains(id) && isRemovable.test(id)) {
        target.put("agent/service/deregister/" + ConsulClient.encode(id), null);
      }
    }
  }

  /// @param instance empty for the node
  private boolean isCopied(String instance) {
    return instance.isEmpty()
        || wanted.services().containsKey(instance)
        || (wanted.instances().contains(instance) && present.instances().contains(instance));
  }

  /// Sends the checks in the same request, because the instance would be passing without them.
  private void register(Service service) throws IOException {
    var checks = new ArrayList<Object>();
    for (CheckDefinition check : wanted.checks().values()) {
      if (check.serviceId().equals(service.id())) {
        Map<String, Object> json = withStatus(check);
        json.remove("ServiceID");
        json.remove("ID");
        json.put("CheckID", check.id());
        checks.add(json);
      }
    }
    Map<String, @Nullable Object> request =
        ServicePorts.withOneField(DefinitionWriter.service(service));
    request.put("Checks", checks);
    target.put("agent/service/register", request);
  }

  private Map<String, Object> withStatus(CheckDefinition check) {
    Map<String, Object> json = DefinitionWriter.check(check);
    if (check.thresholds().warning() == check.thresholds().critical()) {
      json.remove("FailuresBeforeWarning"); // Older releases of Consul do not know the field.
    }
    Check state = wanted.states().get(check.id());
    json.put("Status", (state == null ? Status.CRITICAL : state.status()).label());
    return json;
  }

  private void setMaintenance(Check check, String enable) throws IOException {
    String subject =
        check.serviceId().isEmpty()
            ? "agent/maintenance"
            : "agent/service/maintenance/" + ConsulClient.encode(check.serviceId());
    target.put(subject + "?enable=" + enable, null);
  }
}
