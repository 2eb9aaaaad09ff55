package dev.verdigris.postgres.catalog;

import dev.verdigris.postgres.types.PgType;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The PostgreSQL type that is reported for a column.
///
/// @param modifier the length or precision in PostgreSQL's encoding, or -1 if none is declared
record ColumnType(int oid, int modifier) {
  private static final int NO_MODIFIER = -1;

  /// The offset that PostgreSQL adds to length and precision modifiers (`VARHDRSZ`).
  static final int HEADER = 4;

  private static final Pattern MODIFIERS =
      Pattern.compile("\\(\\s*(\\d{1,5})\\s*(?:,\\s*(\\d{1,5})\\s*)?\\)");

  /// @param declaration the declared type in SQLite; empty if there is none
  static ColumnType of(String declaration) {
    PgType type = PgType.ofDeclared(declaration);
    Matcher found = MODIFIERS.matcher(declaration);
    if (!found.find()) {
      return new ColumnType(type.oid(), NO_MODIFIER);
    }
    int first = Integer.parseInt(found.group(1));
    int second = found.group(2) == null ? 0 : Integer.parseInt(found.group(2));
    return new ColumnType(
        type.oid(),
        switch (type.name()) {
          case "bpchar", "varchar" -> first + HEADER;
          case "numeric" -> (first << 16 | second) + HEADER;
          case "time", "timetz", "timestamp", "timestamptz" -> first;
          default -> NO_MODIFIER;
        });
  }
}
