package dev.verdigris.bridge;

import dev.verdigris.access.Role;
import dev.verdigris.component.Component;
import dev.verdigris.component.WebRoute;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/// Notices on each host of a region that none of its gateways is running. Only gateways maintain
/// `bridge_regions`, so the table would otherwise keep presenting old data as current.
///
/// Membership shows that a gateway's host has failed. That only its process has, the regional node on
/// that host sees from missing heartbeats. Time is counted in polls, so that a pause of this node
/// accuses no gateway.
final class GatewayMonitor {
  static final String HEARTBEAT_PATH = "/v1/bridge/heartbeat";
  static final Duration PERIOD = Duration.ofSeconds(2);
  private static final System.Logger LOG = Component.logger(GatewayMonitor.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// Longer than a gateway's view lasts, so a gateway that is marked down no longer writes.
  private static final int SILENT_POLLS = 4;

  /// Longer than a gateway's reload or restart.
  private static final int GRACE_POLLS = 3;

  private static final String RUNNING = "state IN ('active', 'standby')";

  private final NodeContext node;
  private final String actor;
  private final AtomicInteger pollsSinceHeartbeat = new AtomicInteger();
  private int pollsWithoutGateway;

  GatewayMonitor(NodeContext node) {
    this.node = node;
    this.actor = node.actor().toString();
  }

  WebRoute heartbeatRoute() {
    return new WebRoute(
        "POST",
        HEARTBEAT_PATH,
        Role.WRITE,
        _ -> {
          pollsSinceHeartbeat.set(0);
          return new WebRoute.Response(200, "text/plain", Map.of(), new byte[0]);
        });
  }

  /// Runs once per [#PERIOD], never concurrently.
  void poll() {
    try {
      check();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException failure) { // Storage faults are reported as problems of their own.
      LOG.log(Level.DEBUG, "cannot check the gateways reason={0}", FailureReason.of(failure));
    }
  }

  private void check() throws InterruptedException {
    if (read("SELECT 1 FROM bridge_gateways LIMIT 1").isEmpty()) {
      clear();
      return;
    }
    List<String> running = read("SELECT node FROM bridge_gateways WHERE " + RUNNING);
    if (pollsSinceHeartbeat.incrementAndGet() > SILENT_POLLS && running.remove(actor)) {
      write("UPDATE bridge_gateways SET state = 'down' WHERE node = ? AND " + RUNNING, actor);
    }
    List<String> peers =
        node.members().stream()
            .filter(member -> member.liveness().isActive())
            .map(member -> member.identity().actor().toString())
            .toList();
    if (running.contains(actor) || peers.stream().anyMatch(running::contains)) {
      clear();
      return;
    }
    if (++pollsWithoutGateway < GRACE_POLLS) {
      return;
    }
    String message = "no gateway of this region is running, so data is not exchanged with others";
    if (node.problems().raise(ProblemCode.NO_GATEWAY, message)) {
      LOG.log(Level.WARNING, "no gateway of this region is running");
    }
    // The hosts take turns, so that usually only one writes.
    long rank = peers.stream().filter(peer -> peer.compareTo(actor) < 0).count();
    String outdated = " WHERE status IN ('current', 'held')";
    if (pollsWithoutGateway >= GRACE_POLLS + rank
        && !read("SELECT 1 FROM bridge_regions" + outdated).isEmpty()) {
      write(
          "UPDATE bridge_regions SET status = 'unknown', since = ?" + outdated,
          String.valueOf(System.currentTimeMillis()));
    }
  }

  private void clear() {
    pollsWithoutGateway = 0;
    node.problems().clear(ProblemCode.NO_GATEWAY);
  }

  private List<String> read(String sql) {
    return node.store()
        .query(
            Deadline.after(TIMEOUT),
            session -> {
              var values = new ArrayList<String>();
              try (Statement statement = session.prepare(sql)) {
                while (statement.step()) {
                  values.add(statement.requireText(0));
                }
              }
              return values;
            });
  }

  private void write(String sql, String parameter) {
    node.store()
        .transact(
            Deadline.after(TIMEOUT),
            session -> {
              try (Statement statement = session.prepare(sql)) {
                statement.bindText(1, parameter);
                statement.run();
              }
              return true;
            });
  }
}
