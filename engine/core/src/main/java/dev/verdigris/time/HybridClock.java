package dev.verdigris.time;

import dev.verdigris.model.Timestamp;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Hybrid logical clock: close to physical time, after everything it has seen, and never backwards
/// but for [#followBack].
///
/// May be shared by all threads; the only mutable object of ours that is.
public final class HybridClock {
  /// How far ahead of our physical clock a peer's time may be before we refuse to follow it.
  public static final Duration DRIFT_MAX = Duration.ofMillis(300);

  /// How far our own time may be ahead of our physical clock before we give it up: a day less
  /// than peers take the time of our birth for possible.
  static final Duration LEAD_MAX = Duration.ofDays(365);

  /// 2025. A physical clock that shows less has lost its time: there were no nodes before.
  private static final long EARLIEST_UNIX_NANOS = 1_735_689_600_000_000_000L;

  /// The low bits that count events within one physical tick.
  private static final long COUNTER_MASK = 0xf;

  private final WallClock wall;
  private final AtomicLong last = new AtomicLong();

  public HybridClock(WallClock wall) {
    this.wall = wall;
  }

  /// A timestamp after every one given out or observed before.
  public Timestamp now() {
    long physical = physical();
    return new Timestamp(
        last.updateAndGet(
            previous -> Long.compareUnsigned(physical, previous) > 0 ? physical : previous + 1));
  }

  /// Moves the clock past a timestamp of our own from before a restart, however far ahead of the
  /// physical clock it is: that one may have been set back since.
  public void resume(Timestamp ours) {
    advance(ours);
  }

  /// Moves the clock past `theirs`.
  ///
  /// @return false, with nothing changed, if `theirs` is more than [#DRIFT_MAX] ahead of our
  ///     physical clock: one wrong host must not drag the cluster's time along
  public boolean observe(Timestamp theirs) {
    if (isBehind(theirs, DRIFT_MAX)) {
      return false;
    }
    advance(theirs);
    return true;
  }

  /// Our time went back.
  public record SetBack(Timestamp from, Timestamp to) {}

  /// Gives our time up if it is so far ahead of the physical clock that no peer would follow it:
  /// the physical clock has been wrong, and was set right. To be called now and then; nothing
  /// else ever sets our time back.
  ///
  /// @return null if it is not so far ahead, or if it is the physical clock that must be wrong
  public @Nullable SetBack followBack() {
    long physical = physical();
    long before = last.getAndUpdate(ours -> isLead(ours, physical) ? physical : ours);
    return isLead(before, physical)
        ? new SetBack(new Timestamp(before), new Timestamp(physical))
        : null;
  }

  private boolean isLead(long ours, long physical) {
    return !isUnset()
        && new Timestamp(ours)
            .isAfter(new Timestamp(physical + (LEAD_MAX.toSeconds() << Integer.SIZE)));
  }

  /// Whether the physical clock shows a time that cannot be, as after a dead battery.
  public boolean isUnset() {
    return wall.unixNanos() < EARLIEST_UNIX_NANOS;
  }

  private void advance(Timestamp past) {
    last.updateAndGet(
        previous -> Long.compareUnsigned(past.ntp64(), previous) > 0 ? past.ntp64() : previous);
  }

  /// Whether `theirs` is more than `allowed` ahead of our physical clock.
  public boolean isBehind(Timestamp theirs, Duration allowed) {
    return theirs.isAfter(Timestamp.ofUnixNanos(wall.unixNanos() + allowed.toNanos()));
  }

  /// How far `theirs` is behind our physical clock; negative if it is ahead.
  public Duration sinceByWall(Timestamp theirs) {
    return Duration.ofMillis(wallTime().unixMillis() - theirs.unixMillis());
  }

  /// What our physical clock shows.
  public Timestamp wallTime() {
    return Timestamp.ofUnixNanos(wall.unixNanos());
  }

  private long physical() {
    return Timestamp.ofUnixNanos(wall.unixNanos()).ntp64() & ~COUNTER_MASK;
  }
}
