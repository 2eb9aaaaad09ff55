package dev.verdigris.discovery.admin;

import dev.verdigris.access.Access;
import dev.verdigris.access.Identity;
import dev.verdigris.access.Resource;
import dev.verdigris.access.Role;
import dev.verdigris.component.WebRoute;
import dev.verdigris.discovery.frontend.WebResponses;
import dev.verdigris.discovery.healthtracker.Explanation;
import dev.verdigris.discovery.registry.RegistryException;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/// Serves `service explain` on the HTTP API, for the web console.
public final class ExplainRoute {

  private static final int EXCEPTIONS_MAX = 2_000;

  private ExplainRoute() {}

  public static WebRoute of(ServiceCommands commands) {
    return new WebRoute("POST", "/v1/discovery/explain", Role.READ, each -> handle(commands, each));
  }

  private static WebRoute.Response handle(ServiceCommands commands, WebRoute.Request request) {
    Identity user = Objects.requireNonNull(request.user());
    List<String> service = request.parameters().getOrDefault("service", List.of());
    if (service.isEmpty() && request.parameters().containsKey("exceptions")) {
      return handleExceptions(commands, user);
    } else if (service.size() != 1) {
      return WebResponses.error(400, "specify the parameter service exactly once");
    }
    if (!user.allows(Access.READ, Resource.SERVICE, service.getFirst())) {
      return WebResponses.error(
          403, user.describeRefusal(Access.READ, Resource.SERVICE, service.getFirst()));
    } else if (!user.allowsAll(Access.READ, Resource.NODE, "")) { // It names the observers too.
      return WebResponses.error(403, user.describeRefusal(Access.READ, Resource.NODE, "*"));
    }
    try {
      return WebResponses.json(
          commands.explain(service.getFirst()).stream().map(ExplanationReply::toJson).toList());
    } catch (RegistryException | NodeStoppingException unavailable) {
      return WebResponses.error(503, String.valueOf(unavailable.getMessage()));
    }
  }

  private static WebRoute.Response handleExceptions(ServiceCommands commands, Identity user) {
    for (Resource resource : List.of(Resource.SERVICE, Resource.NODE)) {
      if (!user.allowsAll(Access.READ, resource, "")) {
        return WebResponses.error(403, user.describeRefusal(Access.READ, resource, "*"));
      }
    }
    try {
      return WebResponses.json(
          commands.exceptions().stream()
              .sorted(Comparator.comparing(Explanation::isReturned).reversed())
              .limit(EXCEPTIONS_MAX)
              .map(each -> ExplanationReply.of(each).toJson())
              .toList());
    } catch (RegistryException | NodeStoppingException unavailable) {
      return WebResponses.error(503, String.valueOf(unavailable.getMessage()));
    }
  }
}
