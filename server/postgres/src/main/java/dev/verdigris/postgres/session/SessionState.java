package dev.verdigris.postgres.session;

import dev.verdigris.access.Role;
import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.types.PgType;
import java.util.List;

/// The session operations that its components call back.
interface SessionState {
  /// Returns whether the listener rejects all writes.
  boolean isReadOnly();

  /// Returns how large a result the session may buffer now.
  long availableBytes();

  boolean hasRole(Role needed);

  /// Sends a message of severity `WARNING` about a statement that succeeded.
  void sendWarning(String message);

  /// Sends a message of severity `NOTICE`. Clients can suppress these; dumps request only warnings.
  void sendInfoNotice(String message);

  /// Prepares the statement of `PREPARE`, so that it follows later changes of the schema and settings.
  Prepared prepareNamed(PostgresCommand.Prepare prepare, List<PgType> clientTypes);

  /// Translates a portal's statement again if the schema or a setting has changed.
  void retranslate(Portal portal);

  /// Determines a statement's parameter and result types.
  ///
  /// @param clientTypes the parameter types that the client specified
  Prepared prepare(PostgresCommand command, List<PgType> clientTypes);
}
