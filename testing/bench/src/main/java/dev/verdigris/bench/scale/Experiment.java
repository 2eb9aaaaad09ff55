package dev.verdigris.bench.scale;

import dev.verdigris.model.ActorVersions;
import dev.verdigris.sim.stats.Distribution;
import dev.verdigris.statemachine.ProtocolStats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;

/// Forms a cluster, measures it idle and under writes, crashes nodes, and partitions it twice.
///
/// Real and simulated clusters run this same code, and the counters come from the same state
/// machine.
final class Experiment {
  /// Shorter than most suspicion timeouts, so only some members are declared down.
  static final Duration SHORT_PARTITION = Duration.ofSeconds(5);

  /// Long enough that the majority declares the whole group down, and connections close.
  static final Duration LONG_PARTITION = Duration.ofSeconds(20);

  /// How many pairs of nodes form per undilated second while nodes join. Each pair costs two TLS
  /// handshakes, which separate hosts would compute in parallel. A faster pace saturates two cores,
  /// and flap damping of the falsely suspected members then delays the detection of their crashes.
  private static final double PAIRS_PER_REAL_SECOND = 100;

  /// How long a write takes at most to reach all nodes, if each has its own CPU.
  private static final Duration BROADCAST_TIME = Duration.ofMillis(15);

  /// Nodes that join together share the packets that announce them.
  private static final int JOINS_AT_ONCE = 5;

  /// Joining may take twice its scheduled time plus this long, which allows for JIT compilation.
  private static final Duration JOIN_SLACK = Duration.ofSeconds(60);

  /// The default number of members that a node probes per second.
  private static final int PROBES_PER_SECOND = 4;

  private static final Duration CRASH_INTERVAL = Duration.ofSeconds(2);
  private static final Duration POLL = Duration.ofMillis(100);

  /// How long relays and repairs may follow the last delivery.
  private static final Duration SETTLE = Duration.ofSeconds(2);

  /// How long the membership must stay complete after a partition to count as recovered. It
  /// exceeds the longest suspicion timeout.
  private static final Duration STABLE = Duration.ofSeconds(10);

  private static final Duration WAIT_MAX = Duration.ofSeconds(90);

  private final ScaleSettings settings;
  private final Cluster cluster;
  private final Results results;
  private final List<Integer> running = new ArrayList<>();
  private int writes;

  /// The node at which the last check of all nodes failed, where the next check starts.
  private int laggard;

  @FunctionalInterface
  private interface Condition {
    boolean holdsAt(int node) throws InterruptedException;
  }

  Experiment(ScaleSettings settings, Cluster cluster, Results results) {
    this.settings = settings;
    this.cluster = cluster;
    this.results = results;
  }

  /// Runs all phases.
  ///
  /// @throws IllegalStateException if the nodes do not converge, or end with different contents
  void run() throws InterruptedException {
    for (Phase phase : Phase.values()) {
      Cluster.Meter meter = cluster.startMeter();
      switch (phase) {
        case JOIN -> join();
        case IDLE -> idle();
        case WRITES -> writes(phase, () -> {});
        case WRITES_WITH_OWN_CPUS -> writes(phase, () -> cluster.dedicateCpus(BROADCAST_TIME));
        case CRASHES -> crashes();
        case SHORT_PARTITION -> partition(phase, group(1), SHORT_PARTITION);
        case LONG_PARTITION -> partition(phase, group(2), LONG_PARTITION);
      }
      meter.stop(phase, results);
    }
    requireEqualReplicas();
  }

  private void join() throws InterruptedException {
    double pairsPerSecond = PAIRS_PER_REAL_SECOND * settings.dilation();
    Duration scheduled = seconds(Math.pow(settings.nodes(), 2) / 2 / pairsPerSecond);
    Duration deadline = cluster.now().plus(scheduled).plus(scheduled).plus(JOIN_SLACK);
    while (running.size() < settings.nodes()) {
      Duration start = cluster.now();
      if (start.compareTo(deadline) > 0) {
        throw new IllegalStateException(
            "only %d of %d nodes joined in time, because the CPU is saturated; raise --dilation"
                .formatted(running.size(), settings.nodes()));
      }
      int count = Math.min(JOINS_AT_ONCE, settings.nodes() - running.size());
      for (int i = 0; i < count; i++) {
        cluster.start(running.size());
        running.add(running.size());
      }
      // A new node finds its last few members only when they probe it, so this waits for most.
      await(
          running.size() + " nodes have joined",
          node -> cluster.stats(node).peers() >= running.size() / 2);
      results.note(running.size() + " nodes have joined");
      cluster.runUntil(start.plus(seconds(count * running.size() / pairsPerSecond)));
    }
    // Half a pass of probes at both ends has connected most pairs.
    runFor(SETTLE.plus(seconds(settings.nodes() / 2.0 / PROBES_PER_SECOND)));
    await("all nodes know each other", this::knowsAllMembers);
    results.add(Phase.JOIN, "healthy members marked down", cluster.downs().drain().size());
  }

  private void idle() throws InterruptedException {
    Counters before = counters();
    runFor(settings.window());
    Counters after = counters();
    double nodeSeconds = running.size() * seconds(after.at.minus(before.at));
    results.add(
        Phase.IDLE,
        "membership messages per node and s",
        (after.sent.membershipMessages() - before.sent.membershipMessages()) / nodeSeconds);
    results.add(
        Phase.IDLE,
        "network bytes per node and s",
        (after.sent.networkBytes() - before.sent.networkBytes()) / nodeSeconds);
    results.add(
        Phase.IDLE,
        "sync sessions per node and min",
        60 * after.since(before, stats -> stats.sync().clientSessions()) / nodeSeconds);
    results.add(Phase.IDLE, "healthy members marked down", cluster.downs().drain().size());
  }

  private void writes(Phase phase, Runnable beforeEach) throws InterruptedException {
    Counters before = counters();
    double count = writeFor(settings.window(), beforeEach);
    await("all nodes have all writes", this::hasAllWrites);
    runFor(SETTLE);
    Counters after = counters();
    results.add(
        phase,
        "broadcast messages per write",
        after.since(before, stats -> stats.broadcast().messagesSent()) / count);
    results.add(
        phase,
        "broadcast bytes per write",
        (after.sent.broadcastBytes() - before.sent.broadcastBytes()) / count);
    results.add(
        phase,
        "network bytes per node and s",
        (after.sent.networkBytes() - before.sent.networkBytes())
            / (running.size() * seconds(after.at.minus(before.at))));
    results.add(
        phase,
        "copies pushed per write",
        after.since(before, stats -> stats.broadcast().rumorsSent()) / count);
    results.add(
        phase,
        "duplicates per write",
        after.since(before, stats -> stats.broadcast().duplicates()) / count);
    results.add(
        phase,
        "copies requested per write",
        after.since(before, stats -> stats.broadcast().requested()) / count);
    results.add(
        phase,
        "copies synced per write",
        after.since(before, stats -> stats.sync().changesetsReceived()) / count);
    results.add(phase, "healthy members marked down", cluster.downs().drain().size());
  }

  private void crashes() throws InterruptedException {
    Map<Integer, Duration> crashedAt = new HashMap<>();
    for (int i = 0; i < settings.crashes(); i++) {
      int node = running.removeLast();
      crashedAt.put(node, cluster.now());
      cluster.crash(node);
      runFor(CRASH_INTERVAL);
    }
    await("all nodes have detected the crashes", this::knowsAllMembers);
    var delays = new ArrayList<Double>();
    int falseDowns = 0;
    for (DownLog.Down down : cluster.downs().drain()) {
      if (!crashedAt.containsKey(down.observer())) {
        Duration crash = crashedAt.get(down.member());
        if (crash == null || down.at().compareTo(crash) < 0) {
          falseDowns++;
        } else {
          delays.add(seconds(down.at().minus(crash)));
        }
      }
    }
    var detection = Distribution.of(delays.stream().mapToDouble(delay -> delay).toArray());
    results.add(Phase.CRASHES, "detection by each node, p50, s", detection.median());
    results.add(Phase.CRASHES, "detection by each node, max, s", detection.max());
    results.add(Phase.CRASHES, "healthy members marked down", falseDowns);
  }

  /// Returns the `number`th group from the end of the running nodes. Each partition uses another,
  /// so that flap damping from the first does not slow the second.
  private Set<Integer> group(int number) {
    int end = running.size() - (number - 1) * settings.groupSize();
    return Set.copyOf(running.subList(end - settings.groupSize(), end));
  }

  /// Separates a group while both sides write, and measures the recovery.
  private void partition(Phase phase, Set<Integer> group, Duration duration)
      throws InterruptedException {
    cluster.partition(group);
    writeFor(duration, () -> {});
    cluster.heal();
    Duration healed = cluster.now();
    Duration data = null;
    Duration members = null;
    var downs = new ArrayList<DownLog.Down>();
    while (data == null || members == null || cluster.now().minus(members).compareTo(STABLE) < 0) {
      requireTimeLeft(healed, "the nodes have converged after the " + phase);
      runFor(POLL);
      if (data == null && holdsEverywhere(this::hasAllWrites)) {
        data = cluster.now();
        results.add(phase, "until all have all writes, s", seconds(data.minus(healed)));
      }
      if (downs.addAll(cluster.downs().drain())) {
        members = null;
      }
      if (members == null && holdsEverywhere(this::knowsAllMembers)) {
        members = cluster.now();
      }
    }
    results.add(phase, "until all know all, s", seconds(members.minus(healed)));
    results.add(
        phase,
        "majority members marked down by the majority",
        (double)
            downs.stream()
                .filter(down -> running.contains(down.observer()))
                .filter(down -> !group.contains(down.observer()) && !group.contains(down.member()))
                .count());
  }

  private void requireEqualReplicas() {
    Object expected = cluster.digest(running.getFirst());
    for (int node : running) {
      Object actual = cluster.digest(node);
      if (!actual.equals(expected)) {
        throw new IllegalStateException(
            "the replicas differ: node %d has %s, but node %d has %s"
                .formatted(node, actual, running.getFirst(), expected));
      }
    }
  }

  /// Writes at even intervals, and returns the number of writes. The writers are spread over all
  /// nodes by a low-discrepancy sequence, so both sides of a partition get their share.
  private int writeFor(Duration duration, Runnable beforeEach) throws InterruptedException {
    double goldenRatio = (Math.sqrt(5) - 1) / 2;
    Duration start = cluster.now();
    int count = (int) Math.ceil(settings.rate() * seconds(duration));
    for (int i = 0; i < count; i++) {
      cluster.runUntil(start.plus(seconds(i / settings.rate())));
      beforeEach.run();
      cluster.write(running.get((int) (writes++ * goldenRatio % 1 * running.size())));
    }
    cluster.runUntil(start.plus(duration));
    return count;
  }

  private boolean knowsAllMembers(int node) throws InterruptedException {
    return cluster.stats(node).peers() == running.size() - 1;
  }

  private boolean hasAllWrites(int node) {
    long versions = 0;
    for (ActorVersions actor : cluster.versionVector(node).values()) {
      versions += actor.isComplete() ? actor.head().value() : 0;
    }
    return versions == writes;
  }

  private void await(String goal, Condition condition) throws InterruptedException {
    Duration start = cluster.now();
    while (!holdsEverywhere(condition)) {
      requireTimeLeft(start, goal);
      runFor(POLL);
    }
  }

  private void requireTimeLeft(Duration start, String goal) {
    if (cluster.now().minus(start).compareTo(WAIT_MAX) > 0) {
      throw new IllegalStateException(
          "timed out after %d s waiting until %s; if the CPU is saturated, raise --dilation"
              .formatted(WAIT_MAX.toSeconds(), goal));
    }
  }

  private boolean holdsEverywhere(Condition condition) throws InterruptedException {
    int first = laggard;
    for (int i = 0; i < running.size(); i++) {
      laggard = (first + i) % running.size();
      if (!condition.holdsAt(running.get(laggard))) {
        return false;
      }
    }
    return true;
  }

  private void runFor(Duration duration) throws InterruptedException {
    cluster.runUntil(cluster.now().plus(duration));
  }

  private Counters counters() throws InterruptedException {
    Duration at = cluster.now();
    Cluster.Sent sent = cluster.sent();
    var stats = new ArrayList<ProtocolStats>();
    for (int node : running) {
      stats.add(cluster.stats(node));
    }
    return new Counters(at, sent, stats);
  }

  private static double seconds(Duration duration) {
    return duration.toNanos() / 1e9;
  }

  private static Duration seconds(double seconds) {
    return Duration.ofNanos(Math.round(seconds * 1e9));
  }

  private record Counters(Duration at, Cluster.Sent sent, List<ProtocolStats> nodes) {
    /// Returns the increase of a counter, summed over all nodes.
    long since(Counters before, ToLongFunction<ProtocolStats> counter) {
      return nodes.stream().mapToLong(counter).sum()
          - before.nodes.stream().mapToLong(counter).sum();
    }
  }
}
