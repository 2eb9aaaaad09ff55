package dev.verdigris.postgres;

import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.wire.Outgoing;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A column of a result, as the client is told of it.
///
/// @param modifier what stands in brackets behind the type, as `pg_attribute.atttypmod` has it
record Column(String name, PgType type, int modifier) {
  private static final int NO_TABLE = 0;
  private static final int NO_MODIFIER = -1;

  /// What PostgreSQL adds to every length.
  private static final int LENGTH_HEADER = 4;

  private static final Pattern BRACKETS =
      Pattern.compile("[^(]*\\(\\s*(\\d{1,8})\\s*(?:,\\s*(\\d{1,4})\\s*)?\\).*");

  Column(String name, PgType type) {
    this(name, type, NO_MODIFIER);
  }

  /// @param declaration the type as a table declares it, as `VARCHAR(40)`; null if none does
  static Column of(String name, PgType type, @Nullable String declaration) {
    boolean hasLength = type == PgType.VARCHAR || type == PgType.BPCHAR;
    if (declaration == null || !hasLength && type != PgType.NUMERIC) {
      return new Column(name, type);
    }
    Matcher brackets = BRACKETS.matcher(declaration);
    if (!brackets.matches()) {
      return new Column(name, type);
    }
    int first = Integer.parseInt(brackets.group(1));
    String second = brackets.group(2);
    int scale = second == null ? 0 : Integer.parseInt(second);
    return new Column(name, type, LENGTH_HEADER + (hasLength ? first : first << 16 | scale));
  }

  /// Tells the client of the columns of what follows; that there are none, if there are none.
  static void describe(Outgoing out, List<Column> columns, Formats formats) throws IOException {
    if (columns.isEmpty()) {
      out.begin('n').end();
      return;
    }
    out.begin('T').int16(columns.size());
    for (int i = 0; i < columns.size(); i++) {
      Column column = columns.get(i);
      out.string(column.name())
          .int32(NO_TABLE)
          .int16(NO_TABLE)
          .int32(column.type().oid())
          .int16(column.type().byteSize())
          .int32(column.modifier())
          .int16(formats.isBinary(i) ? 1 : 0);
    }
    out.end();
  }
}
