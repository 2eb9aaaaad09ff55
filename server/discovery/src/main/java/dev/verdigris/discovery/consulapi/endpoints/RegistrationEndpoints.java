package dev.verdigris.discovery.consulapi.endpoints;

import dev.verdigris.access.Access;
import dev.verdigris.access.Resource;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.consulapi.http.ApiException;
import dev.verdigris.discovery.consulapi.http.Reply;
import dev.verdigris.discovery.consulapi.http.Request;
import dev.verdigris.discovery.consulapi.http.Response;
import dev.verdigris.discovery.consulapi.http.Route;
import dev.verdigris.discovery.consulapi.json.JsonType;
import dev.verdigris.discovery.definition.CatalogRequests;
import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.ServiceDefinition;
import dev.verdigris.discovery.frontend.AuditedRegistry;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.registry.Registry;
import dev.verdigris.discovery.registry.RegistryException;
import dev.verdigris.healthprotocol.NodeLiveness;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.Lock;

/// The writes of `/v1/agent` and `/v1/catalog`.
record RegistrationEndpoints(
    Catalog catalog,
    Registry registry,
    CatalogReader reader,
    Endpoints.Agent agent,
    RegistrationGuard guard) {
  private static final Response TRUE = Response.json(JsonType.BOOLEAN, true);

  private interface Change {
    void apply() throws InvalidDefinitionException, RegistryException;
  }

  RegistrationEndpoints(
      Catalog catalog, Registry registry, CatalogReader reader, Endpoints.Agent agent) {
    this(catalog, registry, reader, agent, new RegistrationGuard(catalog, registry));
  }

  List<Route> routes() {
    return List.of(
        Route.put("agent/service/register", this::registerService),
        Route.put("agent/service/deregister/", this::deregisterService),
        Route.put("agent/service/maintenance/", this::serviceMaintenance),
        Route.put("agent/maintenance", this::nodeMaintenance),
        new Route("PUT", "agent/leave", Route.Permission.AGENT, this::leave),
        Route.put("agent/check/register", this::registerCheck),
        Route.put("agent/check/deregister/", this::deregisterCheck),
        Route.put("agent/check/pass/", request -> report(request, Status.PASSING)),
        Route.put("agent/check/warn/", request -> report(request, Status.WARNING)),
        Route.put("agent/check/fail/", request -> report(request, Status.CRITICAL)),
        Route.put("agent/check/update/", this::updateCheck),
        new Route("PUT", "agent/force-leave/", Route.Permission.ADMIN, this::forceLeave),
        Route.put("catalog/register", this::registerExternal),
        Route.put("catalog/deregister", this::deregisterAnywhere));
  }

  private AuditedRegistry audited(Request request) {
    return new AuditedRegistry(registry, catalog, request.caller().auditor());
  }

  private Reply leave(Request request) {
    request.caller().require(Access.WRITE, Resource.AGENT, catalog.localNode().name());
    return agentWrite(audited(request)::leave);
  }

  /// Runs a decision about an instance together with the write that it allows.
  private void exclusively(String instanceId, Change change)
      throws InvalidDefinitionException, RegistryException {
    Lock lock = guard.lockOf(instanceId);
    lock.lock();
    try {
      change.apply();
    } finally {
      lock.unlock();
    }
  }

  private Reply changeInstance(Request request, String id, Change change) {
    return agentWrite(() ->
        exclusively(
            id,
            () -> {
              guard.changeLocal(request.caller(), id);
              change.apply();
            }));
  }

  private Reply registerService(Request request) {
    boolean replaceChecks = request.flag("replace-existing-checks");
    return agentWrite(() -> {
      ServiceDefinition definition = Definitions.parseService(JsonBody.definition(request));
      exclusively(
          definition.service().id(),
          () -> {
            guard.registerService(request.caller(), definition);
            audited(request)
                .register(
                    catalog.localNode(),
                    List.of(definition.service()),
                    () -> registry.register(definition, replaceChecks));
          });
    });
  }

  private Reply deregisterService(Request request) {
    String id = request.argument("a service ID");
    return changeInstance(
        request, id, () -> audited(request).deregister(catalog.localNode().name(), id));
  }

  private Reply serviceMaintenance(Request request) {
    String id = request.argument("a service ID");
    boolean enable = isEnabling(request);
    String reason = request.text("reason");
    return changeInstance(request, id, () -> audited(request).setMaintenance(id, enable, reason));
  }

  private Reply nodeMaintenance(Request request) {
    boolean enable = isEnabling(request);
    String reason = request.text("reason");
    guard.changeLocal(request.caller(), "");
    return agentWrite(() -> audited(request).setMaintenance("", enable, reason));
  }

  private static boolean isEnabling(Request request) {
    Boolean enable = request.bool("enable");
    if (enable == null) {
      throw ApiException.badRequest("the parameter enable is required; set it to true or false");
    }
    return enable;
  }

  private Reply registerCheck(Request request) {
    return agentWrite(() -> {
      CheckDefinition check = Definitions.check(JsonBody.definition(request));
      exclusively(
          check.serviceId(),
          () -> {
            guard.registerCheck(request.caller(), check);
            registry.registerCheck(check);
            audited(request).recordCheck(check);
          });
    });
  }

  private Reply deregisterCheck(Request request) {
    String id = request.argument("a check ID");
    return agentWrite(() -> {
      guard.changeCheck(request.caller(), id);
      audited(request).deregisterCheck(id);
    });
  }

  private Reply report(Request request, Status status) {
    String id = request.argument("a check ID");
    String note = request.text("note");
    return updateTtl(request, id, status, note);
  }

  private Reply updateCheck(Request request) {
    String id = request.argument("a check ID");
    try {
      CatalogRequests.CheckUpdate update =
          CatalogRequests.parseCheckUpdate(JsonBody.parse(request.body()));
      return updateTtl(request, id, update.status(), update.output());
    } catch (InvalidDefinitionException invalid) {
      return rejection(invalid);
    }
  }

  /// Goes straight from the event loop to the health thread, because watchers are waiting.
  private Reply updateTtl(Request request, String id, Status status, String output) {
    guard.changeCheck(request.caller(), id);
    return new Reply.AsyncWrite(() ->
        registry
            .updateTtlAsync(id, status, output)
            .thenApply(_ -> Response.OK)
            .exceptionally(wrapped -> {
              if (wrapped.getCause() instanceof RegistryException rejected) {
                return rejection(rejected);
              }
              throw new CompletionException(wrapped.getCause());
            }));
  }

  private Reply registerExternal(Request request) {
    String requested = request.text("dc");
    String datacenter = requested.isEmpty() ? catalog.localNode().datacenter() : requested;
    return write(
        TRUE,
        () -> {
          CatalogRequests.Registration entry =
              CatalogRequests.parseRegistration(
                  JsonBody.parse(request.body()), datacenter, request::countIgnored);
          reader.requireKnown(entry.node().datacenter());
          Service service = entry.service();
          exclusively(
              entry.node().name() + "/" + (service == null ? "" : service.id()),
              () -> {
                guard.registerExternal(request.caller(), entry);
                audited(request)
                    .register(
                        entry.node(),
                        service == null ? List.of() : List.of(service),
                        () ->
                            registry.registerExternal(
                                entry.node(), entry.keepNode(), service, entry.checks()));
              });
        });
  }

  private Reply deregisterAnywhere(Request request) {
    String requested = request.text("dc");
    reader.requireReady();
    return write(
        TRUE,
        () -> {
          CatalogRequests.Deregistration target =
              CatalogRequests.parseDeregistration(
                  JsonBody.parse(request.body()), requested, request::countIgnored);
          reader.requireKnown(target.datacenter());
          var node = catalog.node(target.node());
          if (!guard.deregister(request.caller(), target)
              || node == null
              || !(target.datacenter().isEmpty()
                  || target.datacenter().equalsIgnoreCase(node.node().datacenter()))) {
            return; // As in Consul, removing what does not exist succeeds.
          }
          try {
            if (!target.serviceId().isEmpty()) {
              audited(request).deregister(node.name(), target.serviceId());
            } else if (!target.checkId().isEmpty()) {
              audited(request).deregisterExternalCheck(node.name(), target.checkId());
            } else {
              audited(request).deregisterNode(node.name());
            }
          } catch (RegistryException rejected) {
            if (rejected.reason() != RegistryException.Reason.NOT_FOUND) {
              throw rejected;
            }
          }
        });
  }

  /// As in Consul, a node that is running stays.
  private Reply forceLeave(Request request) {
    String name = request.argument("a node name");
    boolean prune = request.flag("prune");
    reader.requireReady();
    return agentWrite(() -> {
      NodeView node = catalog.node(name);
      if (node == null || node.liveness() == NodeLiveness.EXTERNAL) {
        throw new ApiException(404, "No node found with name " + name);
      } else if (node.liveness() != NodeLiveness.ALIVE) {
        if (prune) {
          agent.removeMember(node.name());
        }
        audited(request).deregisterNode(node.name());
      }
    });
  }

  private static Reply agentWrite(Change change) {
    return write(Response.OK, change);
  }

  private static Reply write(Response success, Change change) {
    return new Reply.Write(() -> {
      try {
        change.apply();
        return success;
      } catch (InvalidDefinitionException invalid) {
        return rejection(invalid);
      } catch (RegistryException rejected) {
        return rejection(rejected);
      }
    });
  }

  private static Response rejection(InvalidDefinitionException invalid) {
    return Response.text(400, String.valueOf(invalid.getMessage()));
  }

  private static Response rejection(RegistryException rejected) {
    int status =
        switch (rejected.reason()) {
          case INVALID, LIMIT -> 400;
          case NOT_FOUND -> 404;
          case UNAVAILABLE -> 503;
        };
    return Response.text(status, String.valueOf(rejected.getMessage()));
  }
}
