package dev.verdigris.store;

import dev.verdigris.sqlite.Connection;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// When a caller stops waiting: at a `System.nanoTime` instant, on a condition, on either, or
/// never.
///
/// Thread-safe.
public final class Deadline {
  public static final Deadline NONE = new Deadline(false, 0, () -> false, null);

  private final boolean isTimed;
  private final long nanos;
  private final BooleanSupplier condition;
  private final @Nullable TrackedStatement statement;

  private Deadline(
      boolean isTimed,
      long nanos,
      BooleanSupplier condition,
      @Nullable TrackedStatement statement) {
    this.statement = statement;
    this.isTimed = isTimed;
    this.nanos = nanos;
    this.condition = condition;
  }

  /// @param duration at most a few centuries
  public static Deadline after(Duration duration) {
    return new Deadline(true, System.nanoTime() + duration.toNanos(), NONE.condition, null);
  }

  /// Returns a deadline that also passes once `other` is true, for example when the client
  /// disconnects.
  ///
  /// @param other polled often and from any thread; it must be fast and, once true, stay true
  public Deadline orWhen(BooleanSupplier other) {
    BooleanSupplier current = condition;
    return new Deadline(
        isTimed, nanos, () -> current.getAsBoolean() || other.getAsBoolean(), statement);
  }

  /// Returns a deadline that also passes once `tracked` is stopped. The store applies its limits to
  /// work with such a deadline.
  public Deadline tracking(TrackedStatement tracked) {
    return new Deadline(isTimed, nanos, condition, tracked);
  }

  /// Returns the statement of [#tracking], or null if there is none.
  public @Nullable TrackedStatement statement() {
    return statement;
  }

  /// [Attaches][TrackedStatement#attach] the tracked statement, if there is one.
  public void attach(Connection connection, StatementInfo.State state) {
    if (statement != null) {
      statement.attach(connection, state);
    }
  }

  /// Reverts [#attach].
  public void detach() {
    if (statement != null) {
      statement.detach();
    }
  }

  /// Returns the exception for work that was still queued when this deadline passed.
  ///
  /// @param resource what the work was waiting for
  public StoreException expiredWhileWaiting(String resource) {
    String reason = statement == null ? null : statement.stopReason();
    return new StoreException(
        StoreException.Reason.DEADLINE,
        (reason == null ? "the request timed out" : reason) + " while waiting for " + resource);
  }

  public boolean hasPassed() {
    return isTimed && System.nanoTime() - nanos >= 0
        || statement != null && statement.isStopped()
        || condition.getAsBoolean();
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
