package dev.verdigris.healthprotocol;

import dev.verdigris.healthprotocol.ProbePlan.Outcome;
import dev.verdigris.time.Moment;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The schedule and the last outcome of one check that this node runs for a silent owner.
final class CheckRun {
  /// A check that has not passed is repeated after this time, and then after twice as long each time,
  /// up to its interval. A lost packet thus does not cost a whole interval.
  private static final Duration FIRST_RETRY = Duration.ofSeconds(1);

  /// The interval of complete connections, which a server may count as errors of this host.
  private static final Duration THOROUGH_INTERVAL = Duration.ofMinutes(1);

  /// A check that has passed fails after this many missed runs, because packet loss causes some.
  /// They follow each other at once.
  private static final int MISSES_MAX = 4;

  private final ProbePlan.Check check;
  private Moment dueAt;
  private Duration retry = FIRST_RETRY;
  private int misses;
  private boolean hasPassed;
  private Moment thoroughDueAt;

  /// The run in progress.
  private HealthEffect.@Nullable RunCheck running;

  /// Null until the first run has ended.
  private @Nullable Outcome outcome;

  CheckRun(ProbePlan.Check check, Moment now) {
    this.check = check;
    dueAt = now;
    thoroughDueAt = now;
  }

  @Nullable Outcome outcome() {
    return outcome;
  }

  /// Returns whether the next run must prove that the application accepts the connection, which the
  /// kernel of a hung host does not.
  boolean needsThoroughRun(boolean mayOwnerHang, Moment now) {
    return mayOwnerHang && check.isPortTest() && !thoroughDueAt.isAfter(now);
  }

  boolean isDue(boolean mayOwnerHang, Moment now) {
    return running == null
        && (!dueAt.isAfter(now)
            || (outcome == Outcome.PASSED && needsThoroughRun(mayOwnerHang, now)));
  }

  void requireThoroughRun(Moment now) {
    thoroughDueAt = now;
  }

  /// Voids the last outcome and the run in progress, and makes the check due.
  void discard(Moment now) {
    outcome = null;
    running = null;
    thoroughDueAt = now;
    dueAt = now;
  }

  /// Restarts the count of missed runs, because a lost port test has shown that the path drops packets.
  void excuseMisses() {
    misses = 0;
  }

  void start(HealthEffect.RunCheck run) {
    running = run;
  }

  /// Ignores the result of a run that this object did not start.
  ///
  /// @param isSupervised whether the owner runs the check too, so that a failure can wait for a repeat
  void finish(HealthEffect.RunCheck run, Outcome result, boolean isSupervised, Moment now) {
    if (running != run) {
      return;
    }
    running = null;
    boolean isMiss = result == Outcome.INCONCLUSIVE || (result == Outcome.FAILED && isSupervised);
    misses = isMiss ? misses + 1 : 0;
    if (isMiss && hasPassed && outcome != Outcome.FAILED && misses < MISSES_MAX) {
      dueAt = now;
      return;
    }
    // An endpoint that has answered this peer is not for the owner alone.
    outcome = result == Outcome.INCONCLUSIVE && hasPassed ? Outcome.FAILED : result;
    if (result == Outcome.PASSED) {
      hasPassed = true;
      thoroughDueAt = run.isThorough() ? now.plus(THOROUGH_INTERVAL) : thoroughDueAt;
      retry = FIRST_RETRY;
      dueAt = now.plus(check.interval());
    } else {
      Duration limit = run.isThorough() ? THOROUGH_INTERVAL : check.interval();
      retry = retry.compareTo(limit) < 0 ? retry : limit;
      dueAt = now.plus(retry);
      retry = retry.multipliedBy(2);
    }
  }
}
