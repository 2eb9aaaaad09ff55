package dev.verdigris.crr.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares [Affinity] with SQLite's actual behaviour.
class AffinityTest {
  private static final List<String> TEXTS =
      List.of(
          "",
          "x",
          "7",
          "007",
          " 5",
          "5 ",
          "\t5\n",
          "+7",
          "-7",
          "--7",
          "1.0",
          ".5",
          "5.",
          ".",
          "-",
          "1e3",
          "1E+3",
          "1e-3",
          "1e",
          "1e+",
          "e3",
          "0x1f",
          "1_000",
          "2024-01-01",
          "12:30",
          "1 2",
          "inf",
          "nan",
          "1e999",
          "9007199254740993",
          "9223372036854775807",
          "9223372036854775808",
          "123456789012345678901234567890",
          "0.1",
          "0.30000000000000004",
          "1.7976931348623157e308",
          "\0007",
          "7\000",
          "7\000x",
          "٣");

  private static final String NUMBER_CHARACTERS = "0123456789++--...eEE  \t\0x";

  private static final List<SqlValue> NUMBERS =
      List.of(
          SqlValue.NULL,
          SqlValue.of(0),
          SqlValue.of(7),
          SqlValue.of(-1),
          SqlValue.of(9007199254740993L),
          SqlValue.of(Long.MAX_VALUE),
          SqlValue.of(Long.MIN_VALUE),
          SqlValue.of(1.0),
          SqlValue.of(0.0),
          SqlValue.of(-0.0),
          SqlValue.of(1.5),
          SqlValue.of(1e18),
          SqlValue.of(0x1p62),
          SqlValue.of(0x1p63),
          SqlValue.of(-0x1p63),
          SqlValue.of(1e300),
          SqlValue.of(Double.POSITIVE_INFINITY),
          SqlValue.of(Double.MIN_VALUE),
          SqlValue.ofBlob(new byte[] {'7'}));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "BLOB",
        "ANY",
        "TEXT",
        "VARCHAR(9)",
        "clob",
        "INTEGER",
        "BIGINT",
        "CHARINT",
        "NUMERIC",
        "DATETIME",
        "BOOLEAN",
        "REAL",
        "DOUBLE",
        "float",
        "FLOATING POINT",
        "STRICT ANY",
        "STRICT TEXT",
        "STRICT INTEGER",
        "STRICT REAL"
      })
  void predictsSqliteConversions(String type) {
    boolean strict = type.startsWith("STRICT ");
    String name = strict ? type.substring("STRICT ".length()) : type;
    Affinity affinity = Affinity.of(name, strict);
    var values = new ArrayList<>(NUMBERS);
    TEXTS.forEach(text -> values.add(SqlValue.of(text)));
    var random = new Random(7);
    for (int i = 0; i < 2_000; i++) {
      values.add(
          SqlValue.of(
              random
                  .ints(1 + random.nextInt(6), 0, NUMBER_CHARACTERS.length())
                  .mapToObj(at -> NUMBER_CHARACTERS.substring(at, at + 1))
                  .collect(Collectors.joining())));
    }
    try (var connection = Connection.openMemory();
        var sql = new EngineSql(connection)) {
      connection.exec("CREATE TABLE t(v " + name + ")" + (strict ? " STRICT" : ""));
      for (SqlValue value : values) {
        SqlValue stored = stored(connection, value);
        if (stored == null) {
          continue; // rejected by a STRICT type
        }
        assertThat(affinity.alters(value))
            .as("%s becomes %s", value, stored)
            .isEqualTo(!stored.equals(value));
        assertThat(affinity.stored(sql, value)).isEqualTo(stored);
      }
    }
  }

  private static @Nullable SqlValue stored(Connection connection, SqlValue value) {
    connection.exec("DELETE FROM t");
    try (Statement insert = connection.prepare("INSERT OR IGNORE INTO t VALUES (?1)");
        Statement row = connection.prepare("SELECT v FROM t")) {
      try {
        SqlValues.bind(insert, 1, value).run();
      } catch (SqliteException rejected) {
        return null;
      }
      return row.step() ? SqlValues.read(row, 0) : null;
    }
  }
}
