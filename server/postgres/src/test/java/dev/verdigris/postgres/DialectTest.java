package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the `postgres` dialect. Each test runs in a transaction that is rolled back.
class DialectTest {
  private static final PostgresNode NODE =
      new PostgresNode(
          "CREATE TABLE invoice(id INTEGER PRIMARY KEY NOT NULL, name TEXT, total NUMERIC(12,2),"
              + " sent TIMESTAMPTZ, took INTERVAL, doc JSONB)",
          "CREATE INDEX by_total ON invoice(total)",
          "CREATE INDEX by_name ON invoice(name)",
          "CREATE INDEX by_lower_name ON invoice(lower(name))",
          "CREATE INDEX by_length ON invoice(length(name))",
          "CREATE INDEX by_member ON invoice(doc ->> 'n')",
          "CREATE INDEX by_sent ON invoice(sent, id)");

  private final WireClient client = WireClient.logIn(NODE.port(), "admin");

  @BeforeEach
  void insertRows() {
    assertThat(
            result(
                """
                BEGIN; SET verdigris.dialect = postgres;
                INSERT INTO invoice VALUES (1, 'a_b', 0.10, '2024-03-10 23:30+00', '5 days', '{"n":5}'),
                  (2, 'axb', 0.20, '2024-03-11 01:00+00', '100 days', NULL), (3, 'Émile', 100, NULL, NULL, NULL)
                """))
        .isEmpty();
  }

  @AfterEach
  void closeClient() {
    client.query("ROLLBACK");
    client.close();
  }

  @AfterAll
  static void close() {
    NODE.close();
  }

  private String result(String sql) {
    return summary(client.query(sql));
  }

  /// Returns the rows as `1|a;2|b`, or the SQLSTATE of the error.
  private static String summary(List<String> responses) {
    return responses.stream()
        .filter(response -> response.startsWith("D(") || response.startsWith("E "))
        .map(response ->
            response.startsWith("E ")
                ? response.substring(2, 7)
                : response.substring(2, response.length() - 1))
        .collect(Collectors.joining(";"));
  }

  /// The results in `postgres-results.txt` are those of PostgreSQL 15.
  static Stream<String> statements() throws IOException {
    return Stream.concat(lines("/dialect.txt"), lines("/postgres-results.txt"));
  }

  private static Stream<String> lines(String resource) throws IOException {
    try (InputStream in = Objects.requireNonNull(DialectTest.class.getResourceAsStream(resource))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines();
    }
  }

  @ParameterizedTest
  @MethodSource("statements")
  void statementHasItsResultOrError(String line) {
    int arrow = line.lastIndexOf(" =>");
    assertThat(result(line.substring(0, arrow)))
        .isEqualTo(line.substring(arrow + 3).strip().replace("|", ", "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          CHECK (id::int > 0)                       | a narrowing cast to integer is not supported
          GENERATED ALWAYS AS (id::smallint) STORED | a narrowing cast to smallint is not supported
          CHECK (unicode(id)::smallint > 0)         | the cast of unicode(id) to smallint is not
          DEFAULT (random() % 9)::smallint          | the cast of random() % 9 to smallint is not
          """)
  void rejectedCastInDefinitionIsNamed(String clause, String message) {
    assertThat(client.query("CREATE TABLE g (id bigint PRIMARY KEY, a int " + clause + ")"))
        .contains("E 0A000");
    assertThat(client.lastError()).contains(message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "id = 2",
        "id = '2'::int",
        "id = ANY ('{1,2}')",
        "total = 0.10",
        "total > 1 / 3.0",
        "total BETWEEN 1 AND 2.5",
        "name = 'a'",
        "name LIKE 'a%'",
        "sent > now() - interval '1 day'",
        "sent >= date '2024-03-11'"
      })
  void conditionUsesIndex(String condition) {
    assertThat(result("EXPLAIN QUERY PLAN SELECT * FROM invoice WHERE " + condition))
        .contains("SEARCH invoice USING")
        .doesNotContain("SCAN invoice");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          lower(name) = lower('Ida')              | by_lower_name
          total > 1 AND lower(name::text) = 'ida' | by_lower_name
          lower(name) IN ('a', 'b')               | by_lower_name
          lower(name) = ANY ('{a,b}')             | by_lower_name
          doc ->> 'n' = '5'                       | by_member
          char_length(name) = 3                   | by_length
          """)
  void conditionUsesIndexOnExpression(String condition, String index) {
    assertThat(result("EXPLAIN QUERY PLAN SELECT * FROM invoice WHERE " + condition))
        .contains("SEARCH invoice USING INDEX " + index)
        .doesNotContain("SCAN invoice");
  }

  @Test
  void varcharParameterIsConvertedToTypeOfColumn() {
    assertThat(
            result(
                "PREPARE p (varchar, varchar) AS UPDATE invoice SET sent = $2 WHERE id = $1"
                    + " RETURNING sent; EXECUTE p ('2', '2024-01-02T03:04Z')"))
        .isEqualTo("2024-01-02 03:04:00+00");
  }

  @Test
  void upsertWithRowChecksReturnsNoRows() {
    client.parse(
        "", "INSERT INTO invoice (id) VALUES ($1), ($2) ON CONFLICT (id) DO UPDATE SET name = 'x'");
    assertThat(client.bind("", "1", "7").describe('P', "").execute(0).syncAndRead())
        .containsExactly("1", "2", "n", "C INSERT 0 2", "Z T");
    assertThat(summary(client.bind("", "8", "8").execute(0).syncAndRead())).isEqualTo("21000");
  }

  private String copy(String sql, String data) {
    client.add('Q', new WireClient.Body().text(sql)).send();
    assertThat(client.next()).isEqualTo("G");
    client.add('d', new WireClient.Body().plain(data)).add('c', new WireClient.Body()).send();
    return summary(client.untilReady());
  }

  @Test
  void copyStoresTransactionTimeAndComparesAllLetters() {
    result(
        "SET TIME ZONE 'Asia/Kolkata'; CREATE TABLE c (name text PRIMARY KEY, at timestamp DEFAULT"
            + " now()); CREATE UNIQUE INDEX ON c (lower(name))");
    assertThat(copy("COPY c (name) FROM STDIN", "É\n")).isEmpty();
    assertThat(result("SELECT at = localtimestamp FROM c")).isEqualTo("t");
    assertThat(copy("COPY c (name) FROM STDIN", "é\n")).isEqualTo("23505");
  }

  @ParameterizedTest
  @CsvSource({"1, 7", "0, 0A000"})
  void binaryArrayMustStartAtOne(int lowerBound, String expected) {
    var bind = new WireClient.Body().text("").text("").int16(1).int16(1).int16(1);
    client.parse("", "SELECT ($1::int[])[1]").add('B', withArrayOfSeven(bind, lowerBound).int16(0));
    assertThat(summary(client.execute(0).syncAndRead())).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"1, {7}", "0, 0A000"})
  void copiedBinaryArrayMustStartAtOne(int lowerBound, String expected) {
    result("CREATE TABLE c (a int[] PRIMARY KEY)");
    var data =
        new WireClient.Body().plain("PGCOPY").int32(0x0aff0d0a).text("").int32(0).int32(0).int16(1);
    client.add('Q', new WireClient.Body().text("COPY c FROM STDIN BINARY; SELECT a FROM c")).send();
    assertThat(client.next()).isEqualTo("G");
    client
        .add('d', withArrayOfSeven(data, lowerBound).int16(-1))
        .add('c', new WireClient.Body())
        .send();
    assertThat(summary(client.untilReady())).isEqualTo(expected);
  }

  private static WireClient.Body withArrayOfSeven(WireClient.Body body, int lowerBound) {
    int int4 = 23;
    for (int field : new int[] {28, 1, 0, int4, 1, lowerBound, Integer.BYTES, 7}) {
      body.int32(field); // the value's length, the header, one dimension and one element
    }
    return body;
  }

  @Test
  void parameterWithUnsortableYearIsRejected() {
    client.parse("", "SELECT id FROM invoice WHERE sent < $1");
    assertThat(summary(client.bind("", "10000-01-01").execute(0).syncAndRead())).isEqualTo("0A000");
  }

  @ParameterizedTest
  @ValueSource(strings = {"id", "total DESC", "name", "sent, id"})
  void orderUsesIndex(String order) {
    assertThat(result("EXPLAIN QUERY PLAN SELECT * FROM invoice ORDER BY " + order))
        .contains("SCAN invoice")
        .doesNotContain("TEMP B-TREE");
  }

  @Test
  void sqliteDialectKeepsSqliteSemantics() {
    assertThat(
            result(
                "SET verdigris.dialect = sqlite; SELECT total / 8 FROM invoice WHERE name LIKE"
                    + " 'ÉMILE'"))
        .isEqualTo("12");
    assertThat(result("SET verdigris.dialect = mysql")).isEqualTo("22023");
  }

  @Test
  void preparedStatementFollowsTimeZone() {
    client
        .parse("day", "SELECT sent::date || ' ' || sent FROM invoice WHERE sent = $1")
        .syncAndRead();
    result("SET TIME ZONE 'Europe/Berlin'");
    assertThat(summary(client.bind("day", "2024-03-11 00:30").execute(0).syncAndRead()))
        .isEqualTo("2024-03-11 2024-03-11 00:30:00+01");
    assertThat(result("SELECT sent FROM invoice WHERE id = 2")).isEqualTo("2024-03-11 02:00:00+01");
    assertThat(
            result(
                "SET TIME ZONE INTERVAL '+02:00' HOUR TO MINUTE; SELECT sent FROM invoice WHERE id"
                    + " = 2"))
        .isEqualTo("2024-03-11 03:00:00+02");
    assertThat(result("SET TIME ZONE 'Mars/Olympus'")).isEqualTo("22023");
  }

  @Test
  void numericParameterKeepsItsScale() {
    client.parse("", "SELECT total * $1 FROM invoice WHERE id = 1");
    assertThat(summary(client.bind("", "1.50").execute(0).syncAndRead())).isEqualTo("0.1500");
  }

  @Test
  void nowIsConstantInTransaction() {
    assertThat(result("SELECT now()"))
        .startsWith("20")
        .isEqualTo(result("SELECT current_timestamp"));
  }

  @Test
  void statementSeesTableCreatedEarlierInItsMessage() {
    assertThat(
            result(
                "CREATE TABLE price (id bigint PRIMARY KEY, n numeric(5,1)); INSERT INTO price"
                    + " VALUES (1, 0.25) RETURNING n"))
        .isEqualTo("0.3");
  }
}
