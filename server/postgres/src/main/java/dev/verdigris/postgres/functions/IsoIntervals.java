package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.types.TextValues;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Writes intervals as `IntervalStyle = iso_8601` requires: `P1Y2M3DT4H5M6.5S`.
public final class IsoIntervals {
  private static final long MINUTE_MICROS = 60 * IntervalValue.SECOND_MICROS;

  private IsoIntervals() {}

  /// Returns whether a type is `interval` or its array type.
  public static boolean appliesTo(PgType type) {
    return type == PgType.INTERVAL || type.elementType() == PgType.INTERVAL;
  }

  /// Formats a stored value of a type to which the style [applies][#appliesTo].
  public static String format(String stored, PgType type) {
    return text(
        TypedValues.decode(
            TextValues.text(stored),
            type == PgType.INTERVAL ? SqlType.INTERVAL : SqlType.INTERVAL.array()));
  }

  private static String text(@Nullable Object value) {
    if (value instanceof List<?> elements) {
      return elements.stream().map(IsoIntervals::text).collect(Collectors.joining(",", "{", "}"));
    }
    if (!(value instanceof IntervalValue(long months, long days, long micros))) {
      return "NULL";
    }
    String date = field(months / 12, "Y") + field(months % 12, "M") + field(days, "D");
    long minutes = micros / MINUTE_MICROS;
    BigDecimal seconds = BigDecimal.valueOf(micros % MINUTE_MICROS, 6).stripTrailingZeros();
    String time =
        field(minutes / 60, "H")
            + field(minutes % 60, "M")
            + (seconds.signum() == 0 ? "" : seconds.toPlainString() + 'S');
    return time.isEmpty() ? date.isEmpty() ? "PT0S" : 'P' + date : 'P' + date + 'T' + time;
  }

  private static String field(long count, String unit) {
    return count == 0 ? "" : count + unit;
  }
}
