package dev.verdigris.postgres.jdbc;

import static dev.verdigris.postgres.jdbc.Server.query;
import static dev.verdigris.postgres.jdbc.Server.update;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.postgresql.util.PGobject;

/// Cases that write values of each type, read them back and search for them.
final class ValueCases {
  private static final int NULLS = 11;

  private ValueCases() {}

  static List<Case> all() {
    return List.of(
        valueCase(
            "int8",
            "bigint",
            row -> row.getLong(1),
            Long::compare,
            List.of(Long.MIN_VALUE, Long.MAX_VALUE, 0L)),
        valueCase(
            "float8",
            "double precision",
            row -> row.getDouble(1),
            Double::compare,
            List.of(0.1, -Double.MAX_VALUE, Double.MIN_VALUE)),
        valueCase(
            "bool", "boolean", row -> row.getBoolean(1), Boolean::compare, List.of(true, false)),
        valueCase(
            "text",
            "text",
            row -> row.getString(1),
            String::compareTo,
            List.of(
                "😀 naïve", "it's \"quoted\" \\ \\n $1 ? %s :x",
                "a tab\tand\na line", "")),
        valueCase(
            "bytea",
            "bytea",
            row -> row.getBytes(1),
            Arrays::compare,
            List.of(allBytes(), new byte[0])),
        valueCase(
            "numeric",
            "numeric",
            row -> row.getBigDecimal(1),
            BigDecimal::compareTo,
            List.of(new BigDecimal("1234.5"), new BigDecimal("-0.25"))),
        valueCase(
            "timestamp",
            "timestamp",
            row -> row.getObject(1, LocalDateTime.class),
            Comparator.<LocalDateTime>naturalOrder(),
            List.of(
                LocalDateTime.parse("2024-02-29T23:59:59.123456"),
                LocalDateTime.parse("1969-07-20T20:17:40"))),
        valueCase(
            "timestamptz",
            "timestamptz",
            row -> row.getObject(1, OffsetDateTime.class),
            OffsetDateTime.timeLineOrder(),
            List.of(OffsetDateTime.parse("2024-02-29T23:59:59.123456+02:00"))),
        valueCase(
            "date",
            "date",
            row -> row.getObject(1, LocalDate.class),
            Comparator.<LocalDate>naturalOrder(),
            List.of(LocalDate.parse("2024-02-29"), LocalDate.parse("1969-07-20"))),
        valueCase(
            "uuid",
            "uuid",
            row -> row.getObject(1, UUID.class),
            UUID::compareTo,
            List.of(UUID.fromString("00112233-4455-6677-8899-aabbccddeeff"))),
        Case.connected("json", ValueCases::json),
        Case.connected("null", ValueCases::nulls),
        Case.connected("large", ValueCases::large));
  }

  private static byte[] allBytes() {
    byte[] bytes = new byte[256];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) i;
    }
    return bytes;
  }

  private static <T> Case valueCase(
      String name, String type, Server.Reader<T> reader, Comparator<T> order, List<T> values) {
    return Case.connected(
        name,
        connection -> {
          for (T value : values) {
            assertRoundTrip(connection, name, type, reader, order, value);
            assertThat(
                    query(
                        connection,
                        row -> row.getLong(1),
                        "SELECT id FROM sample WHERE " + name + "_value = ? AND id = ?",
                        value,
                        1))
                .as("found by %s", value)
                .containsExactly(1L);
          }
        });
  }

  private static <T> void assertRoundTrip(
      Connection connection,
      String name,
      String type,
      Server.Reader<T> reader,
      Comparator<T> order,
      T value)
      throws SQLException {
    String column = name + "_value";
    update(connection, "DELETE FROM sample");
    update(connection, "INSERT INTO sample (id, " + column + ") VALUES (?, ?)", 1, value);
    assertThat(query(connection, reader, "SELECT " + column + " FROM sample WHERE id = ?", 1))
        .usingElementComparator(order)
        .containsExactly(value);
    assertThat(query(connection, reader, "SELECT CAST(? AS " + type + ")", value))
        .usingElementComparator(order)
        .containsExactly(value);
  }

  private static void json(Connection connection) throws SQLException {
    var value = new PGobject();
    value.setType("json");
    value.setValue("{\"a\":\"it's 😀\",\"b\":[1,2.5,null,true]}");
    assertRoundTrip(
        connection,
        "json",
        "json",
        row -> row.getObject(1, PGobject.class),
        Comparator.comparing(PGobject::toString),
        value);
    assertThat(
            query(
                connection,
                row -> row.getLong(1),
                "SELECT id FROM sample WHERE json_value ->> 'a' = ? AND id = ?",
                "it's 😀",
                1))
        .containsExactly(1L);
  }

  private static void nulls(Connection connection) throws SQLException {
    update(connection, "DELETE FROM sample");
    var values = new Object[1 + NULLS];
    values[0] = 1;
    update(
        connection,
        """
        INSERT INTO sample (id, int8_value, float8_value, bool_value, text_value,
            bytea_value, numeric_value, timestamp_value, timestamptz_value, date_value,
            uuid_value, json_value) VALUES (?%s)\
        """
            .formatted(", ?".repeat(NULLS)),
        values);
    var read =
        query(
            connection,
            row -> {
              var nulls = new Object[NULLS];
              for (int i = 0; i < NULLS; i++) {
                nulls[i] = row.getObject(i + 2);
              }
              return Arrays.asList(nulls);
            },
            "SELECT * FROM sample WHERE text_value IS NULL");
    assertThat(read).containsExactly(Collections.nCopies(NULLS, null));
  }

  private static void large(Connection connection) throws SQLException {
    String text = "0123456789".repeat(500_000);
    update(connection, "DELETE FROM sample");
    update(connection, "INSERT INTO sample (id, text_value) VALUES (?, ?)", 1, text);
    var read = query(connection, row -> row.getString(1), "SELECT text_value FROM sample");
    assertThat(read.getFirst().equals(text)).as("the same %s characters", text.length()).isTrue();
  }
}
