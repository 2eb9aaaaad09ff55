package dev.verdigris.discovery.admin;

import dev.verdigris.access.Access;
import dev.verdigris.access.Identity;
import dev.verdigris.access.Resource;
import dev.verdigris.access.Role;
import dev.verdigris.component.WebRoute;
import dev.verdigris.discovery.frontend.WebResponses;
import dev.verdigris.discovery.registry.RegistryException;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import java.util.List;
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
      return WebResponses.error(400, "specify the parameter service exactly once");
    }
    if (!user.allows(Access.READ, Resource.SERVICE, service.getFirst())) {
      return WebResponses.error(
          403, user.describeRefusal(Access.READ, Resource.SERVICE, service.getFirst()));
    } else if (!user.allowsAll(Access.READ, Resource.NODE, "")) { // It names the observers too.
      return WebResponses.error(403, user.describeRefusal(Access.READ, Resource.NODE, "*"));
    }
    try {
      return WebResponses.json(commands.explain(service.getFirst()));
    } catch (RegistryException | NodeStoppingException unavailable) {
      return WebResponses.error(503, String.valueOf(unavailable.getMessage()));
    }
  }
}
