package dev.verdigris.time;

import dev.verdigris.model.Timestamp;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A hybrid logical clock. It stays close to physical time, is later than every timestamp that it
/// has observed, and never goes backwards except in [#resetIfFarAhead].
///
/// This class and its [PauseDetector] are the only mutable ones in the module that are thread-safe.
public final class HybridClock {
  /// The furthest that a peer's time may be ahead of the physical clock and still advance this
  /// clock.
  public static final Duration DRIFT_MAX = Duration.ofMillis(300);

  /// The furthest that hybrid time may be ahead of the physical clock before it is reset. This is
  /// one day less than the limit up to which peers accept a generation timestamp.
  static final Duration LEAD_MAX = Duration.ofDays(365);

  /// The start of 2025. This software did not exist earlier, so an earlier time means that the
  /// clock is not set.
  private static final long EARLIEST_UNIX_NANOS = 1_735_689_600_000_000_000L;

  /// The low bits that count events within one physical tick.
  private static final long COUNTER_MASK = 0xf;

  private final WallClock wall;
  private final PauseDetector pauses;
  private final AtomicLong last = new AtomicLong();

  public HybridClock(WallClock wall) {
    this.wall = wall;
    pauses = new PauseDetector(wall);
  }

  /// Returns the detector of jumps in the physical clock.
  public PauseDetector pauses() {
    return pauses;
  }

  /// Returns a timestamp later than every one returned or observed before.
  public Timestamp now() {
    long physical = physical();
    return new Timestamp(
        last.updateAndGet(
            previous -> Long.compareUnsigned(physical, previous) > 0 ? physical : previous + 1));
  }

  /// Advances the clock past a local timestamp from before a restart. No drift limit applies,
  /// because the physical clock may have been set back since.
  public void resume(Timestamp persisted) {
    advance(persisted);
  }

  /// Advances the clock past `remote`.
  ///
  /// @return false, leaving the clock unchanged, if `remote` is more than [#DRIFT_MAX] ahead of the
  ///     physical clock. One host with a wrong clock must not advance the whole cluster's time
  public boolean observe(Timestamp remote) {
    if (isBehind(remote, DRIFT_MAX)) {
      return false;
    }
    advance(remote);
    return true;
  }

  /// Describes a reset of the hybrid time to an earlier value.
  public record SetBack(Timestamp from, Timestamp to) {}

  /// Resets the hybrid time if it is so far ahead of the physical clock that no peer would accept
  /// it, which happens after a wrong physical clock is corrected. Call this periodically; nothing
  /// else moves the clock backwards.
  ///
  /// @return null if the hybrid time is within the limit or the physical clock is not set
  public @Nullable SetBack resetIfFarAhead() {
    long physical = physical();
    long before = last.getAndUpdate(hybrid -> isFarAhead(hybrid, physical) ? physical : hybrid);
    return isFarAhead(before, physical)
        ? new SetBack(new Timestamp(before), new Timestamp(physical))
        : null;
  }

  private boolean isFarAhead(long hybrid, long physical) {
    return !isUnset()
        && new Timestamp(hybrid)
            .isAfter(new Timestamp(physical + (LEAD_MAX.toSeconds() << Integer.SIZE)));
  }

  /// Returns whether the physical clock shows an impossibly early time, as after a battery failure.
  public boolean isUnset() {
    return wall.unixNanos() < EARLIEST_UNIX_NANOS;
  }

  private void advance(Timestamp past) {
    last.updateAndGet(
        previous -> Long.compareUnsigned(past.ntp64(), previous) > 0 ? past.ntp64() : previous);
  }

  /// Returns whether `remote` is more than `allowed` ahead of the physical clock.
  public boolean isBehind(Timestamp remote, Duration allowed) {
    return remote.isAfter(Timestamp.ofUnixNanos(wall.unixNanos() + allowed.toNanos()));
  }

  /// Returns how far `remote` is behind the physical clock; negative if it is ahead.
  public Duration wallTimeSince(Timestamp remote) {
    return Duration.ofMillis(wallTime().unixMillis() - remote.unixMillis());
  }

  /// Returns the time of the physical clock.
  public Timestamp wallTime() {
    return Timestamp.ofUnixNanos(wall.unixNanos());
  }

  private long physical() {
    return Timestamp.ofUnixNanos(wall.unixNanos()).ntp64() & ~COUNTER_MASK;
  }
}
