package dev.verdigris.cli.consul;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.entries;

import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.client.ClientException;
import dev.verdigris.consul.ConsulHttp;
import dev.verdigris.consul.PublishedNodes;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Moves one host. Until its agent has stopped, any failure returns the node to mirroring.
final class TakeOver {
  private static final Duration PUBLICATION_WAIT_MAX = Duration.ofSeconds(30);
  private static final Duration STOP_WAIT_MAX = Duration.ofMinutes(10);
  private static final Duration FAILED_STOP_WAIT_MAX = Duration.ofSeconds(10);
  private static final Duration PORT_WAIT_MAX = Duration.ofSeconds(30);

  private final HostMove move;
  private final LocalNode node;
  private final TakeOverFile file;
  private final boolean isForced;

  TakeOver(HostMove move, boolean isForced) {
    this.move = move;
    this.node = move.node();
    this.file = new TakeOverFile(node);
    this.isForced = isForced;
  }

  void run() throws IOException, InterruptedException {
    switch (file.stage()) {
      case MOVED -> move.report().line("This host has already moved.");
      case RETURNING ->
          throw new CommandFailedException(
              "an undo was interrupted; complete it with --undo first");
      case BESIDE, PREPARED -> takeOver(ConsulAgent.read(move.consul()));
    }
  }

  private void takeOver(ConsulAgent agent) throws IOException, InterruptedException {
    if (!agent.name().equals(node.discovery().host().name())) {
      throw new CommandFailedException(
          move.consul() + " is the agent " + agent.name() + ", which is not this host's");
    }
    AgentState state = AgentState.ofConsul(agent, move.files());
    requireNoObstacles(agent, state);
    String addresses =
        String.join(
            ", ",
            Stream.concat(
                    agent.listeners("HTTPAddrs").stream(), agent.listeners("DNSAddrs").stream())
                .toList());
    String subject =
        "%d instances, %d checks and %s"
            .formatted(state.instances().size(), state.states().size(), addresses);
    if (move.isDryRun()) {
      move.report().line("Would take over " + subject + ".");
      return;
    }
    var follower = new Follower(agent, move, state.losses());
    boolean hasStopped = false;
    try {
      prepare(agent, follower);
      awaitStop(follower);
      hasStopped = true;
    } finally {
      if (!hasStopped) {
        move.returnToMirror(file, follower::hasSeen);
        move.report().line("This host has not moved, and the node mirrors it again.");
      }
    }
    takePorts(agent);
    move.report()
        .line("Took over " + subject + ". Keep the Consul agent from starting at the next boot.");
  }

  private void requireNoObstacles(ConsulAgent agent, AgentState state)
      throws IOException, InterruptedException {
    var obstacles = new ArrayList<>(state.losses());
    obstacles.addAll(MoveCheck.lossesOfHost(agent));
    if (agent.isServer() && !agent.liveClients().isEmpty()) {
      obstacles.add(
          "this is a Consul server, which is still needed by "
              + Report.some(agent.liveClients())
              + "; move the servers last");
    }
    if (!obstacles.isEmpty() && !isForced) {
      reject(obstacles);
    }
    int conflicts = move.importData(agent, false);
    if (conflicts > 0) {
      obstacles.add(
          "the import has "
              + conflicts
              + " conflicts; resolve them with `verdigris consul import`");
    }
    obstacles.addAll(new Comparison(agent.api(), node).ofCatalog());
    if (!obstacles.isEmpty() && !isForced) {
      reject(obstacles);
    }
    obstacles.forEach(each -> move.report().line("ignoring: " + each));
  }

  private void reject(List<String> obstacles) {
    obstacles.forEach(each -> move.report().line("obstacle: " + each));
    throw new CommandFailedException(
        "clients would notice this move; remove the obstacles, or add --force");
  }

  private void prepare(ConsulAgent agent, Follower follower)
      throws IOException, InterruptedException {
    file.shareRegistrations(TakeOverFile.Stage.PREPARED, move.files());
    follower.follow();
    AgentState ours = AgentState.ofNode(node);
    if (!ours.instances().containsAll(move.files().instances())
        || !ours.states().keySet().containsAll(move.files().checks().keySet())) {
      throw new CommandFailedException(
          "the node has not loaded the definitions in "
              + move.files().paths()
              + "; let its user read them, and see its log");
    }
    if (agent.hasOtherLiveMembers()
        && !move.await(PUBLICATION_WAIT_MAX, () -> isPublished(agent, follower.follow()))
        && !isForced) {
      throw new CommandFailedException(
          "this host's instances are not published in Consul, so the other hosts would lose them;"
              + " run `verdigris status` on the hosts of Consul's servers, whose nodes publish"
              + " them");
    }
  }

  private boolean isPublished(ConsulAgent agent, @Nullable AgentState state) throws IOException {
    Object published =
        agent.api().get("catalog/node/" + ConsulHttp.encode(agent.name() + PublishedNodes.SUFFIX));
    return state != null
        && entries(at(published, "Services")).keySet().containsAll(state.instances());
  }

  private void awaitStop(Follower follower) throws IOException, InterruptedException {
    BooleanSupplier hasFailed = move.request("Stop");
    move.await(STOP_WAIT_MAX, () -> !isAgentListening(follower) || hasFailed.getAsBoolean());
    // A command can fail although its agent is stopping, which takes a few seconds.
    Duration grace = hasFailed.getAsBoolean() ? FAILED_STOP_WAIT_MAX : Duration.ZERO;
    if (!move.await(grace, () -> !isAgentListening(follower))) {
      throw new CommandFailedException(
          (hasFailed.getAsBoolean() ? "the command of --exec has failed, and " : "")
              + "the Consul agent has not stopped; if it stops later, start it again");
    }
  }

  /// A stopping agent fails requests for a while, and the node keeps the last state that it has seen.
  private boolean isAgentListening(Follower follower) {
    try {
      follower.follow();
      return true;
    } catch (IOException _) {
      return isListening(move.consul());
    }
  }

  private static boolean isListening(ConsulHttp api) {
    try {
      api.get("agent/services");
      return true;
    } catch (IOException failure) {
      return !(failure instanceof ConnectException);
    }
  }

  /// The agent closes its ports one after another.
  private void takePorts(ConsulAgent agent) throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (true) {
      try {
        file.takePorts(move.files(), agent);
        return;
      } catch (ClientException failure) {
        if (System.nanoTime() - start > PORT_WAIT_MAX.toNanos()) {
          file.shareRegistrations(TakeOverFile.Stage.PREPARED, move.files());
          throw new CommandFailedException(
              "cannot serve the agent's ports: "
                  + failure.getMessage()
                  + "; start the Consul agent, and repeat this command or add --undo");
        }
        Thread.sleep(HostMove.POLL_INTERVAL);
      }
    }
  }
}
