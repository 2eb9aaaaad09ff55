package dev.verdigris.sql.postgres;

import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Name;

/// Defines how a free-standing sequence is stored: as an empty table, like the [UserTypes].
///
/// Nodes share no counter. `nextval` returns a generated key times the increment, so the blocks
/// of values that clients such as Hibernate reserve on different nodes never overlap.
public final class Sequences {
  private static final String TABLE = "vg_sequence_";

  private Sequences() {}

  public static boolean isSequenceTable(String table) {
    return table.startsWith(TABLE);
  }

  /// Returns the name of the sequence that a table stores: `s`, or `app.s` outside `public`.
  public static String name(String table) {
    return table.substring(TABLE.length());
  }

  /// Returns the increment of the sequence that a table stores.
  public static long increment(CreateTable table) {
    for (Constraint constraint : table.columns().getLast().constraints()) {
      if (constraint instanceof Constraint.Default increment
          && increment.value().sql().matches("\\d{1,4}")) {
        return Long.parseLong(increment.value().sql());
      }
    }
    return 1;
  }

  static String table(String sequence) {
    return TABLE + sequence;
  }

  static String definition(String sequence, int increment) {
    return "CREATE TABLE %s (id INTEGER PRIMARY KEY, increment INTEGER DEFAULT %d)"
        .formatted(Name.inQuotes(table(sequence)).sql(), increment);
  }
}
