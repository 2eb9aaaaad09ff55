package dev.verdigris.postgres.backend;

import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.TrackedStatement;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Records why the running statement must stop. Any thread may request an interruption; the thread
/// that runs the statement polls for it.
public final class Interruption {
  /// A request from another thread to stop the statement or the session.
  public enum Request {
    CANCELED(
        new PgException(
            SqlStates.CANCELED, "interrupted: canceling statement due to user request")),
    DISCONNECTED(PgException.fatal("08006", "terminating connection: the client has disconnected")),
    SHUTDOWN(
        PgException.fatal(SqlStates.SHUTDOWN, "terminating connection: the node is shutting down")),
    REVOKED(
        PgException.fatal(
            SqlStates.INVALID_AUTHORIZATION,
            "terminating connection: the credential used to authenticate is no longer valid"));

    private final PgException reason;

    Request(PgException reason) {
      this.reason = reason;
    }

    /// Returns the error to send to the client.
    PgException reason() {
      return reason;
    }
  }

  private final AtomicReference<@Nullable Request> pending = new AtomicReference<>();
  private volatile long deadlineNanos;
  private volatile boolean hasTimeout;
  private volatile @Nullable TrackedStatement tracked;
  private volatile Runnable clientCheck = () -> {};

  /// The reason for which the node stopped the last statement of the current message.
  private volatile @Nullable String stopReason;

  /// Discards a pending cancel request. Called when an idle client sends a new message, because the
  /// request cannot have been aimed at that message.
  public void clearCancel() {
    pending.compareAndSet(Request.CANCELED, null);
  }

  /// Starts the statement timeout.
  ///
  /// @param timeout zero for no limit
  public void begin(Duration timeout) {
    stopReason = null;
    hasTimeout = !timeout.isZero();
    if (hasTimeout) {
      deadlineNanos = System.nanoTime() + timeout.toNanos();
    }
  }

  /// Applies the node's limits to the running statement until [#endTracking].
  ///
  /// @param checkClient polled meanwhile, on any thread
  public void beginTracking(TrackedStatement statement, Runnable checkClient) {
    tracked = statement;
    clientCheck = checkClient;
  }

  public void endTracking() {
    TrackedStatement ended = tracked;
    stopReason = ended == null ? null : ended.stopReason();
    tracked = null;
    clientCheck = () -> {};
  }

  /// Returns the statement of [#beginTracking], or null if none is running.
  public @Nullable TrackedStatement tracked() {
    return tracked;
  }

  /// Requests an interruption. A pending request to terminate the session takes precedence.
  public void request(Request next) {
    pending.updateAndGet(
        previous -> previous != null && previous.reason().isFatal() ? previous : next);
  }

  /// Returns the error that must terminate the session, or null if no termination was requested.
  @Nullable PgException terminationError() {
    Request current = pending.get();
    return current == null || !current.reason().isFatal() ? null : current.reason();
  }

  public boolean isInterrupted() {
    TrackedStatement statement = tracked;
    if (statement != null) {
      clientCheck.run();
    }
    return statement != null && statement.isStopped()
        || pending.get() != null
        || hasTimeout && System.nanoTime() - deadlineNanos >= 0;
  }

  public Deadline deadline() {
    Deadline deadline = Deadline.NONE.orWhen(this::isInterrupted);
    TrackedStatement statement = tracked;
    return statement == null ? deadline : deadline.tracking(statement);
  }

  /// Returns the error to report after SQLite was interrupted. This consumes a cancel request, so
  /// the next statement runs normally.
  public PgException error() {
    Request current = pending.get();
    if (current != null) {
      clearCancel();
      return current.reason();
    }
    TrackedStatement statement = tracked;
    String reason = statement == null ? stopReason : statement.stopReason();
    if (reason != null) {
      return new PgException(SqlStates.CANCELED, "interrupted: " + reason);
    }
    return new PgException(
        SqlStates.CANCELED,
        isInterrupted()
            ? "interrupted: canceling statement due to statement timeout"
            : "interrupted: the statement held an old snapshot while the write-ahead log exceeded"
                + " its size limit");
  }
}
