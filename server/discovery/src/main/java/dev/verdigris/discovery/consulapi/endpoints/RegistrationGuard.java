package dev.verdigris.discovery.consulapi.endpoints;

import dev.verdigris.access.Access;
import dev.verdigris.access.Resource;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.consulapi.http.ApiException;
import dev.verdigris.discovery.consulapi.http.Caller;
import dev.verdigris.discovery.definition.CatalogRequests;
import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.definition.ServiceDefinition;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.registry.Registry;
import dev.verdigris.healthprotocol.NodeLiveness;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the services and nodes that a change to the catalog touches, including what it replaces, and
/// requires the permission to write them. Each method throws [ApiException] to refuse. Thread-safe.
final class RegistrationGuard {
  private static final int LOCKS = 1024;

  private final Catalog catalog;
  private final Registry registry;
  private final Lock[] locks =
      Stream.generate(ReentrantLock::new).limit(LOCKS).toArray(Lock[]::new);

  RegistrationGuard(Catalog catalog, Registry registry) {
    this.catalog = catalog;
    this.registry = registry;
  }

  /// Returns the lock that keeps an instance ID from changing its service between a decision and the
  /// write that it allows.
  Lock lockOf(String instanceId) {
    return locks[Math.floorMod(instanceId.hashCode(), LOCKS)];
  }

  void registerService(Caller caller, ServiceDefinition definition) {
    writeService(caller, definition.service().name());
    String replaced = registry.serviceOfInstance(definition.service().id());
    if (replaced != null) {
      writeService(caller, replaced);
    }
    Instance listed = catalog.instance(catalog.localNode().name(), definition.service().id());
    if (listed != null && listed.isFromSql()) { // The registration would take its place.
      writeService(caller, listed.service().name());
    }
    for (CheckDefinition check : definition.checks()) {
      replaceCheck(caller, check);
    }
  }

  void registerCheck(Caller caller, CheckDefinition check) {
    changeLocal(caller, check.serviceId());
    replaceCheck(caller, check);
  }

  private void replaceCheck(Caller caller, CheckDefinition check) {
    if (registry.instanceOfCheck(check.id()) != null) {
      changeCheck(caller, check.id());
    }
    // An alias check publishes the health of its target.
    if (caller.hasPolicy() && check.probe() instanceof Probe.Alias(String node, String id)) {
      String host = node.isEmpty() ? catalog.localNode().name() : node;
      Instance target = catalog.instance(host, id);
      if (!node.isEmpty() || id.isEmpty()) {
        caller.require(Access.READ, Resource.NODE, host);
      }
      if (!id.isEmpty()) {
        caller.require(
            Access.READ, Resource.SERVICE, target == null ? id : target.service().name());
      }
    }
  }

  void changeCheck(Caller caller, String checkId) {
    String instanceId = registry.instanceOfCheck(checkId);
    if (instanceId != null) {
      changeLocal(caller, instanceId);
    } else {
      rejectUnknown(caller, "check with the ID " + checkId);
    }
  }

  /// @param instanceId empty for this node itself
  void changeLocal(Caller caller, String instanceId) {
    String service = registry.serviceOfInstance(instanceId);
    if (instanceId.isEmpty()) {
      caller.require(Access.WRITE, Resource.NODE, catalog.localNode().name());
    } else if (service != null) {
      writeService(caller, service);
    } else {
      rejectUnknown(caller, "service with the ID " + instanceId);
    }
  }

  /// The registry would respond alike, unless another client registered the ID first.
  private void rejectUnknown(Caller caller, String what) {
    if (caller.hasPolicy()) {
      throw new ApiException(404, "node " + catalog.localNode().name() + " has no " + what);
    }
  }

  void registerExternal(Caller caller, CatalogRequests.Registration entry) {
    String name = entry.node().name();
    NodeView existing = node(caller, name);
    if (existing == null || !(entry.keepNode() || existing.node().equals(entry.node()))) {
      caller.require(Access.WRITE, Resource.NODE, name);
    }
    Service service = entry.service();
    if (service != null) {
      writeService(caller, service.name());
      Instance replaced = catalog.instance(name, service.id());
      if (replaced != null) {
        writeService(caller, replaced.service().name());
      }
    }
    for (Check check : entry.checks()) {
      if (service == null || !check.serviceId().equals(service.id())) {
        writeOwner(caller, name, catalog.instance(name, check.serviceId()));
      }
      CheckEntry replaced = check(existing, check.id());
      if (replaced != null) {
        writeOwner(caller, name, replaced.instance());
      }
    }
  }

  /// As in Consul, writing an external node includes removing what is on it. Writing an agent's node
  /// does not, because the agent would not register the instance again.
  ///
  /// @return false if the target does not exist, and the caller may not remove whatever appears there
  boolean deregister(Caller caller, CatalogRequests.Deregistration target) {
    String name = target.node();
    NodeView node = node(caller, name);
    boolean writesNode = caller.user().allows(Access.WRITE, Resource.NODE, name);
    if (!caller.hasPolicy()
        || (writesNode && node != null && node.liveness() == NodeLiveness.EXTERNAL)) {
      return true;
    } else if (!target.serviceId().isEmpty()) {
      Instance instance = catalog.instance(name, target.serviceId());
      if (instance != null) {
        writeService(caller, instance.service().name());
      }
      return instance != null;
    } else if (!target.checkId().isEmpty()) {
      CheckEntry check = check(node, target.checkId());
      if (check != null) {
        writeOwner(caller, name, check.instance());
      }
      return check != null;
    }
    caller.require(Access.WRITE, Resource.NODE, name);
    return true;
  }

  /// A policy cannot be applied to rows that the catalog lacks.
  private @Nullable NodeView node(Caller caller, String name) {
    if (caller.hasPolicy() && !catalog.isReady()) {
      throw new ApiException(503, "this node has not caught up with the cluster yet; retry later");
    } else if (caller.hasPolicy() && !catalog.isComplete(new Topic.OfNode(name))) {
      throw new ApiException(503, catalog.incompleteReason());
    }
    return catalog.node(name);
  }

  private @Nullable CheckEntry check(@Nullable NodeView node, String id) {
    return Stream.ofNullable(node)
        .flatMap(each -> CheckEntry.allOn(each, catalog))
        .filter(each -> each.check().id().equals(id))
        .findAny()
        .orElse(null);
  }

  /// @param instance null for a check of the node
  private static void writeOwner(Caller caller, String node, @Nullable Instance instance) {
    if (instance == null) {
      caller.require(Access.WRITE, Resource.NODE, node);
    } else {
      writeService(caller, instance.service().name());
    }
  }

  private static void writeService(Caller caller, String name) {
    caller.require(Access.WRITE, Resource.SERVICE, name);
  }
}
