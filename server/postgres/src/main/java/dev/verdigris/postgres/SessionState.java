package dev.verdigris.postgres;

import dev.verdigris.access.Role;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sql.postgres.PostgresCommand;
import java.util.List;

/// What the parts of a session ask it for.
interface SessionState {
  /// Whether nobody may write at this listener.
  boolean isReadOnly();

  boolean may(Role needed);

  /// Tells the client what it must know though all went well.
  void notice(String message);

  /// Tells the client what only some want to know: dumps ask for nothing but warnings.
  void remark(String message);

  /// Finds out what a statement takes and gives.
  ///
  /// @param given types of parameters that the client has named
  Prepared prepare(PostgresCommand command, List<PgType> given);
}
