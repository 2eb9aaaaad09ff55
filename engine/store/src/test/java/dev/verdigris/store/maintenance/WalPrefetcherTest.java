package dev.verdigris.store.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WalPrefetcherTest {
  private static final long AHEAD = WalPrefetcher.AHEAD_BYTES;

  @TempDir private Path folder;

  @Test
  void eachPartIsReadOnceInARoundBeforeTheWriterIsThere() throws IOException {
    try (var log = new RandomAccessFile(folder.resolve("db-wal").toFile(), "rw")) {
      log.setLength(2 * AHEAD + 100);
    }
    var ahead = new WalPrefetcher(folder.resolve("db"));

    assertThat(ahead.prefetch(0)).isEqualTo(AHEAD);
    assertThat(ahead.prefetch(AHEAD / 2)).isZero();
    assertThat(ahead.prefetch(AHEAD * 3 / 4)).isEqualTo(AHEAD * 3 / 4);
    assertThat(ahead.prefetch(2 * AHEAD)).as("the writer was faster").isEqualTo(100);
    assertThat(ahead.prefetch(0)).as("the log was begun anew").isEqualTo(AHEAD);
  }

  @Test
  void aLogThatCannotBeReadIsNotTriedAgainAtEachCommit() {
    var ahead = new WalPrefetcher(folder.resolve("absent"));

    assertThat(ahead.prefetch(0)).isZero();
    assertThat(ahead.isDue(4096)).isFalse();
  }
}
