package dev.verdigris.crr.tables;

import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A `UNIQUE` constraint or index other than the primary key.
///
/// SQLite enforces it for local writes, but merged rows can still violate it. Among rows with the
/// same values, one wins and the others show a placeholder value in one column. That column belongs
/// to no other unique key, so whether a row shows a placeholder depends on this key alone.
///
/// @param columns the columns, in index order
/// @param collations the collation of each column, or [#LOWER] or [#UPPER]
/// @param placeholderColumn the column that shows the placeholder
/// @param mayBeNull whether that column is nullable. SQLite never treats NULL as a duplicate
/// @param affinity the affinity of that column
/// @param type the declared type of that column
/// @param resolution how the schema resolves duplicates
/// @param condition selects the rows of a partial index, and reads no placeholder column; null if
///     the key applies to all rows
/// @param mayBeRejected whether the table has expressions that could fail on a placeholder
public record UniqueKey(
    List<String> columns,
    List<String> collations,
    String placeholderColumn,
    boolean mayBeNull,
    Affinity affinity,
    String type,
    Resolution resolution,
    @Nullable String condition,
    boolean mayBeRejected) {
  /// Determines which of several rows with the same values wins, and what happens to the others.
  public enum Resolution {
    /// The first row wins, and the others are listed as conflicts until a client resolves them.
    /// This is the default.
    LIST,
    /// The first row wins and other newly inserted rows are deleted, matching `ON CONFLICT IGNORE`.
    FIRST,
    /// The latest row wins and the others are deleted, matching `ON CONFLICT REPLACE`.
    LATEST
  }

  /// Stands for the collation of a column that is indexed as `lower(column)`.
  static final String LOWER = "lower()";

  static final String UPPER = "upper()";

  /// The maximum number of key characters quoted in a placeholder.
  private static final int KEY_LABEL_LENGTH_MAX = 60;

  // FNV-1a hash parameters.
  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  public UniqueKey {
    columns = List.copyOf(columns);
    collations = List.copyOf(collations);
  }

  /// Returns SQL that compares as the index does.
  ///
  /// @param position the index of one of the [#columns]
  /// @param operand SQL for that column or for one of its values
  public String compared(int position, String operand) {
    return switch (collations.get(position)) {
      case LOWER -> "lower(" + operand + ')';
      case UPPER -> "upper(" + operand + ')';
      case String collation -> operand + " COLLATE " + collation;
    };
  }

  /// Returns the same value for all values that the index treats as equal.
  ///
  /// @param position the index of one of the [#columns]
  /// @param stored a value as that column stores it
  public SqlValue normalized(int position, SqlValue stored) {
    String collation = collations.get(position);
    boolean isFolded = collation.equals(LOWER) || collation.equals(UPPER);
    KeyNormalization text =
        isFolded ? KeyNormalization.NOCASE : KeyNormalization.forCollation(collation);
    return switch (stored) {
      case SqlValue.Text(var utf8) -> new SqlValue.Text(text.normalize(utf8));
      case SqlValue.Blob(var bytes) -> isFolded ? new SqlValue.Text(text.normalize(bytes)) : stored;
      case SqlValue.Real(var real) ->
          Affinity.NUMERIC.alters(stored) ? SqlValue.of((long) real) : stored;
      case SqlValue.Int _, SqlValue.Null _ -> stored;
    };
  }

  /// Returns the value that a losing row shows: NULL if allowed, and otherwise a distinct value that
  /// is valid for the column's type. Text lets users recognize the original.
  ///
  /// @param row the row's key
  /// @param written the original value
  /// @param attempt 0, or a higher number if the previous placeholder is already in use
  public SqlValue placeholder(PackedKey row, SqlValue written, int attempt) {
    boolean isFinal = attempt < PlaceholderRowWriter.ATTEMPTS_MAX;
    return nthPlaceholder(row, written, isFinal && hasOnePlaceholder() ? 0 : attempt);
  }

  /// Returns whether a row whose first placeholder is taken has no other. Otherwise the order in
  /// which placeholders are taken would decide which of them an expression gets to reject.
  public boolean hasOnePlaceholder() {
    return mayBeRejected && placeholdersMayCollide();
  }

  private SqlValue nthPlaceholder(PackedKey row, SqlValue written, int attempt) {
    if (mayBeNull) {
      return SqlValue.NULL;
    }
    int bits = ColumnFormat.narrowIntegerBits(type);
    if (bits > 0) {
      // A temporary placeholder is below the type's range, which may be full.
      long hash = hash(row, written, attempt);
      return SqlValue.of(
          attempt < PlaceholderRowWriter.ATTEMPTS_MAX
              ? -1 - (hash & (1L << bits - 1) - 1)
              : -1 - (1L << bits - 1) - (hash & Integer.MAX_VALUE));
    }
    ColumnFormat format = ColumnFormat.of(type);
    if (ColumnFormat.isArray(type)) {
      return arrayOf(format.placeholder(SqlValue.NULL, hash(row, written, attempt)));
    }
    boolean isDocument =
        format == ColumnFormat.JSON
            && written instanceof SqlValue.Text(var json)
            && looksLikeJson(json);
    if (format != ColumnFormat.ANY && !isDocument) {
      return format.placeholder(written, hash(row, written, attempt));
    }
    if (written instanceof SqlValue.Blob(var bytes)) {
      byte[] extended = Arrays.copyOf(bytes, bytes.length + row.bytes().length + attempt);
      System.arraycopy(row.bytes(), 0, extended, bytes.length, row.bytes().length);
      return new SqlValue.Blob(extended);
    }
    boolean isText = written instanceof SqlValue.Text && !affinity.alters(written);
    if (!isText && affinity != Affinity.TEXT) {
      return ColumnFormat.negativeNumber(hash(row, written, attempt));
    }
    byte[] text =
        written instanceof SqlValue.Text(var utf8)
            ? utf8
            : written.toString().getBytes(StandardCharsets.UTF_8);
    String label =
        looksLikeJson(text)
            ? whitespace(hash(row, written, attempt))
            : " (conflict " + keyLabel(row, written) + (attempt == 0 ? "" : ", " + attempt) + ')';
    byte[] suffix = label.getBytes(StandardCharsets.UTF_8);
    byte[] extended = Arrays.copyOf(text, text.length + suffix.length);
    System.arraycopy(suffix, 0, extended, text.length, suffix.length);
    return new SqlValue.Text(extended);
  }

  /// Returns whether the type has so few placeholders that two rows may need the same one.
  public boolean placeholdersMayCollide() {
    return !mayBeNull
        && (ColumnFormat.of(type) == ColumnFormat.DATE || ColumnFormat.narrowIntegerBits(type) > 0);
  }

  private static boolean looksLikeJson(byte[] text) {
    return text.length > 0 && (text[0] == '{' || text[0] == '[');
  }

  /// Encodes a number as whitespace, which keeps a JSON document valid for the expressions that read
  /// it.
  private static String whitespace(long number) {
    return Long.toBinaryString(number).replace('0', ' ').replace('1', '\t') + '\n';
  }

  private static SqlValue arrayOf(SqlValue element) {
    return SqlValue.of(
        element instanceof SqlValue.Text(var utf8)
            ? "[\"" + new String(utf8, StandardCharsets.UTF_8).replace("\"", "\\\"") + "\"]"
            : "[" + element + "]");
  }

  /// Returns the key in readable form, or a hash if it is long or a collation could equate it with
  /// another key.
  private static String keyLabel(PackedKey row, SqlValue written) {
    String key =
        Keys.values(row).stream()
            .map(value ->
                value instanceof SqlValue.Text(var utf8)
                    ? new String(utf8, StandardCharsets.UTF_8)
                    : value.toString())
            .collect(Collectors.joining(", "));
    return key.length() <= KEY_LABEL_LENGTH_MAX && key.equals(Names.lowerAscii(key))
        ? key
        : Long.toHexString(hash(row, written, 0));
  }

  private static long hash(PackedKey row, SqlValue written, int attempt) {
    long hash = FNV_OFFSET + attempt;
    for (PackedKey part : List.of(row, PackedKey.pack(List.of(written)))) {
      for (byte b : part.bytes()) {
        hash = (hash ^ b & 0xff) * FNV_PRIME;
      }
    }
    return hash ^ hash >>> 29;
  }
}
