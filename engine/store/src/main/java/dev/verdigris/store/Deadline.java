package dev.verdigris.store;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/// When a caller stops waiting: at a `System.nanoTime` instant, on a condition, on either, or
/// never.
///
/// Thread-safe.
public final class Deadline {
  public static final Deadline NONE = new Deadline(false, 0, () -> false);

  private final boolean isTimed;
  private final long nanos;
  private final BooleanSupplier condition;

  private Deadline(boolean isTimed, long nanos, BooleanSupplier condition) {
    this.isTimed = isTimed;
    this.nanos = nanos;
    this.condition = condition;
  }

  /// @param duration at most a few centuries
  public static Deadline after(Duration duration) {
    return new Deadline(true, System.nanoTime() + duration.toNanos(), NONE.condition);
  }

  /// Returns a deadline that also passes once `other` is true, for example when the client
  /// disconnects.
  ///
  /// @param other polled often and from any thread; it must be fast and, once true, stay true
  public Deadline orWhen(BooleanSupplier other) {
    BooleanSupplier current = condition;
    return new Deadline(isTimed, nanos, () -> current.getAsBoolean() || other.getAsBoolean());
  }

  public boolean hasPassed() {
    return isTimed && System.nanoTime() - nanos >= 0 || condition.getAsBoolean();
  }

  /// Returns false if this deadline never passes.
  public boolean canPass() {
    return this != NONE;
  }

  /// Returns the remaining time, at most `limitNanos`. The condition is ignored.
  public long remainingNanos(long limitNanos) {
    return isTimed ? Math.min(limitNanos, nanos - System.nanoTime()) : limitNanos;
  }
}
