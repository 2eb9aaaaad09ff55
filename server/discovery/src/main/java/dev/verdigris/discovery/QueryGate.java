package dev.verdigris.discovery;

import dev.verdigris.component.Component;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import dev.verdigris.discovery.runtime.QueryFollower;
import dev.verdigris.live.SubscriptionRejectedException;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.StoreException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Keeps a reload from replacing a query by one that cannot run. Such a query waits, because a
/// missing table or column may still arrive with a schema file or by replication.
///
/// The caller serializes [#admit] and [#poll]. The other methods are thread-safe.
final class QueryGate {
  /// The interval at which [#poll] should be called.
  static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private static final System.Logger LOG = Component.logger(QueryGate.class);
  private static final Duration COMPILE_WAIT_MAX = Duration.ofSeconds(5);
  private static final String KEPT = "; meanwhile, the previous query stays in use";

  private final NodeContext node;
  private volatile DiscoveryConfig wanted;
  private DiscoveryConfig effective;
  private volatile Map<ConfiguredQuery, NodeProblem> waiting = Map.of();

  QueryGate(NodeContext node, DiscoveryConfig initial) {
    this.node = node;
    this.wanted = initial;
    this.effective = initial;
  }

  /// Returns `next`, with the previous query in place of each that must wait.
  ///
  /// @throws ReloadFailedException if a new or changed query cannot be parsed
  DiscoveryConfig admit(DiscoveryConfig next) throws ReloadFailedException {
    List<ConfiguredQuery> running = ConfiguredQuery.of(effective);
    String errors =
        ConfiguredQuery.of(next).stream()
            .filter(query -> !running.contains(query))
            .flatMap(query -> query.syntaxError().stream())
            .collect(Collectors.joining("; "));
    if (!errors.isEmpty()) {
      throw new ReloadFailedException(errors + "; the previous [discovery] settings stay in use");
    }
    wanted = next;
    update();
    return effective;
  }

  /// Returns the configuration to apply if a waiting query can run now.
  Optional<DiscoveryConfig> poll() {
    if (waiting.isEmpty()) {
      return Optional.empty();
    }
    DiscoveryConfig before = effective;
    update();
    return effective.equals(before) ? Optional.empty() : Optional.of(effective);
  }

  private void update() {
    DiscoveryConfig result = wanted;
    var held = new HashMap<ConfiguredQuery, NodeProblem>();
    for (ConfiguredQuery previous : ConfiguredQuery.of(effective)) {
      for (ConfiguredQuery query : ConfiguredQuery.of(wanted)) {
        if (query.kind() == previous.kind()
            && query.name().equals(previous.name())
            && !query.equals(previous)) {
          Optional<String> obstacle = obstacle(query);
          if (obstacle.isPresent()) {
            result = previous.putInto(result);
            held.put(query, problem(query, obstacle.get()));
          }
        }
      }
    }
    effective = result;
    waiting = Map.copyOf(held);
  }

  private Optional<String> obstacle(ConfiguredQuery query) {
    try {
      Optional<String> error =
          node.store()
              .query(
                  Deadline.after(COMPILE_WAIT_MAX),
                  session -> query.compileError(session::prepareFirst));
      if (error.isEmpty()) {
        QueryFollower.requireLive(node.liveQueries(), query.sql());
      }
      return error;
    } catch (SubscriptionRejectedException | SqliteException | StoreException failure) {
      return Optional.of(query.cannotRun(FailureReason.of(failure)));
    }
  }

  private NodeProblem problem(ConfiguredQuery query, String reason) {
    NodeProblem before = waiting.get(query);
    if (before == null) {
      LOG.log(Level.WARNING, "keeping the previous query for now reason={0}", reason);
    }
    return new NodeProblem(
        switch (query.kind()) {
          case SERVICES -> ProblemCode.SQL_SERVICES_FAILING;
          case ZONE -> ProblemCode.DNS_ZONE_FAILING;
        },
        before == null ? Instant.now() : before.since(),
        reason + KEPT);
  }

  /// Returns a problem for each waiting query.
  List<NodeProblem> problems() {
    return List.copyOf(waiting.values());
  }

  /// Returns a message for each configured query that cannot run with the present schema.
  List<String> warnings() {
    return ConfiguredQuery.of(wanted).stream()
        .flatMap(query ->
            query
                .syntaxError()
                .or(() -> obstacle(query))
                .map(reason -> waiting.containsKey(query) ? reason + KEPT : reason)
                .stream())
        .toList();
  }
}
