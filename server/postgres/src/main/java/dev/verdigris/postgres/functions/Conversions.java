package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.types.TextValues;
import dev.verdigris.postgres.types.Value;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Casts and assignments.
///
/// Sources: PostgreSQL's `pg_cast`.
final class Conversions {
  /// The significant digits that a float keeps when it becomes a `numeric`.
  private static final MathContext FLOAT8_DIGITS = new MathContext(15, RoundingMode.HALF_EVEN);

  private static final MathContext FLOAT4_DIGITS = new MathContext(6, RoundingMode.HALF_EVEN);
  private static final int MICROS_DIGITS = 6;
  private static final LocalDateTime EPOCH = LocalDateTime.of(2000, 1, 1, 0, 0);

  private Conversions() {}

  /// These functions take their target type from the call.
  static void addTo(FunctionTable table) {
    table.strict(
        "$cast(any) any",
        a -> fit(convert(a.get(0), a.type(0), a.result(), a.zone()), a.result(), true));
    table.strict("$assign(any) any", a -> stored(a.get(0), a.type(0), a.result(), a.zone()));
    table.strict("$padded(bpchar[]) text[]", a -> a.get(0));
    table.strict("$output(any) text", a -> a.output(0));
    table.strict("$label(text,text,text[]) text", a -> label(a.text(0), a.text(1), a.list(2)));
  }

  private static String label(String text, String type, List<?> labels) {
    if (!labels.contains(text)) {
      throw TextValues.error("22P02", "invalid input value for enum " + type + ": \"" + text + '"');
    }
    return text;
  }

  static Value stored(Object value, SqlType from, SqlType to, ZoneId zone) {
    Object fitted = fit(convert(value, from, to, zone), to, false);
    if (to.is(Kind.ENUM)) {
      label(fitted.toString(), to.name(), to.labels());
    }
    if (!to.is(Kind.NUMERIC)) {
      Value encoded = TypedValues.encode(fitted, to);
      if (to.isJson()) {
        requireStorableJson(encoded.toString());
      }
      return encoded;
    }
    Value stored = TextValues.stored((BigDecimal) fitted);
    if (stored instanceof Value.Text) {
      throw TextValues.error(
          "0A000",
          "numeric value "
              + stored
              + " cannot be stored exactly; round it to 15 significant digits, or store it in a"
              + " text column");
    }
    return stored;
  }

  /// SQLite stores a JSON document that consists of one number as that number.
  private static void requireStorableJson(String json) {
    String number = json.strip();
    if (number.isEmpty() || number.charAt(0) != '-' && !Character.isDigit(number.charAt(0))) {
      return;
    }
    BigDecimal value = TextValues.decimal(number);
    if (TextValues.stored(value) instanceof Value.Text
        || !value.stripTrailingZeros().toPlainString().equals(json)) {
      throw TextValues.error(
          "0A000",
          "the JSON number "
              + number
              + " cannot be stored as written; write it with at most 15 digits and without trailing"
              + " zeros, or put it in an array or object");
    }
  }

  /// Converts a value to a type, ignoring the type's modifier.
  static Object convert(Object value, SqlType declared, SqlType to, ZoneId zone) {
    SqlType from = TypedValues.actualType(value, declared);
    if (from.is(Kind.ARRAY) && to.is(Kind.ARRAY)) {
      return mapElements(
          value,
          from,
          element -> convert(element, from.requireElement(), to.requireElement(), zone));
    }
    if (from.kind() == to.kind()) {
      return value;
    }
    if (to.isString() || to.is(Kind.ENUM)) {
      return switch (from.kind()) {
        case BOOL -> value.toString();
        case BPCHAR -> TypedValues.withoutPadding((String) value);
        case INET ->
            value.toString().contains("/")
                ? value
                : value + (value.toString().contains(":") ? "/128" : "/32");
        default -> TypedValues.output(value, from, zone);
      };
    }
    if (from.isString() || from.isJson() && to.isJson()) {
      String text = TypedValues.output(value, from, zone);
      // SQLite's functions return arrays as JSON.
      return declared.is(Kind.DYNAMIC) && to.is(Kind.ARRAY)
          ? Objects.requireNonNull(TypedValues.decode(TextValues.text(text), to))
          : parse(text, to, zone);
    }
    if (from.is(Kind.JSONB)) {
      return fromJson(value, to, zone);
    }
    if (from.isNumber() && (to.isNumber() || to.is(Kind.BOOL))) {
      return number(value, from, to);
    }
    if (value instanceof Boolean flag && to.isInteger()) {
      return flag ? 1L : 0L;
    }
    return temporal(value, from, to, zone);
  }

  private static List<@Nullable Object> mapElements(
      Object array, SqlType type, UnaryOperator<Object> change) {
    var changed = new ArrayList<@Nullable Object>();
    for (Object element : (List<?>) array) {
      boolean isRow = element instanceof List<?> && !type.requireElement().is(Kind.JSONB);
      changed.add(
          element == null
              ? null
              : isRow ? mapElements(element, type, change) : change.apply(element));
    }
    return changed;
  }

  private static Object parse(String text, SqlType to, ZoneId zone) {
    if (to.is(Kind.NUMERIC)) {
      return TextValues.decimal(text);
    }
    if (to.is(Kind.ARRAY)) {
      InputFormats.requireSupported(text, TypedValues.wireType(to));
      SqlType strings = SqlType.TEXT.array();
      Value elements = TextValues.parse(text, TypedValues.wireType(strings), zone);
      return convert(
          Objects.requireNonNull(TypedValues.decode(elements, strings)), strings, to, zone);
    }
    if (to.isDateTime()) {
      LocalDateTime special = specialTime(text.strip().toLowerCase(Locale.ROOT), to, zone);
      if (special != null) {
        return convert(special, SqlType.TIMESTAMP, to, zone);
      }
    }
    InputFormats.requireSupported(text, TypedValues.wireType(to));
    return Objects.requireNonNull(
        TypedValues.decode(TextValues.parse(text, TypedValues.wireType(to), zone), to.base()));
  }

  /// Returns the local time that a word such as `today` denotes, or null for other text.
  private static @Nullable LocalDateTime specialTime(String word, SqlType type, ZoneId zone) {
    return switch (word) {
      case "epoch" ->
          TimeZones.toLocal(
              LocalDate.EPOCH.atStartOfDay(), type.is(Kind.TIMESTAMPTZ) ? zone : ZoneOffset.UTC);
      case "now" -> TimeZones.toLocal(TransactionTime.current(), zone);
      case "today", "tomorrow", "yesterday" ->
          TimeZones.toLocal(TransactionTime.current(), zone)
              .truncatedTo(ChronoUnit.DAYS)
              .plusDays(word.equals("today") ? 0 : word.equals("tomorrow") ? 1 : -1);
      default -> null;
    };
  }

  private static Object fromJson(Object value, SqlType to, ZoneId zone) {
    if (value instanceof Boolean && to.is(Kind.BOOL)) {
      return value;
    }
    if (value instanceof BigDecimal && to.isNumber()) {
      return convert(value, SqlType.NUMERIC, to, zone);
    }
    throw TextValues.error(
        "22023", "cannot cast jsonb " + JsonOperators.typeName(value) + " to type " + to.sqlName());
  }

  private static Object number(Object value, SqlType from, SqlType to) {
    if (to.is(Kind.BOOL)) {
      return ((Number) value).doubleValue() != 0;
    }
    if (to.isFloat()) {
      Number number = (Number) value;
      double real = to.is(Kind.FLOAT4) ? number.floatValue() : number.doubleValue();
      boolean isZero =
          value instanceof BigDecimal decimal ? decimal.signum() == 0 : number.doubleValue() == 0;
      return Arithmetic.checked(real, value instanceof Double wide && wide.isInfinite(), isZero);
    }
    if (value instanceof Double real && !Double.isFinite(real)) {
      return to.is(Kind.NUMERIC) ? TextValues.decimal(real.toString()) : rejectRange(to);
    }
    BigDecimal decimal =
        switch (value) {
          case Long integer -> BigDecimal.valueOf(integer);
          case Double real when to.isInteger() -> new BigDecimal(Math.rint(real));
          case Double real ->
              Arithmetic.trimmed(
                  new BigDecimal(real).round(from.is(Kind.FLOAT4) ? FLOAT4_DIGITS : FLOAT8_DIGITS));
          default -> (BigDecimal) value;
        };
    if (to.is(Kind.NUMERIC)) {
      return decimal;
    }
    BigInteger integer = decimal.setScale(0, RoundingMode.HALF_UP).toBigInteger();
    return integer.bitLength() < Long.SIZE
        ? TypedValues.requireInRange(integer.longValue(), to)
        : rejectRange(to);
  }

  private static Object rejectRange(SqlType type) {
    throw TypedValues.outOfRange(type);
  }

  private static Object temporal(Object value, SqlType from, SqlType to, ZoneId zone) {
    if (from.isDateTime()
        && (to.isDateTime() || to.is(Kind.TIME) && !TypedValues.isInfinite(value))) {
      LocalDateTime local =
          value instanceof LocalDate date
              ? date.equals(LocalDate.MAX) ? LocalDateTime.MAX : date.atStartOfDay()
              : (LocalDateTime) value;
      boolean isFinite = !TypedValues.isInfinite(local);
      if (from.is(Kind.TIMESTAMPTZ) && isFinite) {
        local = TimeZones.toLocal(local, zone);
      }
      return switch (to.kind()) {
        case DATE -> local.toLocalDate();
        case TIME -> local.toLocalTime().toNanoOfDay() / 1000;
        case TIMESTAMPTZ -> isFinite ? TimeZones.toUtc(local, zone) : local;
        default -> local;
      };
    }
    if (from.is(Kind.TIME) && to.is(Kind.INTERVAL)) {
      return new IntervalValue(0, 0, (Long) value);
    }
    if (value instanceof IntervalValue interval && to.is(Kind.TIME)) {
      return Math.floorMod(interval.micros(), IntervalValue.DAY_MICROS);
    }
    throw TextValues.error(
        "0A000",
        "casting "
            + from.sqlName()
            + " to "
            + to.sqlName()
            + " is not supported; cast to text first");
  }

  /// Applies a type's modifier.
  ///
  /// @param isExplicit whether a string that is too long is truncated instead of rejected
  private static Object fit(Object value, SqlType type, boolean isExplicit) {
    if (type.is(Kind.ARRAY)) {
      return mapElements(value, type, element -> fit(element, type.requireElement(), isExplicit));
    }
    if (type.precision() == SqlType.NONE || TypedValues.isInfinite(value)) {
      return value;
    }
    return switch (value) {
      case BigDecimal number -> fitNumber(number, type);
      case String text when type.isString() -> fitText(text, type, isExplicit);
      case Long micros -> rounded(micros, type);
      case LocalDateTime timestamp ->
          EPOCH.plus(rounded(ChronoUnit.MICROS.between(EPOCH, timestamp), type), ChronoUnit.MICROS);
      case IntervalValue interval ->
          new IntervalValue(interval.months(), interval.days(), rounded(interval.micros(), type));
      default -> value;
    };
  }

  private static BigDecimal fitNumber(BigDecimal number, SqlType type) {
    BigDecimal rounded = Arithmetic.round(number, type.scale(), RoundingMode.HALF_UP);
    int integerDigits = type.precision() - type.scale();
    if (rounded.signum() != 0 && rounded.precision() - rounded.scale() > integerDigits) {
      throw TextValues.error(
          "22003",
          "numeric field overflow: a value of type "
              + type
              + " must round to an absolute value less than 10^"
              + integerDigits);
    }
    return rounded;
  }

  private static String fitText(String text, SqlType type, boolean isExplicit) {
    if (text.length() <= type.precision()
        || text.codePointCount(0, text.length()) <= type.precision()) {
      return text;
    }
    int end = text.offsetByCodePoints(0, type.precision());
    if (!isExplicit && TypedValues.withoutPadding(text).length() > end) {
      throw TextValues.error(
          "22001", "value too long for type " + type.sqlName() + '(' + type.precision() + ')');
    }
    return text.substring(0, end);
  }

  /// Rounds microseconds, half away from zero, to the type's fractional digits.
  private static long rounded(long micros, SqlType type) {
    long unit = Math.powExact(10L, Math.max(0, MICROS_DIGITS - type.precision()));
    return Long.signum(micros) * ((Math.abs(micros) + unit / 2) / unit * unit);
  }
}
