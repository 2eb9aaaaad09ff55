package dev.verdigris.node.peers;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ChunkSizeTest {
  private static final long MILLI = 1_000_000;

  private final ChunkSize size = new ChunkSize();

  /// Returns the chunk size after sending full chunks over a link with the given throughput.
  private int sizeAfter(int chunks, long bytesPerSecond) {
    for (int i = 0; i < chunks; i++) {
      size.recordWriteTime(1_000 * MILLI * size.bytes() / bytesPerSecond);
    }
    return size.bytes();
  }

  @Test
  void chunkSizeFollowsLinkThroughput() {
    assertThat(sizeAfter(10, 100_000_000)).isEqualTo(ChunkSize.BYTES_MAX);
    assertThat(sizeAfter(10, 50_000)).isBetween(2_500, 10_000);
    assertThat(sizeAfter(10, 1_000)).isEqualTo(ChunkSize.BYTES_MIN);
    assertThat(sizeAfter(10, 100_000_000)).isEqualTo(ChunkSize.BYTES_MAX);
  }
}
