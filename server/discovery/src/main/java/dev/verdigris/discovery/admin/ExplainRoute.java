package dev.verdigris.discovery.admin;

import dev.verdigris.access.Access;
import dev.verdigris.access.Identity;
import dev.verdigris.access.Resource;
import dev.verdigris.access.Role;
import dev.verdigris.component.WebRoute;
import dev.verdigris.discovery.definition.Json;
import dev.verdigris.discovery.registry.RegistryException;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Serves `service explain` on the HTTP API, for the web console.
public final class ExplainRoute {

  private ExplainRoute() {}

  public static WebRoute of(ServiceCommands commands) {
    return new WebRoute("POST", "/v1/discovery/explain", Role.READ, each -> handle(commands, each));
  }

  private static WebRoute.Response handle(ServiceCommands commands, WebRoute.Request request) {
    Identity user = Objects.requireNonNull(request.user());
    List<String> service = request.parameters().getOrDefault("service", List.of());
    if (service.size() != 1) {
      return error(400, "specify the parameter service exactly once");
    }
    if (!user.allows(Access.READ, Resource.SERVICE, service.getFirst())) {
      return error(403, user.describeRefusal(Access.READ, Resource.SERVICE, service.getFirst()));
    } else if (!user.allowsAll(Access.READ, Resource.NODE, "")) { // It names the observers too.
      return error(403, user.describeRefusal(Access.READ, Resource.NODE, "*"));
    }
    try {
      return response(200, "application/json", Json.write(commands.explain(service.getFirst())));
    } catch (RegistryException | NodeStoppingException unavailable) {
      return error(503, String.valueOf(unavailable.getMessage()));
    }
  }

  private static WebRoute.Response error(int status, String message) {
    return response(status, "text/plain; charset=utf-8", message);
  }

  private static WebRoute.Response response(int status, String contentType, String body) {
    return new WebRoute.Response(
        status,
        contentType,
        Map.of("x-content-type-options", "nosniff", "cache-control", "no-store"),
        body.getBytes(StandardCharsets.UTF_8));
  }
}
