package dev.verdigris.crr.tables;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TouchedRowsTest {
  @Test
  void listsEachRowOnceInInsertionOrderAcrossTruncations() {
    var rows = new TouchedRows();
    for (long seed = 0; seed < 200; seed++) {
      var random = new Random(seed);
      var expected = new ArrayList<String>();
      int sortedPrefix = random.nextInt(100);
      for (int i = 0; i < 300; i++) {
        int table = i < sortedPrefix ? 1 : 1 + random.nextInt(2);
        byte[] key =
            i < sortedPrefix
                ? new byte[] {1, (byte) i}
                : new byte[] {(byte) random.nextInt(2), (byte) random.nextInt(100)};
        String row = table + Arrays.toString(key);
        if (!expected.contains(row)) {
          expected.add(row);
        }
        assertThat(rows.add(table, key, key.length))
            .as("seed %d, touch %d", seed, i)
            .isEqualTo(expected.indexOf(row));
        if (random.nextInt(50) == 0) {
          int kept = expected.size() - random.nextInt(Math.min(5, expected.size()));
          expected.subList(kept, expected.size()).clear();
          rows.truncate(kept);
        }
      }
      assertThat(format(rows)).as("seed %d", seed).isEqualTo(List.copyOf(expected));
      rows.clear();
    }
  }

  private static List<String> format(TouchedRows rows) {
    return IntStream.range(0, rows.count())
        .mapToObj(row ->
            rows.table(row)
                + Arrays.toString(
                    Arrays.copyOfRange(rows.keyBytes(), rows.keyStart(row), rows.keyEnd(row))))
        .toList();
  }
}
