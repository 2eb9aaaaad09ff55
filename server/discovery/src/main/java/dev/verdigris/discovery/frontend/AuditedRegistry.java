package dev.verdigris.discovery.frontend;

import dev.verdigris.access.AuditEvent.Action;
import dev.verdigris.access.AuditEvent.Target;
import dev.verdigris.component.Auditor;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.Names;
import dev.verdigris.discovery.history.RegistrationDifference;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.registry.Registry;
import dev.verdigris.discovery.registry.RegistryException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Changes the [Registry] for one client, and records each change that succeeds. Thread-safe.
public record AuditedRegistry(Registry registry, Catalog catalog, Auditor auditor) {

  /// One of the registry's ways to register instances.
  public interface Registration {
    void run() throws RegistryException;
  }

  private record Entry(Target target, String detail) {}

  /// Records only the instances that are new or differ, because many clients register periodically.
  public void register(Node node, List<Service> services, Registration registration)
      throws RegistryException {
    var entries = new ArrayList<Entry>();
    for (Service each : services) {
      Instance before = catalog.instance(node.name(), each.id());
      String address = each.address().isEmpty() ? node.address() : each.address();
      String difference =
          before == null ? "" : RegistrationDifference.describe(before, each, address);
      if (before == null || !difference.isEmpty() || !before.service().equals(each)) {
        String endpoint = each.port() == 0 ? address : Names.hostAndPort(address, each.port());
        entries.add(
            new Entry(
                new Target(each.name(), node.name(), each.id()),
                difference.isEmpty() ? endpoint : difference));
      }
    }
    registration.run();
    entries.forEach(each -> auditor.record(Action.REGISTER, each.target, each.detail));
  }

  public void recordCheck(CheckDefinition check) {
    auditor.record(Action.REGISTER_CHECK, target(self(), check.serviceId(), check.id()), "");
  }

  public void deregister(String node, String id) throws RegistryException {
    Target target = target(node, id, id);
    registry.deregister(node, id);
    auditor.record(Action.DEREGISTER, target, "");
  }

  public void deregisterCheck(String id) throws RegistryException {
    Target target =
        target(self(), Objects.requireNonNullElse(registry.instanceOfCheck(id), ""), id);
    registry.deregisterCheck(id);
    auditor.record(Action.DEREGISTER_CHECK, target, "");
  }

  public void deregisterExternalCheck(String node, String id) throws RegistryException {
    registry.deregisterExternalCheck(node, id);
    auditor.record(Action.DEREGISTER_CHECK, new Target("", node, id), "");
  }

  public void deregisterNode(String node) throws RegistryException {
    registry.deregisterNode(node);
    auditor.record(Action.REMOVE_NODE, Target.ofNode(node), "");
  }

  /// @param id empty for this whole node
  public void setMaintenance(String id, boolean enable, String reason) throws RegistryException {
    if (id.isEmpty()) {
      registry.setNodeMaintenance(enable, reason);
    } else {
      registry.setServiceMaintenance(id, enable, reason);
    }
    auditor.record(
        enable ? Action.MAINTENANCE_ON : Action.MAINTENANCE_OFF, target(self(), id, id), reason);
  }

  public void leave() throws RegistryException {
    registry.leave();
    auditor.record(Action.LEAVE, Target.ofNode(self()), "");
  }

  private Target target(String node, String instanceId, String name) {
    Instance listed = catalog.instance(node, instanceId);
    if (listed != null) {
      return new Target(listed.service().name(), listed.node().name(), name);
    }
    String service = node.equals(self()) ? registry.serviceOfInstance(instanceId) : null;
    return new Target(Objects.requireNonNullElse(service, ""), node, name);
  }

  private String self() {
    return catalog.localNode().name();
  }
}
