package dev.verdigris.store.reader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.database.Eventually;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReaderPoolTest {
  @Test
  void idleReaderClosesItsConnectionOnRequestAndReopensIt(@TempDir Path directory) {
    Path file = directory.resolve("db");
    try (Connection writer = Connection.open(file, OpenMode.READ_WRITE_CREATE);
        var pool = new ReaderPool("reader", new ReaderFactory(file, _ -> {}), 1, 64)) {
      writer.exec("CREATE TABLE t AS SELECT 7");
      Connection first = read(pool);
      assertThat(read(pool)).isSameAs(first);

      // Requests and reads alternate, because a reader that finds a job keeps its connection.
      var polls = new AtomicInteger();
      Eventually.await()
          .untilAsserted(() -> {
            if (polls.getAndIncrement() % 2 == 0) {
              pool.closeIdleConnections();
              fail("not read yet");
            }
            assertThat(read(pool)).isNotSameAs(first);
          });
    }
  }

  private static Connection read(ReaderPool pool) {
    return pool.call(
        Deadline.NONE,
        reader -> {
          assertThat(reader.connection().query("SELECT * FROM t").number()).isEqualTo(7);
          return reader.connection();
        });
  }
}
