package dev.verdigris.store.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WalPrefetcherTest {
  private static final long AHEAD = WalPrefetcher.AHEAD_BYTES;

  @TempDir private Path directory;

  @Test
  void eachRangeIsReadOnceAheadOfTheWriter() throws IOException {
    try (var log = new RandomAccessFile(directory.resolve("db-wal").toFile(), "rw")) {
      log.setLength(2 * AHEAD + 100);
    }
    var prefetcher = new WalPrefetcher(directory.resolve("db"));

    assertThat(prefetcher.prefetch(0)).isEqualTo(AHEAD);
    assertThat(prefetcher.prefetch(AHEAD / 2)).isZero();
    assertThat(prefetcher.prefetch(AHEAD * 3 / 4)).isEqualTo(AHEAD * 3 / 4);
    assertThat(prefetcher.prefetch(2 * AHEAD)).as("the writer was faster").isEqualTo(100);
    assertThat(prefetcher.prefetch(0)).as("the log was restarted").isEqualTo(AHEAD);
  }

  @Test
  void unreadableLogIsNotRetriedOnEveryCommit() {
    var prefetcher = new WalPrefetcher(directory.resolve("absent"));

    assertThat(prefetcher.prefetch(0)).isZero();
    assertThat(prefetcher.isDue(4096)).isFalse();
  }
}
