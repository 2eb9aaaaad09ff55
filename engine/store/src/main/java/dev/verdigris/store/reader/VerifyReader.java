package dev.verdigris.store.reader;

import dev.verdigris.crr.verify.ContentReader;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReplicaConfig;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The reader thread for the comparison with peers. Its scans would delay sync and broadcast on the
/// internal reader, and would evict that reader's cached pages. Thread-safe.
final class VerifyReader implements AutoCloseable {
  private final ReaderPool pool;

  // Confined to the pool's only thread.
  private ReaderPool.@Nullable Reader contentSource;
  private @Nullable ContentReader content;

  VerifyReader(ReaderFactory factory) {
    pool = new ReaderPool("verify-reader", factory, 1, ReplicaConfig.CACHE_KIB_MIN);
  }

  <T> T read(Function<ContentReader, T> work) {
    return pool.<T, RuntimeException>call(
        Deadline.NONE,
        reader -> {
          if (content == null || contentSource != reader) {
            contentSource = reader;
            content = new ContentReader(reader.sql());
          }
          return work.apply(content);
        });
  }

  void closeIdleConnection() {
    pool.closeIdleConnections();
  }

  @Override
  public void close() {
    pool.close();
  }
}
