package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.types.Value;
import java.time.ZoneId;
import java.util.function.UnaryOperator;

/// Converts values to the form that a column stores, outside a SQL statement.
public final class Assignments {
  private Assignments() {}

  /// Returns the conversion that `INSERT` applies, extended to every pair of types that has a
  /// cast. The conversion throws [InvalidValueException] if a value does not fit.
  ///
  /// @param from `text` for input in the text format
  /// @param timeZone the session's `TimeZone` setting
  public static UnaryOperator<Value> of(SqlType from, SqlType to, String timeZone) {
    ZoneId zone = TimeZones.ofSetting(timeZone);
    return value -> {
      Object decoded = TypedValues.decode(value, from);
      return decoded == null || to.is(Kind.DYNAMIC)
          ? value
          : Conversions.stored(decoded, from, to, zone);
    };
  }
}
