package dev.verdigris.postgres;

import dev.verdigris.access.Role;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sql.postgres.PostgresCommand;
import java.util.List;

/// The session operations that its components call back.
interface SessionState {
  /// Returns whether the listener rejects all writes.
  boolean isReadOnly();

  boolean hasRole(Role needed);

  /// Sends a message of severity `WARNING` about a statement that succeeded.
  void sendWarning(String message);

  /// Sends a message of severity `NOTICE`. Clients can suppress these; dumps request only warnings.
  void sendInfoNotice(String message);

  /// Determines a statement's parameter and result types.
  ///
  /// @param clientTypes the parameter types that the client specified
  Prepared prepare(PostgresCommand command, List<PgType> clientTypes);
}
