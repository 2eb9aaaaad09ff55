package dev.verdigris.live.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Connection;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyRangeTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          t WHERE id BETWEEN 2 AND 4                       | 2 | 4
          t WHERE id >= -1 AND a > 3 AND id <= 1           | -1 | 1
          t WHERE id > 5 AND id > 2                        | 5 | 9
          t WHERE id BETWEEN a AND 4                       | -9 | 4
          u JOIN t ON a = name WHERE id <= 4               | -9 | 4
          t WHERE id NOT BETWEEN 2 AND 4                   | -9 | 9
          t WHERE id > 5 OR a > 5                          | -9 | 9
          t WHERE id < 'x' AND -id > 2                     | -9 | 9
          t LEFT JOIN u ON id > 5 AND name = a             | -9 | 9
          """)
  void derivesRangeFromKeyComparisons(String from, long first, long last) {
    KeyRange range = range(from, "t");

    assertThat(
            LongStream.rangeClosed(-9, 9)
                .filter(id -> range.mayContain(List.of(SqlValue.of(id))))
                .toArray())
        .isEqualTo(LongStream.rangeClosed(first, last).toArray());
  }

  @Test
  void nonIntegerComparisonsDoNotRestrictRange() {
    assertThat(range("u WHERE name > 5", "u")).isEqualTo(KeyRange.ALL);
    assertThat(range("t WHERE id > 5", "t").mayContain(List.of(SqlValue.of("x")))).isTrue();
  }

  @Test
  void supportsFull64BitKeys() {
    assertThat(range("t WHERE id = 1541815603606036480", "t"))
        .isEqualTo(new KeyRange(1541815603606036480L, 1541815603606036480L));
    assertThat(range("t WHERE id BETWEEN -9223372036854775807 AND 9223372036854775806", "t"))
        .isEqualTo(new KeyRange(Long.MIN_VALUE + 1, Long.MAX_VALUE - 1));
    assertThat(range("t WHERE id < 9223372036854775808 AND id > 0x10", "t"))
        .isEqualTo(KeyRange.ALL);
  }

  private static KeyRange range(String from, String table) {
    try (var database = Connection.openMemory()) {
      database.exec(
          "CREATE TABLE t(id INTEGER NOT NULL PRIMARY KEY, a) WITHOUT ROWID;"
              + "CREATE TABLE u(name TEXT NOT NULL PRIMARY KEY)");
      Plan plan =
          Planner.plan(
                  "SELECT * FROM " + from,
                  Catalog.read(database, List.of("t", "u")),
                  new FullScanDetector(database))
              .plan();
      return ((Probe.SameKey) plan.tableProbes().getOrDefault(table, List.of()).getFirst()).range();
    }
  }
}
