package dev.verdigris.node.peers;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ChunkSizeTest {
  private static final long MILLI = 1_000_000;

  private final ChunkSize size = new ChunkSize();

  /// Returns the chunk size after sending full chunks over a link with the given throughput.
  private int after(int chunks, long bytesPerSecond) {
    for (int i = 0; i < chunks; i++) {
      size.took(1_000 * MILLI * size.bytes() / bytesPerSecond);
    }
    return size.bytes();
  }

  @Test
  void aFastPeerGetsLargeChunksAndASlowOneSmallOnes() {
    assertThat(after(10, 100_000_000)).isEqualTo(ChunkSize.BYTES_MAX);
    assertThat(after(10, 50_000)).isBetween(2_500, 10_000);
    assertThat(after(10, 1_000)).isEqualTo(ChunkSize.BYTES_MIN);
    assertThat(after(10, 100_000_000)).isEqualTo(ChunkSize.BYTES_MAX);
  }
}
