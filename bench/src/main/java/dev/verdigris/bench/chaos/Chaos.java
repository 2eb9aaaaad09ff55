package dev.verdigris.bench.chaos;

import dev.verdigris.bench.harness.TempDirectory;
import dev.verdigris.cli.nodes.Ports;
import dev.verdigris.io.ReservedPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs rounds until the time is up. In each round, a client writes to every node while a few
/// faults strike. The network then heals, the clients stop, and the cluster must converge.
public final class Chaos {
  /// Three nodes are the fewest among which a majority can outvote an altered value.
  private static final int NODES = 3;

  private static final int FAULTS_PER_ROUND_MAX = 3;

  /// The settings of a run.
  ///
  /// @param seed selects the faults and the statements; their timing still depends on the machine
  /// @param duration the time after which no further round starts, once each fault has occurred
  /// @param previousRelease the launcher of a release that the cluster starts on and is upgraded
  ///     from under load, or null
  public record Settings(
      long seed, Duration duration, Set<Fault> faults, @Nullable Path previousRelease) {}

  /// The result of a run that broke no guarantee.
  ///
  /// @param acknowledged the number of acknowledged transactions
  /// @param failed the number of transactions that were rejected or got no response
  public record Result(int rounds, Map<Fault, Integer> faults, long acknowledged, long failed) {}

  private final Settings settings;
  private final Consumer<String> progress;
  private final Random random;
  private final History history = new History();
  private final ConvergenceCheck convergence;
  private final Network network;
  private final FaultInjector injector;
  private final List<ChaosNode> nodes = new ArrayList<>();
  private final ChaosNode spare;
  private final Deque<Fault> upcoming = new ArrayDeque<>();
  private final Map<Fault, Integer> injected = new EnumMap<>(Fault.class);
  private final Map<ChaosNode, Client> clients = new LinkedHashMap<>();
  private final ReferenceDatabase reference = new ReferenceDatabase();
  private final SerialClient serialClient;
  private @Nullable TokenClient tokenClient;
  private long tokenReads;
  private int round;

  private Chaos(Settings settings, Path directory, Network network, Consumer<String> progress)
      throws IOException {
    this.settings = settings;
    this.progress = progress;
    this.random = new Random(settings.seed());
    this.network = network;
    this.convergence = new ConvergenceCheck(history, progress);
    this.injector = new FaultInjector(network, directory.resolve("images"), random);
    List<Ports> ports = Ports.reserve(NODES + 1);
    var all = new ArrayList<ChaosNode>();
    for (int i = 0; i <= NODES; i++) {
      String name = i < NODES ? "node" + (i + 1) : "clone";
      int postgresPort = ReservedPort.reserve().number();
      all.add(new ChaosNode(name, directory.resolve(name), ports.get(i), postgresPort));
    }
    nodes.addAll(all.subList(0, NODES));
    spare = all.getLast();
    serialClient = new SerialClient(nodes, reference, history, settings.seed());
    for (ChaosNode node : all) {
      node.configure(nodes);
      network.add(node);
    }
  }

  /// Runs a cluster in a temporary directory, which is deleted unless the run fails.
  ///
  /// @param progress receives a line for each fault and each round
  /// @throws ViolationException if a guarantee is broken
  public static Result run(Settings settings, Consumer<String> progress)
      throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("verdigris-chaos");
    Result result;
    try (var network = new Network(settings.seed())) {
      result = new Chaos(settings, directory, network, progress).run();
    } catch (ViolationException violation) {
      throw new ViolationException(
          violation.getMessage() + "\nThe databases and logs are in " + directory);
    }
    TempDirectory.delete(directory);
    return result;
  }

  private Result run() throws IOException, InterruptedException {
    try (convergence;
        reference) {
      startCluster();
      if (settings.previousRelease() != null) {
        runUpgradeRound();
      }
      long start = System.nanoTime();
      while (System.nanoTime() - start < settings.duration().toNanos()
          || injected.size() < settings.faults().size()) {
        runFaultRound();
      }
      // Half of the transactions use each protocol, so a low share means that most of them failed.
      if (history.acknowledgedOverPostgres() < history.acknowledged() / 3) {
        throw new ViolationException(
            "only "
                + history.acknowledgedOverPostgres()
                + " of "
                + history.acknowledged()
                + " acknowledged transactions used the PostgreSQL protocol");
      }
      if (round > 1 && tokenReads == 0) {
        throw new ViolationException("no read with a position token succeeded");
      }
      progress.accept("checked " + tokenReads + " reads with position tokens");
      return new Result(round, injected, history.acknowledged(), history.failed());
    } finally {
      for (ChaosNode node : nodes) {
        node.kill();
      }
      spare.kill();
    }
  }

  private void startCluster() throws IOException, InterruptedException {
    for (ChaosNode node : nodes) {
      node.useLauncher(settings.previousRelease());
      node.start();
    }
    nodes.getFirst().client().transact(ChaosSchema.creation(), null);
    convergence.await(nodes, settings.previousRelease() == null);
  }

  /// Upgrades one node after another under load.
  private void runUpgradeRound() throws IOException, InterruptedException {
    round++;
    startAllClients();
    for (ChaosNode node : nodes) {
      injector.runFor(5, 8);
      progress.accept("round " + round + ": upgrade " + node.name());
      node.stop();
      node.useLauncher(null);
      node.start();
    }
    finishRound();
  }

  private void runFaultRound() throws IOException, InterruptedException {
    round++;
    injector.takeImages(nodes);
    ChaosNode victim = randomNode();
    ChaosNode altered = null;
    for (Fault fault : drawFaults()) {
      if (!fault.destroysData() && clients.isEmpty()) {
        startAllClients();
      }
      if (!clients.isEmpty()) {
        injector.runFor(1, 4);
      }
      // Faults often strike the same node, which tests a fault during the recovery from another.
      victim = random.nextBoolean() ? victim : randomNode();
      // A clone would copy an altered value and tie the vote, which only an operator can resolve.
      while (fault == Fault.CLONE && victim.equals(altered)) {
        victim = randomNode();
      }
      altered = fault == Fault.ALTERED_BYTES ? victim : altered;
      progress.accept("round " + round + ": " + fault + " on " + victim.name());
      injector.inject(fault, victim, spare);
      injected.merge(fault, 1, Integer::sum);
      if (fault == Fault.CLONE) {
        startClient(spare);
      }
    }
    if (clients.isEmpty()) {
      startAllClients();
    }
    finishRound();
  }

  /// Returns the faults of the next round. They come from a shuffled list, so that a short run has
  /// every kind. At most one destroys data, and it comes first.
  private List<Fault> drawFaults() {
    if (upcoming.isEmpty()) {
      var shuffled = new ArrayList<>(settings.faults().stream().sorted().toList());
      Collections.shuffle(shuffled, random);
      upcoming.addAll(shuffled);
    }
    var faults = new ArrayList<Fault>();
    while (faults.size() < FAULTS_PER_ROUND_MAX
        && !upcoming.isEmpty()
        && !(upcoming.getFirst().destroysData() && faults.stream().anyMatch(Fault::destroysData))) {
      faults.add(upcoming.removeFirst());
    }
    faults.sort(Comparator.comparing(fault -> !fault.destroysData()));
    return faults;
  }

  private ChaosNode randomNode() {
    return nodes.get(random.nextInt(nodes.size()));
  }

  private void startAllClients() {
    nodes.forEach(this::startClient);
    serialClient.start();
    tokenClient = new TokenClient(history, round);
    tokenClient.start(nodes, new Random(settings.seed() + round));
  }

  private void startClient(ChaosNode node) {
    var client = new Client(node, history, round, random.nextLong());
    clients.put(node, client);
    client.start();
  }

  private void finishRound() throws InterruptedException {
    injector.runFor(4, 10);
    network.heal();
    injector.runFor(1, 4);
    List<ChaosNode> running = List.copyOf(clients.keySet());
    var counts = new LinkedHashMap<String, Long>();
    for (Map.Entry<ChaosNode, Client> client : clients.entrySet()) {
      counts.put(client.getKey().name(), client.getValue().stop());
    }
    clients.clear();
    if (tokenClient != null) {
      tokenReads += tokenClient.stop();
    }
    long serialTransactions = serialClient.stop();
    if (!history.violations().isEmpty()) {
      throw new ViolationException(String.join("; ", history.violations()));
    }
    // A node on an empty disk has no tables to write to until it reaches a peer.
    if (counts.values().stream().filter(count -> count == 0).count() > 1) {
      throw new ViolationException("nodes were unavailable; acknowledged transactions: " + counts);
    }
    long start = System.nanoTime();
    convergence.await(running, true);
    ConvergenceCheck.requireRowsOf(reference, running);
    progress.accept(
        "round %d: converged after %.1f s; acknowledged %s; equal to SQLite after %d serial transactions"
            .formatted(round, (System.nanoTime() - start) / 1e9, counts, serialTransactions));
    convergence.unsubscribe(spare);
    spare.kill();
  }
}
