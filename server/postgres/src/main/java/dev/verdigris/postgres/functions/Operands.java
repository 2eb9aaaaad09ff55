package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.sql.typesystem.CallSpec;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.types.TextValues;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The decoded arguments of one call. The typed getters are for arguments that are not NULL.
record Operands(CallSpec spec, ZoneId zone, List<@Nullable Object> values) {
  int count() {
    return values.size();
  }

  SqlType type(int index) {
    return spec.arguments().get(index);
  }

  SqlType result() {
    return spec.result();
  }

  boolean hasNull() {
    return values.contains(null);
  }

  @Nullable Object nullable(int index) {
    return values.get(index);
  }

  Object get(int index) {
    return Objects.requireNonNull(values.get(index));
  }

  boolean bool(int index) {
    return (Boolean) get(index);
  }

  long integer(int index) {
    return (Long) get(index);
  }

  double real(int index) {
    return (Double) get(index);
  }

  BigDecimal decimal(int index) {
    return (BigDecimal) get(index);
  }

  String text(int index) {
    return (String) get(index);
  }

  byte[] bytes(int index) {
    return (byte[]) get(index);
  }

  IntervalValue interval(int index) {
    return (IntervalValue) get(index);
  }

  LocalDate date(int index) {
    return (LocalDate) finite(index);
  }

  LocalDateTime timestamp(int index) {
    return (LocalDateTime) finite(index);
  }

  /// Returns a date or timestamp as it appears in the session's time zone.
  LocalDateTime local(int index) {
    return switch (type(index).kind()) {
      case DATE -> date(index).atStartOfDay();
      case TIMESTAMPTZ -> TimeZones.toLocal(timestamp(index), zone);
      default -> timestamp(index);
    };
  }

  private Object finite(int index) {
    if (TypedValues.isInfinite(get(index))) {
      throw TextValues.error(
          "0A000",
          spec.name() + " is not supported for infinite dates; exclude them with isfinite()");
    }
    return get(index);
  }

  /// Returns the elements of a one-dimensional array. NULL has none.
  List<?> list(int index) {
    List<?> elements = nullable(index) instanceof List<?> list ? list : List.of();
    if (!elements.isEmpty()
        && elements.getFirst() instanceof List<?>
        && !type(index).requireElement().is(Kind.JSONB)) {
      throw TextValues.error(
          "0A000", spec.name() + " is not supported for multidimensional arrays; use jsonb");
    }
    return elements;
  }

  /// Formats an argument with its type's output function.
  @Nullable String output(int index) {
    Object value = values.get(index);
    return value == null ? null : TypedValues.output(value, type(index), zone);
  }

  int compare(int left, int right) {
    return ValueOrder.compare(nullable(left), nullable(right), type(left));
  }
}
