package dev.verdigris.sim;

import dev.verdigris.sim.schedule.Schedule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Measures in virtual time how long the answers of any running host are wrong after a fault, with the
/// production settings.
///
/// Arguments: `protocols|stack HOSTS SEED[,SEED...] [FAULT...]`. It exits with 1 if a time is above its target.
final class FaultBenchmark {
  enum Fault {
    CUT_ONE,
    /// One host in a hundred is cut off, and at least three.
    CUT_RACK,
    CUT_TENTH,
    CUT_HALF,
    LOSE_TENTH,
    LOSE_THIRD,
    LOSE_NINE_TENTHS,
    /// Two of three zones lose their link.
    ZONE_LINK,
    /// A rack loses its link to one of three zones.
    RACK_LINK,
    ROLLING_RESTART,
    /// One agent gets no CPU time for 5 s.
    PAUSE
  }

  /// @param wrong the time until the last wrong answer of any host
  /// @param missingSeconds how long usable instances were left out, summed over them, per host
  /// @param peak the busiest second, and `last` the last one
  record Result(
      String phase,
      Duration target,
      Duration wrong,
      double missingSeconds,
      Rates peak,
      Rates last) {
    boolean meetsTarget() {
      return wrong.compareTo(target) <= 0;
    }
  }

  /// What the running hosts do in one second, on average.
  record Rates(long packets, long dials, long probes) {
    Rates max(Rates other) {
      return new Rates(
          Math.max(packets, other.packets),
          Math.max(dials, other.dials),
          Math.max(probes, other.probes));
    }

    @Override
    public String toString() {
      return packets + "/" + dials + "/" + probes;
    }
  }

  private static final Duration FAILURE_TARGET = Duration.ofSeconds(10);
  private static final Duration LINK_TARGET = Duration.ofSeconds(20);
  private static final Duration RECOVERY_TARGET = Duration.ofSeconds(5);
  private static final int FAULT_SECONDS = Integer.getInteger("verdigris.sim.fault-seconds", 25);
  private static final int RECOVERY_SECONDS = 10;
  private static final int SAMPLES_PER_SECOND = 5;
  private static final long NEVER = Long.MAX_VALUE;

  private final FaultFleet fleet;
  private final Schedule schedule;
  private final int size;
  private final Consumer<Result> out;
  private final boolean[] isOff;

  /// From when the answers of each host count.
  private final long[] judgedFromNanos;

  FaultBenchmark(FaultFleet fleet, Consumer<Result> out) {
    this.fleet = fleet;
    this.out = out;
    schedule = fleet.schedule();
    size = fleet.network().packets.length;
    isOff = new boolean[size];
    judgedFromNanos = new long[size];
  }

  public static void main(String[] args) {
    int size = Integer.parseInt(args[1]);
    List<Fault> faults =
        args.length == 3
            ? List.of(Fault.values())
            : Stream.of(args).skip(3).map(Fault::valueOf).toList();
    var results = new ArrayList<Result>();
    for (long seed : Stream.of(args[2].split(",", -1)).map(Long::valueOf).toList()) {
      for (Fault fault : faults) {
        try (FaultFleet fleet =
            switch (args[0]) {
              case "protocols" -> new ProtocolFleet(size, 0, seed);
              case "stack" -> new StackFleet(size, seed);
              default ->
                  throw new IllegalArgumentException("expected protocols or stack: " + args[0]);
            }) {
          new FaultBenchmark(
                  fleet,
                  result -> {
                    results.add(result);
                    print(size, seed, fault, result);
                  })
              .run(fault);
        }
      }
    }
    System.exit(results.stream().allMatch(Result::meetsTarget) ? 0 : 1);
  }

  private static void print(int size, long seed, Fault fault, Result result) {
    System.out.printf(
        Locale.ROOT,
        "hosts=%d seed=%d %s %s wrong_s=%.1f missing_s=%.2f packets/dials/probes peak=%s"
            + " last=%s%s%n",
        size,
        seed,
        fault,
        result.phase,
        result.wrong.toMillis() / 1e3,
        result.missingSeconds,
        result.peak,
        result.last,
        result.meetsTarget() ? "" : " MISSED");
  }

  void run(Fault fault) {
    fleet.advance(Duration.ofSeconds(8));
    int rack = Math.max(3, size / 100);
    switch (fault) {
      case CUT_ONE -> cut(size - 1, size - 1, FAILURE_TARGET);
      case CUT_RACK -> cut(size - rack, size - rack, FAILURE_TARGET);
      case CUT_TENTH -> cut(size - size / 10, size - size / 10, FAILURE_TARGET);
      case CUT_HALF -> cut(size / 2, size / 2, FAILURE_TARGET);
      case LOSE_TENTH -> lose(size / 10);
      case LOSE_THIRD -> lose(size / 3);
      case LOSE_NINE_TENTHS -> lose(size - size / 10);
      case ZONE_LINK -> cut(size / 3, size - size / 3, LINK_TARGET);
      case RACK_LINK -> cut(size / 3, size - rack, LINK_TARGET);
      case ROLLING_RESTART -> restartThreeTenths();
      case PAUSE -> {
        fleet.pause(size - 1, Duration.ofSeconds(5));
        measure("fault", Duration.ZERO, RECOVERY_SECONDS);
      }
    }
  }

  private void cut(int below, int from, Duration target) {
    fleet.cut(below, from);
    measure("fault", target, FAULT_SECONDS);
    fleet.cut(0, 0);
    measure("heal", RECOVERY_TARGET, RECOVERY_SECONDS);
  }

  private void lose(int count) {
    for (int host = size - count; host < size; host++) {
      fleet.powerOff(host);
      isOff[host] = true;
      judgedFromNanos[host] = NEVER;
    }
    measure("fault", FAILURE_TARGET, FAULT_SECONDS);
    start(size - 1, Duration.ZERO);
    measure("one-starts", RECOVERY_TARGET, RECOVERY_SECONDS);
    IntStream.range(size - count, size - 1).forEach(host -> start(host, Duration.ZERO));
    measure("all-start", RECOVERY_TARGET, RECOVERY_SECONDS);
  }

  /// Every 10 s, a tenth of the agents stops within 2 s, each for 3 to 5 s.
  private void restartThreeTenths() {
    int tenth = size / 10;
    for (int i = 0; i < 3 * tenth; i++) {
      int host = i;
      Duration stopAt =
          Duration.ofSeconds(10L * (i / tenth)).plusMillis(2_000L * (i % tenth) / tenth);
      schedule.after(
          stopAt,
          () -> {
            judgedFromNanos[host] = NEVER;
            fleet.stop(host);
          });
      schedule.after(stopAt.plusSeconds(3L + i % 3), () -> start(host, RECOVERY_TARGET));
    }
    measure("fault", Duration.ZERO, 35);
  }

  private void start(int host, Duration unjudged) {
    fleet.start(host);
    isOff[host] = false;
    judgedFromNanos[host] = schedule.elapsedNanos() + unjudged.toNanos();
  }

  private void measure(String phase, Duration target, int seconds) {
    Duration interval = Duration.ofSeconds(1).dividedBy(SAMPLES_PER_SECOND);
    Duration wrong = Duration.ZERO;
    double missing = 0;
    var peak = new Rates(0, 0, 0);
    Rates last = peak;
    for (int second = 0; second < seconds; second++) {
      Arrays.fill(fleet.network().packets, 0);
      Arrays.fill(fleet.network().dials, 0);
      long[] probes = new long[size];
      judged().forEach(host -> probes[host] = fleet.probesOf(host));
      for (int sample = 0; sample < SAMPLES_PER_SECOND; sample++) {
        fleet.advance(interval);
        int[] askers = judged().toArray();
        for (int asker : askers) {
          IntPredicate answers = fleet.answersOf(asker);
          for (int owner = 0; owner < size; owner++) {
            boolean isUsable = !isOff[owner] && !fleet.network().isCut(asker, owner);
            if (isUsable != answers.test(owner)) {
              wrong = interval.multipliedBy(second * (long) SAMPLES_PER_SECOND + sample + 2);
              missing += isUsable ? 1.0 / SAMPLES_PER_SECOND / askers.length : 0;
            }
          }
        }
      }
      last =
          new Rates(
              mean(host -> fleet.network().packets[host]),
              mean(host -> fleet.network().dials[host]),
              mean(host -> fleet.probesOf(host) - probes[host]));
      peak = peak.max(last);
    }
    out.accept(new Result(phase, target, wrong, missing, peak, last));
  }

  private long mean(IntToLongFunction ofHost) {
    return Math.round(judged().mapToLong(ofHost).average().orElseThrow());
  }

  private IntStream judged() {
    return IntStream.range(0, size)
        .filter(host -> judgedFromNanos[host] <= schedule.elapsedNanos());
  }
}
