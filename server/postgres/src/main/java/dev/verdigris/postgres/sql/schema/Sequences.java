package dev.verdigris.postgres.sql.schema;

import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Span;
import java.util.List;

/// Defines how a free-standing sequence is stored: as an empty table, like the [UserTypes].
///
/// Nodes share no counter. `nextval` returns a generated key times the increment, so the blocks
/// of values that clients such as Hibernate reserve on different nodes never overlap.
public final class Sequences {
  /// `sequence_value(name, value, is_next)` returns the value, and records it for the session's
  /// `currval` and, if it comes from `nextval`, for `lastval`. Further arguments are ignored.
  public static final String RECORD_FUNCTION = "sequence_value";

  /// PostgreSQL shortens the names that it derives to this length.
  static final int NAME_CHARS_MAX = 63;

  private static final String SUFFIX = "_seq";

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

  /// Returns the name that PostgreSQL gives to a column's sequence.
  public static String nameOf(String table, String column) {
    int qualifier = table.indexOf('.') + 1;
    int tableChars = table.length() - qualifier;
    int columnChars = column.length();
    while (tableChars + 1 + columnChars + SUFFIX.length() > NAME_CHARS_MAX) {
      if (tableChars > columnChars) {
        tableChars--;
      } else {
        columnChars--;
      }
    }
    return table.substring(0, qualifier + tableChars)
        + '_'
        + column.substring(0, columnChars)
        + SUFFIX;
  }

  public static String table(String sequence) {
    return TABLE + sequence;
  }

  /// @param isNarrow whether the sequence's values must fit in 32 bits
  public static String definition(String sequence, long increment, boolean isNarrow) {
    var primary = new Constraint.PrimaryKey(List.of(), false, false, null, Span.SYNTHETIC);
    String type = isNarrow ? "pg_int4" : "bigint";
    var id = new ColumnDefinition(Name.of("id"), type, List.of(), Span.SYNTHETIC);
    return "CREATE TABLE %s (%s, increment INTEGER DEFAULT %d)"
        .formatted(
            Name.inQuotes(table(sequence)).sql(),
            GeneratedDefault.key(id, List.of(primary)).sql(),
            increment);
  }
}
