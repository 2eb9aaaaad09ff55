package dev.verdigris.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InterruptibleSortsTest {
  /// Has 8 MB, which is more than the page cache.
  private static final String TABLE =
      "TABLE t AS SELECT randomblob(2e6) AS v FROM json_each('[1,2,3,4]')";

  @AfterEach
  void removeCondition() {
    InterruptibleSorts.stopWhen(null);
  }

  @Test
  void interruptedWriteChangesNothingAndCanBeRepeated(@TempDir Path directory) {
    try (Connection db = Connection.open(directory.resolve("db"), OpenMode.READ_WRITE_CREATE)) {
      db.exec("CREATE " + TABLE);
      InterruptibleSorts.stopWhen(() -> true);
      assertThatThrownBy(() -> db.exec("CREATE INDEX i ON t (v)"))
          .isInstanceOfSatisfying(
              SqliteException.class, failure -> assertThat(failure.isInterrupted()).isTrue());

      InterruptibleSorts.stopWhen(() -> false);
      db.exec("CREATE INDEX i ON t (v)");

      assertThat(db.query("SELECT integrity_check = 'ok' FROM pragma_integrity_check").number())
          .isOne();
    }
  }

  @Test
  void rollbackOfATemporaryTableIsNotInterrupted(@TempDir Path directory) {
    try (Connection db = Connection.open(directory.resolve("db"), OpenMode.READ_WRITE_CREATE)) {
      db.exec("CREATE TEMP " + TABLE);
      db.exec("BEGIN; UPDATE t SET v = zeroblob(2e6)");
      InterruptibleSorts.stopWhen(() -> true);

      db.exec("ROLLBACK");

      assertThat(db.query("SELECT count(*) FROM t WHERE v <> zeroblob(2e6)").number()).isEqualTo(4);
    }
  }
}
