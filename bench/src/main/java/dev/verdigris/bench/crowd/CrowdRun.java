package dev.verdigris.bench.crowd;

import dev.verdigris.bench.harness.ResourceUsage;
import dev.verdigris.bench.receiver.Load;
import dev.verdigris.model.Timestamp;
import dev.verdigris.time.Moment;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.Consumer;

/// Takes one agent in one crowd through the phases. Not thread-safe.
final class CrowdRun {
  private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(500);
  private static final Duration CONVERGENCE_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration INTRODUCTION_INTERVAL = Duration.ofSeconds(5);

  /// The load runs this long before it is measured, or as long as it is measured if that is less. Its
  /// first writes make every member compute its branch of the broadcast tree.
  private static final Duration LOAD_WARM_UP = Duration.ofSeconds(10);

  private final CrowdSettings settings;
  private final CrowdSettings.Durations durations;
  private final int size;
  private final Installation installation;
  private final Crowd crowd;
  private final Consumer<PhaseResult> onResult;
  private final Consumer<String> onNote;

  @FunctionalInterface
  private interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  CrowdRun(
      CrowdSettings settings,
      int size,
      Installation installation,
      Crowd crowd,
      Consumer<PhaseResult> onResult,
      Consumer<String> onNote) {
    this.settings = settings;
    this.size = size;
    this.installation = installation;
    this.crowd = crowd;
    this.onResult = onResult;
    this.onNote = onNote;
    durations = settings.durations();
  }

  void run(Phase phase) throws IOException, InterruptedException {
    switch (phase) {
      case MEET -> meet();
      case IDLE -> new Measurement(phase).sampleFor(durations.idle()).finish();
      case LOAD -> load();
      case RESTART -> restart();
      case PARTITION -> partition();
    }
  }

  private void meet() throws IOException, InterruptedException {
    awaitCrowd();
    installation.agent.process().start();
    var measurement = new Measurement(Phase.MEET);
    if (!measurement.sampleUntil(this::knowsAllMembers, durations.search())) {
      onNote.accept(
          "the agent found %d members in %d s, and was then sent the whole list"
              .formatted(installation.log.members(), durations.search().toSeconds()));
      do {
        crowd.introduceAll();
      } while (!measurement.sampleUntil(this::knowsAllMembers, INTRODUCTION_INTERVAL)
          && measurement.elapsed().compareTo(durations.search().plus(CONVERGENCE_TIMEOUT)) < 0);
    }
    boolean hasConverged = measurement.sampleUntil(this::hasConverged, CONVERGENCE_TIMEOUT);
    measurement.finish();
    requireConverged(hasConverged, "its start");
    awaitCrowd();
    crowd.startRelays();
    Thread.sleep(durations.rest());
  }

  private void load() throws IOException, InterruptedException {
    Duration warmUp =
        durations.load().compareTo(LOAD_WARM_UP) < 0 ? durations.load() : LOAD_WARM_UP;
    crowd.startLoad(
        new Load(settings.writesPerSecond(), 0, settings.statusChangesPerSecond(), 0),
        warmUp.plus(durations.load()));
    Moment warmedUp = crowd.loop.now().plus(warmUp);
    Moment end = warmedUp.plus(durations.load());
    var _ = await(() -> crowd.loop.now().isAfter(warmedUp));
    var measurement = new Measurement(Phase.LOAD);
    if (!measurement.sampleUntil(
        () -> crowd.loop.now().isAfter(end), durations.load().plus(CONVERGENCE_TIMEOUT))) {
      throw new IOException("the crowd cannot carry the load; lower --writes and --status-changes");
    }
    measurement.finish();
    awaitArrival();
  }

  /// Fails unless the agent gets all that the members have written.
  void awaitArrival() throws IOException, InterruptedException {
    Crowd.Written written = crowd.written();
    Condition hasArrived =
        () ->
            installation.failingMembers().equals(written.failing())
                && installation.storedWrites() == written.writes();
    if (!await(hasArrived)) {
      throw new IOException(
          "the agent has %d of %d writes, and shows %d members as failing where %d are"
              .formatted(
                  installation.storedWrites(),
                  written.writes(),
                  installation.failingMembers().size(),
                  written.failing().size()));
    }
    onNote.accept(
        "the agent has all %d writes and the result of %d status changes; %d of these were broadcast to it"
            .formatted(written.writes(), written.statusChanges(), written.pushed()));
    if (crowd.pruner.slowdown() > 1) {
      onNote.accept(
          "under load, members advertised to random peers at 1/%d of the real rate"
              .formatted(crowd.pruner.slowdown()));
    }
  }

  private void restart() throws IOException, InterruptedException {
    awaitCrowd();
    installation.agent.process().stop();
    installation.log.forgetMembers();
    Timestamp now = Crowd.now();
    crowd.loop.execute(() -> crowd.verdicts.onAgentStarting(now));
    installation.agent.process().start();
    new Measurement(Phase.RESTART).sampleFor(durations.recovery()).finish();
    requireConverged(await(this::hasConverged), "its restart");
  }

  private void partition() throws IOException, InterruptedException {
    awaitCrowd();
    crowd.setPartitioned(true);
    Thread.sleep(durations.partition());
    var measurement = new Measurement(Phase.PARTITION);
    crowd.setPartitioned(false);
    measurement.sampleFor(durations.recovery()).finish();
    requireConverged(await(this::hasConverged), "the partition");
  }

  private boolean knowsAllMembers() throws IOException {
    return installation.log.members() == size;
  }

  private boolean hasConverged() throws IOException {
    return knowsAllMembers() && installation.passingInstances() == passingInstances();
  }

  private int passingInstances() {
    return size - crowd.written().failing().size();
  }

  private void requireConverged(boolean hasConverged, String after) throws IOException {
    if (!hasConverged) {
      throw new IOException(
          "after %s, the agent has %d of %d members and %d of %d passing instances"
              .formatted(
                  after,
                  installation.log.members(),
                  size,
                  installation.passingInstances(),
                  passingInstances()));
    }
  }

  /// Waits until the crowd keeps up with real time. If it never does, the next phase is invalid.
  private void awaitCrowd() throws IOException, InterruptedException {
    var _ = crowd.loop.takeLag();
    var _ = await(() -> crowd.loop.takeLag().isTolerableIn(SAMPLE_INTERVAL));
  }

  private static boolean await(Condition condition) throws IOException, InterruptedException {
    return await(condition, CONVERGENCE_TIMEOUT);
  }

  /// Polls a condition, and returns false if it does not hold within the timeout.
  private static boolean await(Condition condition, Duration timeout)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (System.nanoTime() - start < timeout.toNanos()) {
      Thread.sleep(SAMPLE_INTERVAL);
      if (condition.holds()) {
        return true;
      }
    }
    return false;
  }

  /// The samples and counters of one phase, from its construction. False verdicts since the last phase
  /// become a note. Those during a partition are not false.
  private final class Measurement {
    private final Phase phase;
    private final long startNanos = System.nanoTime();
    private final double cpuSecondsBefore = cpuSeconds();
    private final double ownCpuSecondsBefore = ownCpuSeconds();
    private final LongSummaryStatistics connections = new LongSummaryStatistics();
    private final LongSummaryStatistics residentBytes = new LongSummaryStatistics();

    Measurement(Phase phase) throws IOException {
      this.phase = phase;
      Verdicts byAgent = installation.log.takeVerdicts();
      Verdicts onAgent = crowd.loop.call(crowd.verdicts::take);
      Lag lag = crowd.loop.takeLag();
      if (phase != Phase.PARTITION
          && !(byAgent.equals(Verdicts.NONE) && onAgent.equals(Verdicts.NONE))) {
        onNote.accept(
            "before the phase %s, the false verdicts were %s on the agent and %s by it, and the lag was %s ms"
                .formatted(phase.label(), onAgent, byAgent, lag));
      }
    }

    Measurement sampleFor(Duration duration) throws IOException, InterruptedException {
      var _ = sampleUntil(() -> false, duration);
      return this;
    }

    boolean sampleUntil(Condition condition, Duration timeout)
        throws IOException, InterruptedException {
      return await(
          () -> {
            installation.agent.process().requireRunning();
            connections.accept(crowd.connections());
            residentBytes.accept(ResourceUsage.memoryBytes(List.of(installation.agent.process())));
            return condition.holds();
          },
          timeout);
    }

    Duration elapsed() {
      return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    void finish() throws IOException {
      onResult.accept(
          new PhaseResult(
              phase,
              elapsed(),
              cpuSeconds() - cpuSecondsBefore,
              connections,
              residentBytes,
              crowd.loop.call(crowd.verdicts::take),
              installation.log.takeVerdicts(),
              crowd.loop.takeLag(),
              ownCpuSeconds() - ownCpuSecondsBefore));
    }

    private static double ownCpuSeconds() {
      return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
    }

    private double cpuSeconds() {
      return installation.agent.cpuSeconds();
    }
  }
}
