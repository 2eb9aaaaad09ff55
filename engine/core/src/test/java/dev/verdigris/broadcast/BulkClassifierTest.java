package dev.verdigris.broadcast;

import static dev.verdigris.model.Samples.actor;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BulkClassifierTest {
  private final BulkClassifier classifier = new BulkClassifier(BulkClassifier.Limits.DEFAULT);
  private Moment now = Moment.START;

  private boolean isBulk(String table, int rows, int columns, int valueBytes) {
    var changes = new ArrayList<Change>();
    var value = new SqlValue.Blob(new byte[valueBytes]);
    for (int row = 0; row < rows; row++) {
      PackedKey key = PackedKey.pack(List.of(SqlValue.of(row)));
      for (int column = 0; column < columns; column++) {
        changes.add(new Change(table, key, "column" + column, value, 1, 1, new Seq(row)));
      }
    }
    var last = new Seq(rows - 1);
    return classifier.isBulk(
        new Changeset.Full(
            actor(1), new DbVersion(1), changes, SeqRange.upTo(last), last, Timestamp.ZERO),
        now);
  }

  @Test
  void deploymentOfSomeHundredRoutesIsSmall() {
    assertThat(isBulk("routes", 400, 8, 6)).isFalse();
    assertThat(isBulk("documents", 20, 1, 4_000)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 40, 150})
  void importInSmallTransactionsIsBulkAndRoutesOfItsWriterAreNot(int tables) {
    int small = 0;
    for (int i = 0; i < 3_000; i++) { // 60 MB in 30 s
      now = now.plus(Duration.ofMillis(10));
      small += isBulk("table" + i % tables, 20, 1, 1_000) ? 0 : 1;
      if (i % 10 == 0) {
        assertThat(isBulk("routes", 1, 8, 10)).isFalse();
      }
    }

    assertThat(small).isLessThan(3_000 / 5);
  }
}
