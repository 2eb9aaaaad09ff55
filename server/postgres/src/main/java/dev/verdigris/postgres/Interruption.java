package dev.verdigris.postgres;

import dev.verdigris.store.Deadline;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Why the statement under way is to end. Asked by whichever thread runs it, told by any.
final class Interruption {
  /// Somebody else's wish that it ends.
  enum Wish {
    CANCELED(
        new PgError(SqlStates.CANCELED, "interrupted: canceling statement due to user request")),
    SHUTDOWN(
        PgError.fatal(SqlStates.SHUTDOWN, "terminating connection: the node is shutting down")),
    REVOKED(
        PgError.fatal(
            Authentication.NOT_ALLOWED,
            "terminating connection: what you have logged in with is no longer good"));

    private final PgError reason;

    Wish(PgError reason) {
      this.reason = reason;
    }

    /// What the client is told.
    PgError reason() {
      return reason;
    }
  }

  private final AtomicReference<@Nullable Wish> wish = new AtomicReference<>();
  private volatile long endsAt;
  private volatile boolean isTimed;

  /// The client has waited for its answers and sends something new: nobody can have meant that.
  void forget() {
    wish.compareAndSet(Wish.CANCELED, null);
  }

  /// A statement begins.
  ///
  /// @param longest zero for no limit
  void begin(Duration longest) {
    isTimed = !longest.isZero();
    if (isTimed) {
      endsAt = System.nanoTime() + longest.toNanos();
    }
  }

  /// Nothing outdoes the wish that the session ends.
  void wish(Wish other) {
    wish.updateAndGet(former -> former != null && former.reason().isFatal() ? former : other);
  }

  /// Why the whole session is to end; null if it is not.
  @Nullable PgError end() {
    Wish told = wish.get();
    return told == null || !told.reason().isFatal() ? null : told.reason();
  }

  boolean isDue() {
    return wish.get() != null || isTimed && System.nanoTime() - endsAt >= 0;
  }

  Deadline deadline() {
    return Deadline.NONE.orWhen(this::isDue);
  }

  /// What the client is told when SQLite was interrupted. Once: the next statement goes on.
  PgError error() {
    Wish told = wish.get();
    if (told != null) {
      forget();
      return told.reason();
    }
    return new PgError(
        SqlStates.CANCELED,
        isDue()
            ? "interrupted: canceling statement due to statement timeout"
            : "interrupted: the statement held an old snapshot for so long that the write-ahead"
                + " log has outgrown its limit");
  }
}
