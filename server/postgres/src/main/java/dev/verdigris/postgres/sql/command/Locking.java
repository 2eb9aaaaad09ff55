package dev.verdigris.postgres.sql.command;

import java.util.List;
import java.util.function.Supplier;

/// The row locks that a statement acquires or must wait for.
public sealed interface Locking {
  /// `row_lock_key(key columns)` returns a string that identifies a row within its table.
  String KEY_FUNCTION = "row_lock_key";

  /// `row_lock_filter(slot, key)` returns whether a locking query may return the row: while its rows
  /// are being chosen, whether it need not be skipped, and afterwards, whether it was chosen.
  String FILTER_FUNCTION = "row_lock_filter";

  /// The key that stands for all rows of a table.
  String WHOLE_TABLE = "";

  Locking NONE = new None();

  /// The statement ignores locks.
  record None() implements Locking {}

  /// The statement has `FOR UPDATE` or `FOR SHARE` clauses.
  ///
  /// @param queries one for each locking `SELECT`, innermost first
  record Acquires(List<Query> queries) implements Locking {
    public Acquires {
      queries = List.copyOf(queries);
    }
  }

  /// The statement changes rows, so it waits for the locks that other sessions have on them.
  ///
  /// @param rows translates the query for the affected rows, which is needed only while the table
  ///     has locks
  record Awaits(String table, Supplier<Query> rows) implements Locking {}

  /// Finds the rows to lock. It has the parameters of its statement.
  ///
  /// @param sql a query whose last columns are one key for each target
  record Query(String sql, List<Target> targets) {
    public Query {
      targets = List.copyOf(targets);
    }
  }

  /// @param slot identifies the target within its statement
  /// @param table the name in lowercase
  record Target(int slot, String table, Strength strength, Policy policy) {}

  /// The lock modes, from the weakest to the strongest.
  enum Strength {
    KEY_SHARE,
    SHARE,
    NO_KEY_UPDATE,
    UPDATE;

    /// Sources: postgresql.org/docs/current/explicit-locking.html, "Conflicting Row-Level Locks".
    public boolean conflictsWith(Strength other) {
      return switch (this) {
        case KEY_SHARE -> other == UPDATE;
        case SHARE -> other == UPDATE || other == NO_KEY_UPDATE;
        case NO_KEY_UPDATE -> other != KEY_SHARE;
        case UPDATE -> true;
      };
    }
  }

  /// What happens to a row that another session has locked. Later constants take precedence.
  enum Policy {
    WAIT,
    SKIP_LOCKED,
    NOWAIT
  }
}
