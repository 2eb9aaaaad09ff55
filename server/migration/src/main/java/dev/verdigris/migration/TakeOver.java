package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.entries;

import dev.verdigris.access.TokenHash;
import dev.verdigris.client.ClientException;
import dev.verdigris.consul.ConsulClient;
import dev.verdigris.consul.PublishedNodes;
import dev.verdigris.discovery.consulapi.ConsulApiConfig;
import dev.verdigris.discovery.dns.DnsConfig;
import dev.verdigris.discovery.dns.Network;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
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
  private final Predicate<Loss> accepted;
  private final String undoCommand;

  TakeOver(HostMove move, Predicate<Loss> accepted, String undoCommand) {
    this.move = move;
    this.node = move.node();
    this.file = new TakeOverFile(node);
    this.accepted = accepted;
    this.undoCommand = undoCommand;
  }

  void run() throws IOException, TlsException, InterruptedException {
    switch (file.stage()) {
      case MOVED, FINISHED -> move.report().line("This host has already moved.");
      case RETURNING ->
          throw new MigrationException("an undo was interrupted; complete it with --undo first");
      case BESIDE, PREPARED -> takeOver(ConsulAgent.read(move.consul()));
    }
  }

  private void takeOver(ConsulAgent agent) throws IOException, TlsException, InterruptedException {
    if (!agent.name().equals(node.discovery().host().name())) {
      throw new MigrationException(
          move.consul() + " is the agent " + agent.name() + ", which is not this host's");
    }
    AgentState state = AgentState.ofConsul(agent, move.files());
    List<Loss> losses = check(agent);
    requireAccepted(losses);
    boolean hasSettings = carrySettings(agent);
    ClusterImport.Result imported = move.importData(agent, false);
    List<Loss> differences = conflicts(imported);
    if (hasSettings) {
      boolean aclsHideNames = losses.stream().anyMatch(each -> each.kind() == Loss.Kind.DNS_ACLS);
      differences.addAll(new Rehearsal(move, agent).run(aclsHideNames));
    } else {
      move.report()
          .line("Skipping the rehearsal, because the node needs the updated settings for it.");
    }
    requireAccepted(differences);
    AgentHttps https = hasOwnHttps() ? null : AgentHttps.read(agent, move.files(), _ -> {});
    String addresses =
        Stream.of("HTTPAddrs", "HTTPSAddrs", "DNSAddrs")
            .filter(field -> https != null || !field.equals("HTTPSAddrs"))
            .flatMap(field -> agent.listeners(field).stream())
            .collect(Collectors.joining(", "));
    String subject =
        "%d instances, %d checks and %s"
            .formatted(state.instances().size(), state.states().size(), addresses);
    if (move.isDryRun()) {
      move.report().line("Would take over " + subject + ".");
      return;
    }
    PortVerification ports = PortVerification.prepare(move, agent, https);
    String omission = switchOver(agent, new Follower(agent, move, state.losses()), imported, https);
    if (!ports.verify()) {
      throw new MigrationException(
          "the agent has stopped, but the node does not serve all its addresses"
              + (omission == null ? "" : ", and lacks some of Consul's last changes")
              + "; see `verdigris doctor`, or move the host back with: "
              + undoCommand);
    }
    move.report()
        .line("Took over " + subject + ". Keep the Consul agent from starting at the next boot.");
    if (omission != null) {
      throw new MigrationException(
          "the host has moved without some of Consul's last changes: " + omission);
    }
  }

  /// Returns why some of Consul's last changes were not copied, or null.
  private @Nullable String switchOver(
      ConsulAgent agent,
      Follower follower,
      ClusterImport.Result imported,
      @Nullable AgentHttps https)
      throws IOException, TlsException, InterruptedException {
    var changes = new ImportFollower(move, imported);
    AgentHttps loaded;
    boolean hasStopped = false;
    try (changes) {
      changes.start();
      prepare(agent, follower);
      loaded = https == null ? null : loadCertificate(https);
      move.requireNotInterrupted();
      awaitStop(follower);
      hasStopped = true;
    } finally {
      if (!hasStopped) {
        move.returnToMirror(file, follower::hasSeen);
        move.report().line("This host has not moved, and the node mirrors it again.");
      }
    }
    try {
      return changes.finish();
    } catch (IOException | ClientException failure) {
      return failure.getMessage() + "; to copy them, move the host back with --undo";
    } finally {
      takePorts(agent, loaded);
    }
  }

  /// Prints what `consul check` does, and returns its losses, corrected for this node's configuration
  /// and the other hosts' stage.
  private List<Loss> check(ConsulAgent agent) throws IOException {
    List<Network> networks = node.discovery().frontEnd(DnsConfig.class).forwardNetworks();
    Findings found =
        MoveCheck.run(
            agent, move.files(), ImportLedger.excludedPrefixes(node), networks, move.progress());
    found.printWithoutLosses(move.report());
    List<Loss> losses = found.losses();
    if (hasOwnHttps() && !agent.listeners("HTTPSAddrs").isEmpty()) {
      losses.add(
          Loss.Kind.HTTPS.of(
              "the HTTPS port would be closed, because the node has its own"
                  + " "
                  + AgentHttps.TABLES
                  + "; remove that table"));
    }
    if (agent.hasAcls() && grantsMoreWithoutToken(agent)) {
      losses.add(
          Loss.Kind.ANONYMOUS_ACCESS.of(
              "the node has other rules than the agent for requests without a token; correct"
                  + " discovery.consul_api_anonymous and consul_api_default_token"));
    }
    if (agent.isServer() && !agent.liveClients().isEmpty()) {
      losses.add(
          Loss.Kind.SERVER_IN_USE.of(
              "this is a Consul server, which is still needed by "
                  + Report.some(agent.liveClients())
                  + "; move the servers last"));
    }
    return losses;
  }

  private boolean hasOwnHttps() {
    return !node.discovery().frontEnd(ConsulApiConfig.class).tlsAddresses().isEmpty();
  }

  /// The agent's ACLs or default token may have changed since the node was set up.
  private boolean grantsMoreWithoutToken(ConsulAgent agent) throws IOException {
    ConsulApiConfig api = node.discovery().frontEnd(ConsulApiConfig.class);
    String token = agent.defaultToken();
    return switch (api.anonymous()) {
      case NONE -> false;
      case READ, WRITE -> true;
      case AUTO ->
          !Objects.equals(api.defaultToken(), token.isEmpty() ? null : TokenHash.of(token));
    };
  }

  /// Gives the node the agent's present settings. Returns false if a dry run has left that undone.
  private boolean carrySettings(ConsulAgent agent) throws IOException {
    CarriedSettings settings = CarriedSettings.of(agent, AgentDns.read(agent, move.files()));
    if (!move.isDryRun()) {
      requireAccepted(settings.applyTo(node, move.report()));
      return true;
    }
    Collection<String> missing = settings.missingIn(node.config()).values();
    missing.forEach(each -> move.report().line("Would update " + BesideConsul.FILE + ": " + each));
    return missing.isEmpty();
  }

  private static List<Loss> conflicts(ClusterImport.Result imported) {
    var losses = new ArrayList<Loss>();
    if (imported.conflicts() > 0) {
      losses.add(
          Loss.Kind.CONFLICTS.of(
              "the import has "
                  + imported.conflicts()
                  + " conflicts; resolve them with `verdigris consul import`"));
    }
    return losses;
  }

  private void requireAccepted(List<Loss> losses) {
    losses.forEach(
        each -> move.report().line((accepted.test(each) ? "ignoring: " : "obstacle: ") + each));
    String missing =
        losses.stream()
            .filter(accepted.negate())
            .map(Loss::name)
            .distinct()
            .collect(Collectors.joining(","));
    if (!missing.isEmpty()) {
      throw new MigrationException(
          "clients would notice this move; remove the obstacles, or add --accept " + missing);
    }
  }

  /// Prefers the agent's own files, so that their renewal keeps working.
  private AgentHttps loadCertificate(AgentHttps https) throws IOException, TlsException {
    try {
      file.loadCertificate(move.files(), https);
      return https;
    } catch (ClientException _) {
      AgentHttps copy = https.copyTo(CopiedSecrets.of(node.config()));
      file.loadCertificate(move.files(), copy);
      move.report()
          .line(
              "The node cannot read the agent's TLS files, and uses copies. Renew %s and %s from now on."
                  .formatted(copy.files().certificate(), copy.files().key()));
      return copy;
    }
  }

  private void prepare(ConsulAgent agent, Follower follower)
      throws IOException, InterruptedException {
    file.shareRegistrations(TakeOverFile.Stage.PREPARED, move.files());
    follower.follow();
    AgentState ours = AgentState.ofNode(node);
    if (!ours.instances().containsAll(move.files().instances())
        || !ours.states().keySet().containsAll(move.files().checks().keySet())) {
      throw new MigrationException(
          "the node has not loaded the definitions in "
              + move.files().paths()
              + "; let its user read them, and see its log");
    }
    if (agent.hasOtherLiveMembers()
        && !move.await(PUBLICATION_WAIT_MAX, () -> isPublished(agent, follower.follow()))) {
      requireAccepted(
          List.of(
              Loss.Kind.UNPUBLISHED.of(
                  "this host's instances are not published in Consul, so the other hosts would lose"
                      + " them; the nodes beside Consul's servers publish them, so let each of"
                      + " those hosts join, and run `verdigris status` there")));
    }
  }

  private boolean isPublished(ConsulAgent agent, @Nullable AgentState state) throws IOException {
    Object published =
        agent
            .api()
            .get("catalog/node/" + ConsulClient.encode(agent.name() + PublishedNodes.SUFFIX));
    return state != null
        && entries(at(published, "Services")).keySet().containsAll(state.instances());
  }

  private void awaitStop(Follower follower) throws IOException, InterruptedException {
    IntSupplier exitStatus = move.request("Stop");
    move.await(STOP_WAIT_MAX, () -> !isAgentListening(follower) || exitStatus.getAsInt() != 0);
    // A command can fail although its agent is stopping, which takes a few seconds.
    Duration grace = exitStatus.getAsInt() != 0 ? FAILED_STOP_WAIT_MAX : Duration.ZERO;
    if (!move.await(grace, () -> !isAgentListening(follower))) {
      throw new MigrationException(
          HostMove.commandFailure(exitStatus.getAsInt())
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

  private static boolean isListening(ConsulClient api) {
    try {
      api.get("agent/services");
      return true;
    } catch (IOException failure) {
      return !(failure instanceof ConnectException);
    }
  }

  /// The agent closes its ports one after another.
  private void takePorts(ConsulAgent agent, @Nullable AgentHttps https)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (true) {
      try {
        file.takePorts(move.files(), agent, https);
        return;
      } catch (ClientException failure) {
        if (System.nanoTime() - start > PORT_WAIT_MAX.toNanos()) {
          file.shareRegistrations(TakeOverFile.Stage.PREPARED, move.files());
          throw new MigrationException(
              "cannot serve the agent's ports: "
                  + failure.getMessage()
                  + "; start the Consul agent, and repeat this command or add --undo");
        }
        Thread.sleep(HostMove.POLL_INTERVAL);
      }
    }
  }
}
