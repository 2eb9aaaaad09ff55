package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.types.InvalidValueException;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.types.TextValues;
import dev.verdigris.postgres.types.Value;
import java.nio.ByteBuffer;
import java.time.ZoneOffset;
import java.util.regex.Pattern;

/// Rejects the input that PostgreSQL accepts but that the `postgres` dialect cannot read or keep.
public final class InputFormats {
  /// Matches the start of a date other than `2024-01-02`: `Jan 2, 2024`, `1/2/2024` or `20240102`.
  private static final Pattern OTHER_DATE =
      Pattern.compile(
          "(?i)\\s*(?:\\d{1,4}[/.]\\d|\\d{1,2}-\\d\\d?-\\d|\\d{6,8}(?![\\d-])|J\\d|[\\w\\s,-]{0,12}?(?:jan|feb|ma[ry]|apr|ju[nl]|aug|sep|oct|nov|dec))");

  /// Matches a time that ends with a zone name other than UTC, or with AM or PM.
  private static final Pattern NAMED_ZONE =
      Pattern.compile(
          "(?i)\\s*[\\d:.T"
              + " -]{4,32}(?<=\\d|\\s)(?!(?:UTC|GMT|BC|AD)\\b)[a-z]{2}[\\w/+-]*(?:\\s.*)?");

  private static final Pattern OTHER_BOUNDS =
      Pattern.compile("\\s*(?:\\[1:\\d+])*\\[(?!1:)[+-]?\\d+:");

  private InputFormats() {}

  /// Checks text before it is parsed.
  ///
  /// @throws InvalidValueException if its format is not supported
  public static void requireSupported(String text, PgType type) {
    if (type.elementType() != null && OTHER_BOUNDS.matcher(text).lookingAt()) {
      throw otherBounds();
    }
    boolean isOtherFormat =
        isDateTime(type) && OTHER_DATE.matcher(text).lookingAt()
            || (isDateTime(type) || type == PgType.TIME) && NAMED_ZONE.matcher(text).matches();
    if (isOtherFormat && !isReadable(text, type)) {
      throw TextValues.error(
          "0A000",
          "the format of \""
              + text
              + "\" is not supported; write it as 2024-01-02 15:04:05+01, or use to_timestamp or AT"
              + " TIME ZONE");
    }
  }

  /// Checks an array in the binary format, which is otherwise valid.
  ///
  /// @throws InvalidValueException if a dimension does not start at 1
  public static void requireDefaultBounds(ByteBuffer array) {
    int headerBytes = 3 * Integer.BYTES;
    for (int dimension = 0; dimension < array.getInt(0); dimension++) {
      int size = headerBytes + dimension * 2 * Integer.BYTES;
      if (array.getInt(size) > 0 && array.getInt(size + Integer.BYTES) != 1) {
        throw otherBounds();
      }
    }
  }

  private static InvalidValueException otherBounds() {
    return TextValues.error(
        "0A000", "arrays whose first subscript is not 1 are not supported; omit the bounds");
  }

  private static boolean isReadable(String text, PgType type) {
    try {
      TextValues.parse(text, type, ZoneOffset.UTC);
      return true;
    } catch (InvalidValueException _) {
      return false;
    }
  }

  /// Checks a parsed value. Only years of four digits sort correctly in their stored form.
  ///
  /// @throws InvalidValueException if it is outside the supported range
  public static void requireSupported(Value stored, PgType type) {
    if (isDateTime(type)) {
      TypedValues.decode(stored, SqlType.TIMESTAMP);
    }
  }

  /// Returns whether [#requireSupported(String, PgType)] may reject text of this type.
  public static boolean restricts(PgType type) {
    return isDateTime(type) || type == PgType.TIME || type.elementType() != null;
  }

  private static boolean isDateTime(PgType type) {
    return type == PgType.DATE || type == PgType.TIMESTAMP || type == PgType.TIMESTAMPTZ;
  }
}
