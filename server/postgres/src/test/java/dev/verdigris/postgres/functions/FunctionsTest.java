package dev.verdigris.postgres.functions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.sqlite.SqliteException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

@Order(2)
class FunctionsTest {
  private static final String ARROW = " => ";

  private static SqlRunner client;

  @BeforeAll
  static void open(@TempDir Path directory) {
    client = new SqlRunner(directory);
  }

  @AfterAll
  static void close() {
    client.close();
  }

  static List<String> cases() {
    return SqlRunner.lines("functions.txt");
  }

  @ParameterizedTest
  @MethodSource("cases")
  void resultMatchesPostgres(String line) {
    int arrow = line.lastIndexOf(ARROW);
    assertThat(client.rows("SELECT " + line.substring(0, arrow)))
        .containsExactly(line.substring(arrow + ARROW.length()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'x'::int                       | invalid input syntax for type integer: "x"
          99999::int2                    | value "99999" is out of range for type smallint
          '2024-02-30'::date             | date/time field value out of range: "2024-02-30"
          'a' ~ '('                      | invalid regular expression: Unclosed group
          date_trunc('moon', now())      | unit "moon" not recognized
          now() AT TIME ZONE 'Moon/Base' | time zone "Moon/Base" not recognized
          repeat('x', 1000000000)        | the resulting string would be longer than 16777216 characters
          format('%I %s', 'a')           | too few arguments for format()
          """)
  void invalidArgumentGivesExpectedError(String expression, String message) {
    assertThatThrownBy(() -> client.rows("SELECT " + expression))
        .isInstanceOf(SqliteException.class)
        .hasMessage(message);
  }

  @Test
  void setReturningFunctionsProduceRows() {
    assertThat(client.rows("SELECT * FROM unnest(ARRAY[1,2], ARRAY['a','b','c']) t(x, y)"))
        .containsExactly("1|a", "2|b", "NULL|c");
    assertThat(client.rows("SELECT unnest(ARRAY['a','b']), generate_series(1, 3)"))
        .containsExactly("a|1", "b|2", "NULL|3");
    assertThat(
            client.rows(
                "SELECT t.n, x, i FROM (VALUES (1, ARRAY[5,6])) t(n, a),"
                    + " unnest(t.a) WITH ORDINALITY u(x, i)"))
        .containsExactly("1|5|1", "1|6|2");
    assertThat(
            client.rows(
                "SELECT * FROM generate_series(timestamp '2024-01-31',"
                    + " '2024-03-31', '1 month') AS day"))
        .containsExactly("2024-01-31 00:00:00", "2024-02-29 00:00:00", "2024-03-29 00:00:00");
    assertThat(client.rows("SELECT e->>'a' FROM jsonb_array_elements('[{\"a\":1}]') e"))
        .containsExactly("1");
  }

  @Test
  void distinctOnKeepsFirstRowOfEachGroup() {
    assertThat(
            client.rows(
                "SELECT DISTINCT ON (a) a, b FROM (VALUES (1, 2), (1, 3), (2, 1))"
                    + " t(a, b) ORDER BY a, b DESC"))
        .containsExactly("1|3", "2|1");
  }

  @Test
  void lateralSubquerySeesOuterRow() {
    assertThat(
            client.rows(
                "SELECT t.a, u.* FROM (VALUES (1), (2)) t(a) LEFT JOIN LATERAL"
                    + " (SELECT t.a * 10 AS ten, 'x' AS x WHERE t.a > 1) u ON true"))
        .containsExactly("1|NULL|NULL", "2|20|x");
  }

  @Test
  void nowIsConstantWithinStatement() {
    assertThat(client.rows("SELECT count(DISTINCT now()) FROM generate_series(1, 10000)"))
        .containsExactly("1");
  }

  @Test
  void pgSleepCanBeInterrupted() {
    assertThat(client.rows("SELECT pg_sleep(0.01)")).containsExactly("");
    assertThatThrownBy(() -> client.rowsCancelled("SELECT pg_sleep(1000)"))
        .hasMessage("interrupted");
  }

  @Test
  void longestMatchInLongTextStaysWithinTheBudget() {
    String tail = "repeat('-', 100000)";
    assertThat(client.rows("SELECT length(regexp_replace('ax' || " + tail + ", '(a|b).*x', ''))"))
        .containsExactly("100000");
    assertThat(client.rows("SELECT regexp_replace('a' || " + tail + " || 'xy', 'a|a.*x', '')"))
        .containsExactly("y");
  }

  @Test
  @Tag("long")
  void stopsRegexWithCatastrophicBacktracking() {
    Assertions.assertTimeout(
        Duration.ofMinutes(5),
        () ->
            assertThatThrownBy(() -> client.rows("SELECT repeat('ab', 60) ~ '^(a|b|ab)*\\1c'"))
                .hasMessage("the regular expression takes too long"));
  }
}
