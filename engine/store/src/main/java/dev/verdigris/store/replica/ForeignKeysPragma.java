package dev.verdigris.store.replica;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Implements `PRAGMA foreign_keys` for one client transaction, with which dumps and migrations
/// begin and end. All clients share the connection, so the setting ends with the transaction. A use
/// that would need it to last longer is rejected.
final class ForeignKeysPragma {
  private static final Pattern STATEMENT =
      Pattern.compile(
          "\\s*PRAGMA\\s+foreign_keys\\s*=\\s*(?:(?<off>OFF|0|FALSE|NO)|ON|1|TRUE|YES)\\s*;?\\s*",
          Pattern.CASE_INSENSITIVE);

  private enum State {
    /// Any statement may follow.
    SETTLED,
    /// `OFF` was the last statement.
    TURNED_OFF,
    /// `ON` has followed `OFF`. Peers must still treat the whole version as written without foreign
    /// keys, so they stay off, and no statement may follow.
    TURNED_ON_AGAIN
  }

  private final EngineSql sql;
  private final ClientSqlAuthorizer authorizer;
  private State state = State.SETTLED;

  ForeignKeysPragma(EngineSql sql, ClientSqlAuthorizer authorizer) {
    this.sql = sql;
    this.authorizer = authorizer;
  }

  /// Runs a statement if it is this pragma, and returns whether it is.
  boolean tryRun(String statement) {
    Matcher pragma = STATEMENT.matcher(statement);
    if (!pragma.matches()) {
      return false;
    }
    if (pragma.group("off") != null) {
      sql.enforceForeignKeys(false);
      state = State.TURNED_OFF;
    } else if (!sql.enforcesForeignKeys()) {
      state = State.TURNED_ON_AGAIN;
    }
    return true;
  }

  /// Must be called for every other statement.
  void beforeOtherStatement() {
    if (state == State.TURNED_ON_AGAIN) {
      throw authorizer.deny(
          "foreign keys stay off until the transaction ends; send the statements that follow PRAGMA"
              + " foreign_keys = ON in another transaction");
    }
    state = State.SETTLED;
  }

  /// Must be called after the last statement.
  void beforeCommit() {
    if (state == State.TURNED_OFF) {
      throw authorizer.deny(
          "PRAGMA foreign_keys = OFF would have no effect, because it ends with its transaction;"
              + " send it in one transaction with the statements that need it, in front of them");
    }
  }
}
