package dev.verdigris.sim.seeds;

import dev.verdigris.sim.system.SystemSimulationTest;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/// Runs seeded tests, and reports each failure with the command that replays it.
///
/// The whole-system simulation gets half of the time, and the other test classes get equal shares of the rest.
/// The tests of a class take turns.
final class SeedSearch {
  /// A shorter run counts as this long, so that quick tests leave most of the time to simulations.
  private static final Duration CHARGE_MIN = Duration.ofSeconds(1);

  /// After this many failures, a test gets no more seeds.
  static final int FAILURES_PER_TEST_MAX = 3;

  private final Map<Class<?>, Share> shares = new LinkedHashMap<>();
  private final List<Failure> failures = new ArrayList<>();
  private final Duration runMax;
  private final PrintStream out;

  /// Whether a run has not ended. Its thread cannot be stopped, so no other run starts.
  private boolean isStuck;

  private record Failure(SeededTest test, long seed) {
    String replayCommand() {
      return "build/simulate --seed " + seed + " " + test.name();
    }
  }

  /// What one test class has received.
  private static final class Share {
    final ArrayDeque<SeededTest> turns = new ArrayDeque<>();
    long runs;
    long elapsedNanos;
    long chargedNanos;
  }

  /// @param runMax the time after which a run counts as failed
  SeedSearch(List<SeededTest> tests, Duration runMax, PrintStream out) {
    tests.forEach(test -> shares.computeIfAbsent(test.type(), _ -> new Share()).turns.add(test));
    this.runMax = runMax;
    this.out = out;
  }

  /// Runs every test once.
  void runEach(LongSupplier seeds) throws InterruptedException {
    for (Share share : shares.values()) {
      for (int left = share.turns.size(); left > 0 && !isStuck; left--) {
        runNext(share, seeds.getAsLong());
      }
    }
  }

  /// Runs tests until the time has passed, and completes the last run.
  void runFor(Duration duration, LongSupplier seeds) throws InterruptedException {
    long start = System.nanoTime();
    while (!isStuck && System.nanoTime() - start < duration.toNanos()) {
      Optional<Share> next =
          shares.values().stream()
              .filter(share -> !share.turns.isEmpty())
              .min(Comparator.comparingLong(share -> share.chargedNanos));
      if (next.isEmpty()) {
        return;
      }
      runNext(next.get(), seeds.getAsLong());
    }
  }

  private void runNext(Share share, long seed) throws InterruptedException {
    SeededTest test = share.turns.remove();
    long start = System.nanoTime();
    Optional<Throwable> cause = runWithinLimit(test, seed);
    long elapsedNanos = System.nanoTime() - start;
    share.runs++;
    share.elapsedNanos += elapsedNanos;
    int weight = test.type() == SystemSimulationTest.class ? Math.max(1, shares.size() - 1) : 1;
    share.chargedNanos += Math.max(elapsedNanos, CHARGE_MIN.toNanos()) / weight;
    cause.ifPresent(each -> report(new Failure(test, seed), each));
    if (failures.stream().filter(each -> each.test.equals(test)).count() < FAILURES_PER_TEST_MAX) {
      share.turns.add(test);
    }
  }

  private Optional<Throwable> runWithinLimit(SeededTest test, long seed)
      throws InterruptedException {
    var run = new FutureTask<>(() -> test.run(seed));
    Thread thread = Thread.ofPlatform().daemon().name(test.name()).start(run);
    try {
      return run.get(runMax.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException failed) {
      return Optional.of(failed); // JUnit does not catch an OutOfMemoryError.
    } catch (TimeoutException late) {
      isStuck = true;
      var failure = new AssertionError("the run did not end within " + runMax, late);
      failure.setStackTrace(thread.getStackTrace());
      return Optional.of(failure);
    }
  }

  private void report(Failure failure, Throwable cause) {
    failures.add(failure);
    out.println("FAILED " + failure.test.name() + " with seed " + failure.seed);
    cause.printStackTrace(out);
    out.println("replay: " + failure.replayCommand());
  }

  /// Prints the runs of each class, and the failures.
  void printSummary() {
    out.printf("%-36s%8s%9s%n", "test", "seeds", "seconds");
    shares.forEach((type, share) ->
        out.printf("%-36s%8d%9.1f%n", type.getSimpleName(), share.runs, share.elapsedNanos / 1e9));
    long runs = shares.values().stream().mapToLong(share -> share.runs).sum();
    out.println((runs - failures.size()) + " passed, " + failures.size() + " failed");
    failures.forEach(failure -> out.println("replay: " + failure.replayCommand()));
  }

  boolean hasFailed() {
    return !failures.isEmpty();
  }
}
