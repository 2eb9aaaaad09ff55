package dev.verdigris.postgres.rows;

import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.wire.MessageWriter;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A result column as it is described to the client.
///
/// @param modifier the type's length or precision, encoded as in `pg_attribute.atttypmod`
public record Column(String name, PgType type, int modifier) {
  private static final int NO_TABLE = 0;
  private static final int NO_MODIFIER = -1;

  /// The offset that PostgreSQL adds to every type modifier (`VARHDRSZ`).
  private static final int LENGTH_HEADER = 4;

  private static final Pattern TYPE_MODIFIERS =
      Pattern.compile("[^(]*\\(\\s*(\\d{1,8})\\s*(?:,\\s*(\\d{1,4})\\s*)?\\).*");

  public Column(String name, PgType type) {
    this(name, type, NO_MODIFIER);
  }

  /// @param declaration the declared type of the table column, such as `VARCHAR(40)`; null if there
  ///     is none
  public static Column of(String name, PgType type, @Nullable String declaration) {
    boolean hasLength = type == PgType.VARCHAR || type == PgType.BPCHAR;
    if (declaration == null || !hasLength && type != PgType.NUMERIC) {
      return new Column(name, type);
    }
    Matcher modifiers = TYPE_MODIFIERS.matcher(declaration);
    if (!modifiers.matches()) {
      return new Column(name, type);
    }
    int first = Integer.parseInt(modifiers.group(1));
    String second = modifiers.group(2);
    int scale = second == null ? 0 : Integer.parseInt(second);
    return new Column(name, type, LENGTH_HEADER + (hasLength ? first : first << 16 | scale));
  }

  /// Sends a RowDescription message, or NoData if `columns` is empty.
  public static void describe(MessageWriter out, List<Column> columns, Formats formats)
      throws IOException {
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
