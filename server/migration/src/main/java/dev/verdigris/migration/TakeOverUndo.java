package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.entries;
import static dev.verdigris.admin.JsonFields.objects;
import static dev.verdigris.admin.JsonFields.text;

import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import dev.verdigris.consul.ConsulClient;
import dev.verdigris.consul.ConsulException;
import dev.verdigris.discovery.consulapi.ConsulApiConfig;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.net.FailureReason;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Returns a host to its Consul agent. The node keeps the registrations until Consul has confirmed them,
/// because an agent starts its checks as critical.
final class TakeOverUndo {
  private static final Duration START_WAIT_MAX = Duration.ofMinutes(1);
  private static final Duration CHECKS_WAIT_MAX = Duration.ofMinutes(5);

  private final HostMove move;
  private final LocalNode node;
  private final TakeOverFile file;

  TakeOverUndo(HostMove move) {
    this.move = move;
    this.node = move.node();
    this.file = new TakeOverFile(node);
  }

  void run() throws IOException, InterruptedException {
    TakeOverFile.Stage stage = file.stage();
    if (stage == TakeOverFile.Stage.BESIDE) {
      move.report().line("This host has not moved.");
      return;
    } else if (stage == TakeOverFile.Stage.FINISHED) {
      throw new MigrationException(
          "`verdigris consul finish` has made the move of this host final");
    } else if (keepsHttpsPort()) {
      throw new MigrationException(
          "the agent could not start, because your "
              + AgentHttps.TABLES
              + " has its HTTPS port;"
              + " remove that table first");
    } else if (move.isDryRun()) {
      move.report()
          .line(
              "Would return "
                  + AgentState.ofNode(node).instances().size()
                  + " instances and the ports to Consul.");
      return;
    }
    ConsulAgent agent =
        stage == TakeOverFile.Stage.PREPARED ? ConsulAgent.read(move.consul()) : returnPorts();
    // Clients already read Consul's keys, and report to its TTL checks. So neither step waits for
    // the other.
    var keys = new FutureTask<>(() -> writeBack(agent));
    Thread.startVirtualThread(keys);
    returnRegistrations(agent);
    int conflicts;
    try {
      conflicts = keys.get();
    } catch (ExecutionException failure) {
      throw new IOException(
          "cannot copy the keys to Consul: "
              + FailureReason.of(Objects.requireNonNull(failure.getCause()))
              + "; run `verdigris consul import --write-back`",
          failure);
    }
    if (conflicts > 0) {
      throw new MigrationException(
          "the import has "
              + conflicts
              + " conflicts; resolve them with `verdigris consul import`");
    }
  }

  private void returnRegistrations(ConsulAgent agent) throws IOException, InterruptedException {
    var follower = new Follower(agent, move, AgentState.ofConsul(agent, move.files()).losses());
    if (!move.await(CHECKS_WAIT_MAX, () -> isConfirmed(agent, follower.follow()))) {
      move.report()
          .line("Not waiting for Consul to confirm all checks. Its results apply from now on.");
    }
    move.returnToMirror(file, follower::hasSeen);
    move.report().line("Consul has this host again, and the node mirrors it.");
  }

  private boolean keepsHttpsPort() throws IOException {
    String port = move.files().setting("ports.https");
    return !AgentHttps.isConfiguredIn(file.text())
        && node.discovery().frontEnd(ConsulApiConfig.class).tlsAddresses().stream()
            .anyMatch(each -> port.equals(Integer.toString(each.getPort())));
  }

  /// Waits for the servers, and returns the number of conflicts.
  private int writeBack(ConsulAgent agent) throws IOException, InterruptedException {
    move.await(CHECKS_WAIT_MAX, () -> areServersReady(agent));
    return move.importData(agent, true).conflicts();
  }

  /// Returns whether Consul's servers have elected a leader, and serve the ACL endpoints. Older
  /// releases of Consul enable those several seconds after the election.
  static boolean areServersReady(ConsulAgent agent) throws IOException {
    try {
      if (objects(agent.api().get("catalog/service/consul?consistent")).isEmpty()) {
        return false;
      }
    } catch (ConsulException _) {
      return false;
    }
    try {
      agent.api().get("acl/token/self");
      return true;
    } catch (ConsulException failure) {
      return failure.status() < 500; // Consul has no ACLs, or the import will report the token.
    }
  }

  /// Takes the ports again if the agent does not start.
  private ConsulAgent returnPorts() throws IOException, InterruptedException {
    String before = file.text();
    file.shareRegistrations(TakeOverFile.Stage.RETURNING, move.files());
    AgentState ours = AgentState.ofNode(node);
    IntSupplier exitStatus = move.request("Start");
    var started = new AtomicReference<ConsulAgent>();
    var lastFailure = new AtomicReference<>("");
    move.await(
        START_WAIT_MAX,
        () -> {
          try {
            ConsulAgent agent = ConsulAgent.read(move.consul());
            var copy = new AgentCopy(ours, AgentState.ofConsul(agent, move.files()), agent.api());
            copy.removeUnwanted(_ -> true);
            copy.write(true);
            started.set(agent);
            return true;
          } catch (IOException notReady) { // it also rejects tokens until it has found a server
            lastFailure.set(String.valueOf(notReady.getMessage()));
            return exitStatus.getAsInt() != 0;
          }
        });
    ConsulAgent agent = started.get();
    if (agent == null) {
      throw new MigrationException(
          HostMove.commandFailure(exitStatus.getAsInt())
              + "the Consul agent has not started: "
              + lastFailure.get()
              + "; "
              + restore(before));
    }
    file.shareRegistrations(TakeOverFile.Stage.PREPARED, move.files());
    return agent;
  }

  /// Returns a remark on the outcome.
  private String restore(String before) throws IOException {
    try {
      file.apply(before);
      return "nothing has changed";
    } catch (ClientException _) { // the agent has the ports
      file.shareRegistrations(TakeOverFile.Stage.RETURNING, move.files());
      return "correct that, and repeat this command";
    }
  }

  /// Returns whether no answer changes if the node gives up its registrations: the agent has checked what
  /// passes, and both Consul's catalog and the mirror show what the agent has.
  private boolean isConfirmed(ConsulAgent agent, @Nullable AgentState theirs) throws IOException {
    if (theirs == null) {
      return false;
    }
    Map<String, String> statuses = theirs.statuses();
    boolean isUnchecked =
        AgentState.ofNode(node).states().values().stream()
            .anyMatch(each ->
                each.status() != Status.CRITICAL
                    && Status.CRITICAL.label().equals(statuses.get(each.id())));
    String name = ConsulClient.encode(agent.name());
    var inCatalog = new TreeMap<String, String>();
    try {
      objects(agent.api().get("health/node/" + name))
          .forEach(each -> inCatalog.put(text(each, "CheckID"), text(each, "Status")));
      if (isUnchecked
          || !entries(at(agent.api().get("catalog/node/" + name), "Services"))
              .keySet()
              .containsAll(theirs.instances())) {
        return false;
      }
    } catch (ConsulException _) {
      return false; // Consul has no leader at the moment.
    }
    return Status.PASSING.label().equals(inCatalog.remove(Check.LIVENESS_ID))
        && inCatalog.equals(statuses)
        && mirrored("id, status FROM consul_checks", agent).equals(statuses)
        && mirrored("id, name FROM consul_services", agent).keySet().equals(theirs.instances());
  }

  private Map<String, String> mirrored(String columnsAndTable, ConsulAgent agent) {
    var rows = new TreeMap<String, String>();
    node.query(
        Statement.of(
            "SELECT " + columnsAndTable + " WHERE node = ? AND source IS NULL", agent.name()),
        row -> rows.put(String.valueOf(row.get(0)), String.valueOf(row.get(1))));
    return rows;
  }
}
