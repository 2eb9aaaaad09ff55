package dev.verdigris.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class ParametersTest {
  static Stream<Arguments> conversions() {
    return Stream.of(
        arguments(Instant.parse("2024-01-02T03:04:05.678Z"), "2024-01-02 03:04:05.678"),
        arguments(OffsetDateTime.parse("2024-01-02T01:00+02:00"), "2024-01-01 23:00:00"),
        arguments(ZonedDateTime.parse("2024-01-02T09:00+09:00[Asia/Tokyo]"), "2024-01-02 00:00:00"),
        arguments(LocalDateTime.of(2024, 1, 2, 3, 4), "2024-01-02 03:04:00"),
        arguments(LocalDate.of(24, 1, 2), "0024-01-02"),
        arguments(LocalTime.NOON, "12:00:00"),
        arguments(new BigDecimal("12.00"), 12L),
        arguments(new BigDecimal("1234567890123.45"), 1234567890123.45),
        arguments(new BigDecimal("12345678901234.56"), "12345678901234.56"),
        arguments(new BigDecimal("1e-400"), "0." + "0".repeat(399) + "1"),
        arguments(BigInteger.valueOf(Long.MAX_VALUE), Long.MAX_VALUE),
        arguments(BigInteger.TWO.pow(63), "9223372036854775808"),
        arguments(new UUID(0xABL, 0xCDL), "00000000-0000-00ab-0000-0000000000cd"));
  }

  @ParameterizedTest
  @MethodSource("conversions")
  void valueIsStoredInTheDocumentedForm(Object value, Object stored) {
    assertThat(Parameters.toNumberOrText(value)).isEqualTo(stored);
  }

  @Test
  void valueWithoutAStoredFormIsRejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Parameters.toNumberOrText(LocalDate.of(10_000, 1, 1)))
        .withMessageContaining("0 to 9999");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Parameters.toNumberOrText(Duration.ZERO))
        .withMessageContaining("java.time.Duration");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SELECT ?, ?                      | 2
          SELECT ?3, ?1, ?                 | 4
          SELECT :a, @b, :a, $c            | 3
          SELECT ?, '?', "?", [?] /* ? */  | 1
          SELECT a$b, ?::text -- :c        | 1
          """)
  void liveQueryNeedsAValueForEachParameterAsSqliteCountsThem(String sql, int count) {
    assertThatNoException()
        .isThrownBy(() -> Parameters.requireValues(Statement.of(sql, new Object[count])));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Parameters.requireValues(Statement.of(sql, new Object[count - 1])))
        .withMessageContaining("has no value");
  }
}
