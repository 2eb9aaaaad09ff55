package dev.verdigris.postgres.session;

import dev.verdigris.model.Position;
import dev.verdigris.node.runtime.Positions;
import dev.verdigris.node.runtime.WaitFailedException;
import dev.verdigris.postgres.backend.Interruption;
import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.store.ClientSql;
import dev.verdigris.store.Commit;
import dev.verdigris.store.Deadline;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Implements the parameters with which a session reads its writes on other nodes, or waits until other nodes have stored them.
final class SessionPositions {
  /// Read-only: the position token of the session's last write.
  static final String POSITION = "verdigris.position";

  /// Setting it waits until this node has applied the tokens.
  static final String AFTER = "verdigris.after";

  /// How many other nodes must store a transaction before its commit returns.
  static final String REPLICAS = "verdigris.replicas";

  private static final String ACTIVE_TRANSACTION = "25001";
  private static final String NOT_IN_PREREQUISITE_STATE = "55000";

  /// Unlike the other states of its class, this one does not mean that the transaction was rolled back.
  private static final String COMPLETION_UNKNOWN = "40003";

  private final Positions positions;
  private final ClientSql store;
  private final Interruption interruption;

  SessionPositions(Services services, Interruption interruption) {
    this.positions = services.positions();
    this.store = services.store();
    this.interruption = interruption;
  }

  /// @param isPinned whether the transaction has written or holds a snapshot, so that it cannot see later changes
  /// @throws PgException if a token is malformed or the wait fails
  void awaitApplied(String tokens, boolean isPinned, Duration statementTimeout) {
    if (isPinned) {
      throw new PgException(
          ACTIVE_TRANSACTION,
          AFTER + " must be set before the transaction writes or takes its snapshot");
    }
    try {
      positions.awaitApplied(Position.parseAll(tokens), deadline(statementTimeout));
    } catch (IllegalArgumentException malformed) {
      throw new PgException(SqlStates.BAD_PARAMETER, String.valueOf(malformed.getMessage()));
    } catch (WaitFailedException failure) {
      throw interruption.isInterrupted()
          ? interruption.error()
          : new PgException(NOT_IN_PREREQUISITE_STATE, failure.message());
    }
  }

  /// Records the position of a commit, and waits for the replicas that the session requires.
  ///
  /// @param commit null if the transaction changed no replicated row
  /// @throws PgException if they have not confirmed in time; the transaction remains committed
  void onCommitted(@Nullable Commit commit, Variables variables) {
    List<Position> written = commit == null ? List.of() : List.of(positions.of(commit));
    written.forEach(variables::setPosition);
    if (variables.replicas() != 0) {
      store.notifyCommits();
      try {
        positions.awaitReplicated(
            written,
            commit == null || commit.reliesOnStoredRows(),
            variables.replicas(),
            deadline(variables.statementTimeout()));
      } catch (WaitFailedException failure) {
        interruption.clearCancel();
        throw new PgException(COMPLETION_UNKNOWN, failure.message())
            .withHint("Do not repeat the transaction.");
      }
    }
  }

  private Deadline deadline(Duration statementTimeout) {
    return Deadline.after(statementTimeout.isZero() ? Positions.TIMEOUT_DEFAULT : statementTimeout)
        .orWhen(interruption::isInterrupted);
  }
}
