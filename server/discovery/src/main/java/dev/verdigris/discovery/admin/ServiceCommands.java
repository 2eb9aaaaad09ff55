package dev.verdigris.discovery.admin;

import dev.verdigris.access.AuditLog;
import dev.verdigris.admin.AdminHandler;
import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.component.Auditor;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Lookup;
import dev.verdigris.discovery.catalog.Ranking.Rank;
import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.DefinitionWriter;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.ServiceDefinition;
import dev.verdigris.discovery.frontend.AuditedRegistry;
import dev.verdigris.discovery.healthtracker.Explanation;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.registry.RegistryException;
import dev.verdigris.discovery.registry.RegistryException.Reason;
import dev.verdigris.discovery.runtime.RegistryService;
import dev.verdigris.text.Secrets;
import java.io.IOException;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Executes a [ServiceRequest]. Thread-safe.
public final class ServiceCommands implements AdminHandler<ServiceRequest> {
  private final Catalog catalog;
  private final RegistryService registry;
  private final AuditLog audit;

  public ServiceCommands(Catalog catalog, RegistryService registry, AuditLog audit) {
    this.audit = audit;
    this.catalog = catalog;
    this.registry = registry;
  }

  @Override
  public void handle(ServiceRequest request, Replies replies)
      throws IOException, InvalidDefinitionException, RegistryException {
    String self = catalog.localNode().name();
    var audited = new AuditedRegistry(registry, catalog, Auditor.ofAdmin(audit, replies));
    switch (request) {
      case ServiceRequest.Register(var document) -> {
        Definitions definitions = Definitions.file(document, false);
        if (definitions.equals(Definitions.NONE)) {
          throw new InvalidDefinitionException("the document defines no service and no check");
        }
        Definitions before = registry.registeredByClients();
        audited.register(
            catalog.localNode(),
            definitions.services().stream().map(ServiceDefinition::service).toList(),
            () -> registry.registerAll(definitions));
        if (isSame(before, registry.registeredByClients())) {
          replies.reportUnchanged();
        } else {
          definitions.checks().forEach(audited::recordCheck);
        }
        for (ServiceDefinition each : definitions.services()) {
          replies.log("registered service " + each.service().id() + " on node " + self);
        }
        for (CheckDefinition each : definitions.checks()) {
          replies.log("registered check " + each.id() + " on node " + self);
        }
      }
      case ServiceRequest.Deregister(var node, var id, var ifExists) -> {
        String owner = node.isEmpty() ? self : node;
        try {
          audited.deregister(owner, id);
        } catch (RegistryException rejection) {
          if (ifExists && rejection.reason() == Reason.NOT_FOUND) {
            replies.reportUnchanged();
            return;
          }
          throw node.isEmpty() ? withOwners(rejection, id) : rejection;
        }
        replies.log("deregistered service " + id + " on node " + owner);
      }
      case ServiceRequest.RemoveNode(var node) -> {
        audited.deregisterNode(node);
        replies.log("removed node " + node + " and its services");
      }
      case ServiceRequest.Maintenance(var id, var enable, var reason) -> {
        audited.setMaintenance(id, enable, reason);
        replies.log(
            (id.isEmpty() ? "node " + self : "service " + id)
                + (enable ? " is in maintenance" : " is not in maintenance"));
      }
      case ServiceRequest.ListInstances(var service, var node) -> list(service, node, replies);
      case ServiceRequest.Explain(var service) -> {
        for (ExplanationReply each : explain(service)) {
          replies.send(each);
        }
      }
      case ServiceRequest.Export _ -> {
        Definitions registered = registry.registeredByClients();
        for (ServiceDefinition each : registered.services()) {
          replies.send(new RegistrationReply(true, DefinitionWriter.service(each.service())));
        }
        for (CheckDefinition each : registered.checks()) {
          replies.send(new RegistrationReply(false, DefinitionWriter.check(each)));
        }
      }
      case ServiceRequest.Leave _ -> {
        audited.leave();
        replies.log("node " + self + " has withdrawn its instances and is shutting down");
      }
    }
  }

  private static boolean isSame(Definitions one, Definitions other) {
    return Set.copyOf(one.services()).equals(Set.copyOf(other.services()))
        && Set.copyOf(one.checks()).equals(Set.copyOf(other.checks()));
  }

  /// Adds the nodes that have an instance with this ID to the message that this node has none.
  private RegistryException withOwners(RegistryException rejection, String id) {
    List<String> owners =
        catalog.nodes().stream()
            .map(NodeView::name)
            .filter(name -> catalog.instance(name, id) != null)
            .limit(5)
            .toList();
    return rejection.reason() != Reason.NOT_FOUND || owners.isEmpty()
        ? rejection
        : new RegistryException(
            Reason.NOT_FOUND,
            rejection.getMessage()
                + "; specify its node with --node "
                + String.join(" or ", owners));
  }

  private void list(String service, String node, Replies replies)
      throws IOException, RegistryException {
    requireComplete(service);
    for (ServiceView view :
        service.isEmpty() ? catalog.services() : List.of(catalog.service(service))) {
      var exceptions = new IdentityHashMap<Instance, Explanation>();
      exceptionsOf(view).forEach(each -> exceptions.put(each.instance(), each));
      for (Instance each : view.instances()) {
        if (node.isEmpty() || each.node().name().equalsIgnoreCase(node)) {
          replies.send(
              describe(
                  exceptions.getOrDefault(
                      each, new Explanation(each, Rank.CURRENT, "", List.of()))));
        }
      }
    }
  }

  /// Returns an [Explanation] for each instance of a service.
  public List<ExplanationReply> explain(String service) throws RegistryException {
    requireComplete(service);

    return registry.health().explain(service, standby(catalog.service(service))).stream()
        .map(ExplanationReply::of)
        .toList();
  }

  /// Explains the [exceptions][Explanation#isException] of all services.
  List<Explanation> exceptions() throws RegistryException {
    requireComplete("");
    return catalog.services().stream().flatMap(each -> exceptionsOf(each).stream()).toList();
  }

  private List<Explanation> exceptionsOf(ServiceView service) {
    return registry.health().explainExceptions(service, () -> standby(service));
  }

  private List<Instance> standby(ServiceView service) {
    List<List<Instance>> regions = new Lookup(catalog, true).standby(service, false, null);
    return regions.isEmpty() ? List.of() : regions.getFirst();
  }

  /// @param service empty for all services
  private void requireComplete(String service) throws RegistryException {
    if (!catalog.isReady()) {
      throw new RegistryException(
          Reason.UNAVAILABLE, "this node has not caught up with the cluster yet; try again");
    }
    if (!catalog.isComplete(service.isEmpty() ? Topic.Listing.ALL : new Topic.OfService(service))) {
      throw new RegistryException(Reason.UNAVAILABLE, catalog.incompleteReason());
    }
  }

  private static InstanceReply describe(Explanation verdict) {
    return describe(
        verdict.instance(),
        new InstanceReply.Verdict(verdict.isReturned(), verdict.evidence(), verdict.reason()));
  }

  static InstanceReply describe(Instance instance, InstanceReply.@Nullable Verdict verdict) {
    return new InstanceReply(
        instance.service().name(),
        instance.service().id(),
        instance.node().name(),
        instance.node().datacenter(),
        instance.address(),
        instance.service().port(),
        instance.service().tags(),
        instance.service().meta(),
        Objects.requireNonNullElse(instance.query(), ""),
        instance.status().label(),
        instance.isUnsupervised(),
        instance.allChecks().stream().map(ServiceCommands::describe).toList(),
        verdict);
  }

  private static InstanceReply.CheckResult describe(Check check) {
    return new InstanceReply.CheckResult(
        check.id(),
        check.type(),
        check.status().label(),
        Secrets.redactUrls(check.output()),
        check.notes(),
        check.changedAtMillis());
  }
}
