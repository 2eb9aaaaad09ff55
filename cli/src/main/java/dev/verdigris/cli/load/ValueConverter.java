package dev.verdigris.cli.load;

import static dev.verdigris.cli.load.LoadException.invalid;

import dev.verdigris.cli.load.InputOptions.DateOrder;
import dev.verdigris.cli.load.InputRecord.Blank;
import dev.verdigris.cli.load.InputRecord.Json;
import dev.verdigris.cli.load.TargetTable.Column;
import dev.verdigris.postgres.functions.Assignments;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.types.InvalidValueException;
import dev.verdigris.postgres.types.Value;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.io.NumberInput;

/// Converts the fields of one column to the values that it stores. Types beyond SQLite's own get
/// the form that PostgreSQL clients store, so that the values compare equal.
final class ValueConverter {
  private static final String AS_TEXT = "store it in a TEXT column";

  private final Column column;
  private final SqlType type;
  private final boolean isSpecified;
  private final NumberReader numbers;
  private final @Nullable DateOrder dateOrder;

  /// Whether SQLite stores text that looks like a number as a number in this column.
  private final boolean hasNumericAffinity;

  /// @param specified the type from `--type`, which replaces the column's
  ValueConverter(
      Column column,
      @Nullable SqlType specified,
      NumberReader numbers,
      @Nullable DateOrder dateOrder) {
    this.column = column;
    this.type = specified == null ? column.type() : specified;
    this.isSpecified = specified != null;
    this.numbers = numbers;
    this.dateOrder = dateOrder;
    this.hasNumericAffinity =
        !column
            .declaration()
            .toUpperCase(Locale.ROOT)
            .matches("|(?!.*INT).*(CHAR|CLOB|TEXT|BLOB).*");
  }

  /// Learns the decimal mark from a field ahead of converting it.
  void observe(Object field) {
    if (type.isNumber() && field instanceof String text) {
      numbers.observe(text.strip());
    }
  }

  /// Returns a `Long`, `Double`, `String` or `byte[]`, or else `NULL` or `ABSENT`.
  ///
  /// @throws LoadException without a location, if the column cannot store the value
  Object convert(Object field) {
    try {
      if (field instanceof String text) {
        return text(text);
      }
      return field instanceof Json json ? json(json) : field == Blank.EMPTY ? empty() : field;
    } catch (InvalidValueException invalid) {
      throw new LoadException(
          LoadException.printable(invalid.message())
              + (type.isDateTime()
                  ? "; write dates as 2026-12-31 or 2026-12-31 23:59:59"
                  : "; correct it, or specify --type COLUMN=TEXT to store it unchecked"));
    }
  }

  private Object empty() {
    if (!column.isNotNull() && !column.isKey()) {
      return Blank.NULL;
    }
    return type.isString() && !column.isKey()
        ? ""
        : column.hasDefault() ? Blank.ABSENT : Blank.NULL;
  }

  private Object json(Json json) {
    String text = json.text();
    if (type.isString() || type.isJson()) {
      return text(text);
    }
    boolean isDynamic = type.is(Kind.DYNAMIC);
    return switch (json.kind()) {
      case BOOLEAN -> isDynamic ? (Object) (text.equals("true") ? 1L : 0L) : text(text);
      case NUMBER -> {
        if (isDynamic) {
          yield NumberReader.hasOnlyDigits(text) ? integer(text, text) : (Object) real(text, text);
        }
        yield type.isNumber() ? number(text, text) : text(text);
      }
      case STRUCTURE -> type.is(Kind.BYTEA) ? Blobs.fromArray(text) : text(text);
    };
  }

  private Object text(String text) {
    if (type.is(Kind.TEXT) || type.is(Kind.DYNAMIC)) {
      return hasNumericAffinity && !isSpecified ? requirePreserved(text) : text;
    }
    if (type.is(Kind.INT8) && NumberReader.isPlainInteger(text)) {
      return Long.parseLong(text);
    }
    if (type.isString()) {
      return type.is(Kind.VARCHAR) && text.length() <= type.precision()
          ? text
          : assign(text, SqlType.TEXT, type);
    }
    if (type.is(Kind.BYTEA)) {
      return Blobs.fromText(text);
    }
    String value = type.is(Kind.ENUM) ? text : text.strip();
    if (value.isEmpty()) {
      return empty();
    }
    if (type.isNumber()) {
      String number = numbers.read(value, type.isInteger());
      return number == null ? word(value) : number(number, value);
    }
    if (type.isDateTime()) {
      return dateTime(value);
    }
    // An array is stored, and thus exported, as JSON.
    boolean isJsonArray = type.is(Kind.ARRAY) && value.startsWith("[");
    return assign(value, isJsonArray ? SqlType.TEXT.array() : SqlType.TEXT, type);
  }

  /// Rejects text that a column of an unknown type, such as `STRING`, would store with other digits.
  private String requirePreserved(String text) {
    String number = DecimalMark.POINT.normalize(text.strip());
    if (number != null
        && !text.contains(",")
        && (NumberReader.hasLeadingZero(number)
            || NumberReader.hasOnlyDigits(number) && NumberReader.toLong(number) == null)) {
      throw invalid(text, "would lose digits in a column of type " + column.declaration(), AS_TEXT);
    }
    return text;
  }

  private Object word(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "true" -> 1L;
      case "false" -> 0L;
      case String word when !type.isInteger() && word.matches("[+-]?inf(inity)?") ->
          word.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
      default ->
          throw invalid(text, "is not a number", "correct it, or specify --null if it means NULL");
    };
  }

  /// @param number the normalized form of `written`
  private Object number(String number, String written) {
    if (!isSpecified && NumberReader.hasLeadingZero(number)) {
      throw invalid(
          written,
          "would lose its leading zeros",
          AS_TEXT + ", or specify --type COLUMN=" + column.declaration() + " to drop them");
    }
    if (type.is(Kind.INT8)) {
      return integer(number, written);
    }
    if (type.is(Kind.FLOAT8)) {
      return real(number, written);
    }
    return assign(
        type.isInteger() ? integer(number, written).toString() : number, SqlType.TEXT, type);
  }

  private static Long integer(String number, String written) {
    if (NumberReader.hasExponent(number) && number.contains(".")) {
      throw invalid(
          written, "is in scientific notation and may have been rounded", "export all its digits");
    }
    Long value = NumberReader.toLong(number);
    if (value != null) {
      return value;
    }
    throw NumberReader.hasOnlyDigits(number)
        ? invalid(written, "does not fit in a 64-bit integer", AS_TEXT)
        : invalid(written, "is not an integer", "correct it, or store it in a REAL column");
  }

  private Double real(String number, String written) {
    double value = NumberInput.parseDouble(number, true);
    if (Double.isInfinite(value) || !isSpecified && NumberReader.isRoundedInteger(number)) {
      throw invalid(written, "has too many digits for a REAL", AS_TEXT);
    }
    return value;
  }

  private Object dateTime(String text) {
    if (text.length() >= Dates.UNIX_DIGITS_MIN && NumberReader.isPlainInteger(text)) {
      return Long.parseLong(text);
    }
    // PostgreSQL would resolve words such as "today".
    if (text.chars().noneMatch(Character::isDigit) && !text.endsWith("infinity")) {
      throw invalid(text, "is not a date", "correct it, or specify --null if it means NULL");
    }
    // Unlike PostgreSQL, apply a time zone offset instead of ignoring it.
    SqlType zoned =
        type.is(Kind.TIMESTAMP)
            ? SqlType.TIMESTAMPTZ.withModifier(type.precision(), type.scale())
            : type;
    String iso = Dates.toIso(text, dateOrder);
    if (type.is(Kind.DATE) && Dates.hasTimeOfDay(iso)) {
      throw invalid(text, "would lose its time of day", "store it in a TIMESTAMP column");
    }
    return assign(iso, SqlType.TEXT, zoned);
  }

  private static Object assign(String text, SqlType from, SqlType to) {
    return switch (Assignments.of(from, to, "UTC").apply(Value.Text.of(text))) {
      case Value.Null _ -> Blank.NULL;
      case Value.Int(long value) -> value;
      case Value.Real(double value) -> value;
      case Value.Text value -> value.toString();
      case Value.Blob(byte[] bytes) -> bytes;
    };
  }
}
