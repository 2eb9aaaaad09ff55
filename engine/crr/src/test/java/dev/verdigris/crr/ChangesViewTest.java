package dev.verdigris.crr;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.tables.Affinity;
import dev.verdigris.crr.tables.ChangesView;
import dev.verdigris.crr.tables.KeyNormalization;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Storage;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChangesViewTest {
  @Test
  void createsViewsForMoreTablesThanSqliteAllowsInOneUnion() {
    List<ReplicatedTable> tables =
        IntStream.range(0, 1_200)
            .mapToObj(i ->
                new ReplicatedTable(
                    i,
                    "t" + i,
                    List.of("id"),
                    List.of(KeyNormalization.EXACT),
                    List.of(Affinity.NONE),
                    List.of("a"),
                    List.of(new Storage(Affinity.NONE, false)),
                    1,
                    true,
                    new BitSet(),
                    new BitSet(),
                    1))
            .toList();
    try (var connection = Connection.openMemory()) {
      ChangesView.create(connection, tables);
      try (Statement views = connection.prepare("SELECT count(*) FROM sqlite_schema")) {
        views.step();
        assertThat(views.columnLong(0)).isEqualTo(2);
      }
    }
  }
}
