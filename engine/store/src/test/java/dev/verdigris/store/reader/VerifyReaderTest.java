package dev.verdigris.store.reader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.verdigris.crr.verify.ContentReader;
import dev.verdigris.model.ActorId;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.database.Eventually;
import dev.verdigris.store.database.Store;
import dev.verdigris.time.HybridClock;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VerifyReaderTest {
  @Test
  void readsAgainAfterItsConnectionWasClosedToFreeMemory(@TempDir Path directory) {
    Path file = directory.resolve("db");
    var config = StoreConfig.of(ReplicaConfig.file(file, new ActorId(0, 1)));
    try (Store store = Store.open(config, new HybridClock(() -> 1), _ -> {});
        var reader = new VerifyReader(new ReaderFactory(file, _ -> {}))) {
      store.applySchema(Deadline.NONE, List.of("CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY)"));
      ContentReader first = listTables(reader);

      // Requests and reads alternate, because a reader that finds a job keeps its connection.
      var polls = new AtomicInteger();
      Eventually.await()
          .untilAsserted(() -> {
            if (polls.getAndIncrement() % 2 == 0) {
              reader.closeIdleConnection();
              fail("not read yet");
            }
            assertThat(listTables(reader)).isNotSameAs(first);
          });
    }
  }

  private static ContentReader listTables(VerifyReader reader) {
    return reader.read(content -> {
      var list = (VerifyResponse.TableList) content.read(new VerifyRequest.ListTables());
      assertThat(list.tables()).hasSize(1);
      return content;
    });
  }
}
