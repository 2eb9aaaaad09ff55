package dev.verdigris.console;

import static dev.verdigris.console.ConsoleConfig.PATH;

import dev.verdigris.access.Identity;
import dev.verdigris.access.Role;
import dev.verdigris.admin.MemoryUseReply;
import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.WebRoute;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.store.StoreException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/// Adds the console to the listeners of the HTTP API, and decides which role each route needs.
final class ConsoleComponent implements Component<ConsoleConfig> {
  private final ComponentContext context;
  private volatile boolean isEnabled;

  /// Computes the JSON value of a response.
  @FunctionalInterface
  private interface Endpoint {
    Object call(Identity user, Parameters parameters) throws InterruptedException;
  }

  ConsoleComponent(ComponentContext context) {
    this.context = context;
    this.isEnabled = context.latestConfig(ConsoleConfig.class).isEnabled();
  }

  @Override
  public void start() {}

  @Override
  public void reload(ConsoleConfig config) {
    isEnabled = config.isEnabled();
  }

  @Override
  public void stop() {}

  @Override
  public List<WebRoute> webRoutes() {
    var cluster = new ClusterEndpoints(context.node(), context::hosts);
    var data = new DataEndpoints(context.node().store());
    var activity = new ActivityEndpoints(context.node());
    return List.of(
        publicRoute(PATH, _ -> Responses.redirect("ui/")), // Relative, for proxies with a prefix.
        publicRoute(PATH + "/", _ -> Assets.get(Assets.INDEX)),
        publicRoute(
            PATH + "/{file}", request -> Assets.get(request.path().substring(PATH.length() + 1))),
        // Without this route, every visit would begin with a failed login.
        publicRoute(
            PATH + "/api/access",
            _ -> Responses.json(Map.of("token_required", context.identities().requiresToken()))),
        route("session", Role.READ, (user, _) -> session(user)),
        route("status", Role.READ, (_, _) -> cluster.status()),
        route("members", Role.READ, (_, _) -> cluster.members()),
        route("tables", Role.READ, (user, _) -> data.tables(user)),
        route("blame", Role.READ, data::blame),
        route("statements", Role.READ, (user, _) -> activity.statements(user)),
        route("memory", Role.READ, (_, _) -> MemoryUseReply.allOf(MemoryPlan.PROCESS)),
        route("cancel", Role.ADMIN, (_, parameters) -> activity.cancel(parameters)),
        // Live queries are shared and contain their parameters, so they have no single owner.
        route("live-queries", Role.ADMIN, (_, _) -> activity.liveQueries()));
  }

  private SessionView session(Identity user) {
    return new SessionView(
        user.name(),
        user.role().name().toLowerCase(Locale.ROOT),
        context.version(),
        context.webRoutes().stream().anyMatch(each -> each.path().startsWith("/v1/discovery/")),
        user.hasRole(Role.WRITE) && user.mayWriteTable("discovery_kv"));
  }

  private WebRoute publicRoute(String path, WebRoute.Handler handler) {
    return new WebRoute("GET", path, null, request -> handle(handler, request));
  }

  private WebRoute route(String name, Role role, Endpoint endpoint) {
    WebRoute.Handler handler =
        request ->
            Responses.json(
                endpoint.call(
                    Objects.requireNonNull(request.user()), new Parameters(request.parameters())));
    return new WebRoute("POST", PATH + "/api/" + name, role, request -> handle(handler, request));
  }

  private WebRoute.Response handle(WebRoute.Handler handler, WebRoute.Request request)
      throws InterruptedException {
    if (!isEnabled) {
      return Responses.error(404, "the web console is disabled; set console.enabled = true");
    }
    try {
      return handler.handle(request);
    } catch (RequestRejectedException rejected) {
      return Responses.error(rejected.status(), String.valueOf(rejected.getMessage()));
    } catch (NodeStoppingException | StoreException unavailable) {
      return Responses.error(503, String.valueOf(unavailable.getMessage()));
    }
  }
}
