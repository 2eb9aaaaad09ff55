package dev.verdigris.http;

import dev.verdigris.http.message.RequestMemory;
import dev.verdigris.http.message.Response;
import dev.verdigris.http.transport.Exchange;
import dev.verdigris.http.transport.Route;
import dev.verdigris.json.JsonBytes;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// Handles the liveness and readiness probes of orchestrators. Neither waits for the event loop or
/// the database. A client without a token receives only the status.
record ProbeHandlers(HealthStatus.Source source) {
  static final String LIVE_PATH = HealthCheck.PATH + "/live";
  static final String READY_PATH = HealthCheck.PATH + "/ready";

  /// A migration or vacuum may block the writer for minutes, and a restart would only repeat it.
  static final Duration WRITER_STALL_MAX = Duration.ofMinutes(10);

  /// Fails only for the problems that restarting the process may cure.
  void live(Exchange exchange, RequestMemory.Reservation memory, Route.Permit permit) {
    List<NodeProblem> problems = source.problems();
    respond(exchange, "live", problems.stream().noneMatch(ProbeHandlers::needsRestart), problems);
  }

  /// Fails while clients should use another node.
  void ready(Exchange exchange, RequestMemory.Reservation memory, Route.Permit permit) {
    boolean isReady = source.isServing();
    List<NodeProblem> problems = source.problems();
    respond(
        exchange,
        "ready",
        isReady && problems.stream().noneMatch(problem -> problem.code().isCritical()),
        problems);
  }

  private static boolean needsRestart(NodeProblem problem) {
    return problem.code() == ProblemCode.EVENT_LOOP_STALLED
        || problem.code() == ProblemCode.WRITER_STALLED
            && problem.since().plus(WRITER_STALL_MAX).isBefore(Instant.now());
  }

  private static void respond(
      Exchange exchange, String field, boolean passes, List<NodeProblem> problems) {
    JsonBytes json = new JsonBytes().raw("{\"" + field + "\":" + passes);
    if (exchange.isAuthenticated()) {
      HealthCheck.problems(json.raw(","), problems);
    }
    exchange.send(Response.json(passes ? 200 : 503, json.raw("}\n").toByteArray()));
  }
}
