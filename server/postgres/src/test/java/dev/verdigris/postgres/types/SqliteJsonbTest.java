package dev.verdigris.postgres.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.JsonScanner;
import java.util.Arrays;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SqliteJsonbTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "null",
        "true",
        "[false, 1, -2.5e3, \"a\\nb\", {\"k\": [], \"l\": {}}]",
        "\"plain äöü 😀\"",
        "[0x1F, -0xff, .5, -.5, 5., +7, Infinity]",
        "{a: 'it\\'s \"q\" \\x41 \\v \\' \\0 \\u00e4'}",
        "'line \\\ngoes on'",
        "'a\tb'"
      })
  void textMatchesSqliteJsonFunction(String json) throws JsonScanner.MalformedJsonException {
    assertSame("'" + json.replace("'", "''") + "'");
  }

  @Test
  void readsSizeFieldsOfAllWidths() throws JsonScanner.MalformedJsonException {
    for (int length : new int[] {0, 11, 12, 255, 256, 65_535, 65_536}) {
      assertSame("json_array(printf('%.*c', " + length + ", 'x'), 1)");
    }
    assertSame("json_object('a' || char(9, 34, 92), char(1, 10))");
  }

  private static void assertSame(String expression) throws JsonScanner.MalformedJsonException {
    try (var connection = Connection.openMemory();
        var row =
            connection.prepare(
                "SELECT jsonb(x), json(jsonb(x)) FROM (SELECT " + expression + " AS x)")) {
      row.step();
      assertThat(SqliteJsonb.text(Objects.requireNonNull(row.columnBlob(0))))
          .isEqualTo(row.columnText(1));
    }
  }

  @Test
  void rejectsTruncatedJsonb() throws JsonScanner.MalformedJsonException {
    byte[] blob =
        Objects.requireNonNull(
            EncodedValues.bytes("jsonb('{\"a\":[1,\"b\"]}')", PgType.BYTEA, true));
    assertThat(SqliteJsonb.text(blob)).isEqualTo("{\"a\":[1,\"b\"]}");
    for (int length = 0; length < blob.length; length++) {
      byte[] truncated = Arrays.copyOf(blob, length);
      assertThatThrownBy(() -> SqliteJsonb.text(truncated))
          .isInstanceOf(JsonScanner.MalformedJsonException.class);
    }
  }
}
