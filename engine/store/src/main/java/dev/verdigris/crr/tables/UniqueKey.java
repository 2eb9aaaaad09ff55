package dev.verdigris.crr.tables;

import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/// Columns beside the primary key whose values no two rows of a table share: a `UNIQUE` constraint
/// or index.
///
/// SQLite holds clients to it. Rows of peers may break it all the same; of those with the same
/// values one has them, and the others show a stand-in in one of the columns. No other such key has
/// that column, so whether a row shows it depends on this one alone.
///
/// @param columns in the order of the index
/// @param collations per column
/// @param standIn the column that shows a stand-in
/// @param mayBeNull whether that can be NULL, which SQLite holds for no duplicate
/// @param affinity of that column
/// @param choice what the schema says of several rows with the same values
public record UniqueKey(
    List<String> columns,
    List<String> collations,
    String standIn,
    boolean mayBeNull,
    Affinity affinity,
    Choice choice) {
  /// Of several rows with the same values, who has them and what becomes of the others.
  public enum Choice {
    /// The first; the others wait until somebody settles it. Whoever says nothing gets this.
    LIST,
    /// The first; the others are deleted, as `ON CONFLICT IGNORE` does not let them in.
    FIRST,
    /// The latest; the others are deleted, as by `ON CONFLICT REPLACE`.
    LATEST
  }

  /// Characters of a key that a stand-in names.
  private static final int SPELLED_MAX = 60;

  // FNV-1a.
  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  public UniqueKey {
    columns = List.copyOf(columns);
    collations = List.copyOf(collations);
  }

  /// What a row shows instead of a value that another has: NULL, or else something that tells
  /// people what it stands for, and that no other row has.
  ///
  /// @param row the key of the row
  /// @param written what stands behind it
  /// @param attempt 0, or more if somebody has written what the one before gives
  public SqlValue standIn(PackedKey row, SqlValue written, int attempt) {
    if (mayBeNull) {
      return SqlValue.NULL;
    }
    if (written instanceof SqlValue.Blob(var bytes)) {
      byte[] longer = Arrays.copyOf(bytes, bytes.length + row.bytes().length + attempt);
      System.arraycopy(row.bytes(), 0, longer, bytes.length, row.bytes().length);
      return new SqlValue.Blob(longer);
    }
    boolean isText = written instanceof SqlValue.Text && !affinity.alters(written);
    if (!isText && affinity != Affinity.TEXT) {
      // Below zero, where few have numbers, and exact as a double too.
      return SqlValue.of(-1 - (hash(row, written, attempt) & (1L << 52) - 1));
    }
    byte[] why =
        (" (conflict " + spelled(row, written) + (attempt == 0 ? "" : ", " + attempt) + ')')
            .getBytes(StandardCharsets.UTF_8);
    byte[] text =
        written instanceof SqlValue.Text(var utf8)
            ? utf8
            : written.toString().getBytes(StandardCharsets.UTF_8);
    byte[] longer = Arrays.copyOf(text, text.length + why.length);
    System.arraycopy(why, 0, longer, text.length, why.length);
    return new SqlValue.Text(longer);
  }

  /// The key for people, unless it is long or a collation could take it for another.
  private static String spelled(PackedKey row, SqlValue written) {
    String key =
        Keys.values(row).stream()
            .map(
                value ->
                    value instanceof SqlValue.Text(var utf8)
                        ? new String(utf8, StandardCharsets.UTF_8)
                        : value.toString())
            .collect(Collectors.joining(", "));
    return key.length() <= SPELLED_MAX && key.equals(Names.lowerAscii(key))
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
