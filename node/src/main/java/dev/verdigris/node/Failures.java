package dev.verdigris.node;

import dev.verdigris.live.SubscriptionRejectedException;
import dev.verdigris.node.VerdigrisException.Code;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.runtime.WaitFailedException;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.TransactionRolledBackException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Translates the engine's exceptions to those of the embedding API.
final class Failures {
  private Failures() {}

  /// Returns a [VerdigrisException] for an exception of the engine. Any other exception, such as
  /// one from the application's callback, is returned unchanged.
  ///
  /// @param denial why the session denied a statement; null if it denied none
  static RuntimeException translate(RuntimeException failure, @Nullable String denial) {
    return switch (failure) {
      case SqliteException e ->
          new VerdigrisException(
              codeOf(e),
              e.isDenied() ? Objects.requireNonNullElse(denial, e.message()) : messageOf(e),
              e);
      case StoreException e -> new VerdigrisException(codeOf(e), e.getMessage(), e);
      case SubscriptionRejectedException e -> new VerdigrisException(codeOf(e), e.getMessage(), e);
      case TransactionRolledBackException e -> new VerdigrisException(Code.SQL, e.getMessage(), e);
      case WaitFailedException e ->
          new VerdigrisException(
              e.isTimeout() ? Code.TIMEOUT : Code.UNAVAILABLE, e.getMessage(), e);
      case NodeStoppingException e -> new VerdigrisException(Code.UNAVAILABLE, e.getMessage(), e);
      default -> failure;
    };
  }

  static VerdigrisException closed() {
    return new VerdigrisException(Code.UNAVAILABLE, "the node is closed", null);
  }

  /// Restores the thread's interrupt status, for a method that does not declare the exception.
  static VerdigrisException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new VerdigrisException(
        Code.UNAVAILABLE, "interrupted while waiting for the node", cause);
  }

  private static String messageOf(SqliteException failure) {
    return failure.isInterrupted() && !failure.exceedsValueBudget()
        ? "the statement was cancelled because it exceeded the node's timeout"
        : failure.message();
  }

  private static Code codeOf(SqliteException failure) {
    if (failure.isConstraint()) {
      return Code.CONSTRAINT;
    } else if (failure.isInterrupted() && !failure.exceedsValueBudget()) {
      return Code.TIMEOUT;
    } else if (failure.isBusy()) {
      return Code.BUSY;
    }
    return failure.isDiskError() || failure.isFatal() ? Code.STORAGE : Code.SQL;
  }

  private static Code codeOf(StoreException failure) {
    return switch (failure.reason()) {
      case BUSY -> Code.BUSY;
      case DEADLINE, SNAPSHOT_TOO_OLD -> Code.TIMEOUT;
      case CLOSED -> Code.UNAVAILABLE;
    };
  }

  private static Code codeOf(SubscriptionRejectedException failure) {
    return switch (failure.reason()) {
      case NOT_A_QUERY, NOT_REPLICATED, NOT_DETERMINISTIC, NOT_FOUND, TOO_LONG -> Code.SQL;
      case TOO_MANY, UNAVAILABLE -> Code.BUSY;
    };
  }
}
