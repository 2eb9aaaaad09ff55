package dev.verdigris.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An SQL statement and its positional parameters.
///
/// @param params the parameter values; each is null or a `Boolean`, `Long`, `Integer`, `Double`
///     (except NaN), `String`, `byte[]`, `BigDecimal`, `BigInteger`, `UUID`, `Instant`,
///     `OffsetDateTime`, `ZonedDateTime`, `LocalDateTime`, `LocalDate` or `LocalTime`
public record Statement(String sql, List<@Nullable Object> params) {
  public Statement {
    params = Collections.unmodifiableList(new ArrayList<>(params));
  }

  public static Statement of(String sql, @Nullable Object... params) {
    var list = new ArrayList<@Nullable Object>();
    Collections.addAll(list, params);
    return new Statement(sql, list);
  }
}
