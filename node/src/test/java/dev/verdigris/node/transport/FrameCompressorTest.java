package dev.verdigris.node.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.wire.WireFormat;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FrameCompressorTest {
  private static final byte[] ROWS =
      IntStream.range(0, 200)
          .mapToObj(i -> "row " + i * i + ";")
          .collect(Collectors.joining())
          .getBytes(StandardCharsets.UTF_8);

  /// The type byte, then [#ROWS] as compressed by zstd 1.5.7. Frames from earlier releases must
  /// remain readable.
  private static final String COMPRESSED_HEX =
      "03"
          + "28b52ffd603e069d0f00b6e03e12b0a59003075492804d76eea4cc743c1277023b0039003700"
          + "345f9aec48919ac517b2f0c2a20b2e3669b1d1259643a9495228e499fe32115bc2c2db5666c7"
          + "79d83ce37621bd9e9a61d654818001802002010380aa34497ac8a12e14a1f884273adac4f0af"
          + "effebbbe918a38c8502621e4f7c40eae3b3fbc0922c1411ac6708546985a3af76d60d7897ad8"
          + "7312d3956c856343fc16db62b4b0266a93584cb1d14c1bf3e9ef3032b774158918bba7fd2031"
          + "4841af5c55aa8632558a9a49a630719a2e5901028587b161fc54cf38696127f4cdd7742003cb"
          + "50329c7cc989b48c1d1be32d8ea24cd0415970337b9875b3efdb270bb2dd73e74d58580880c6"
          + "a81030c9b91d20231119ea06101a4fbb0171e4950de346cab79bfca0c55b225f0d47f2df34e3"
          + "8806e64c857fd24ad8c5dae39debd0232a4e1b4fbc9b60ce12e9282123e47dc0cfe788697c0c"
          + "f8eaf99fee6b299d3059f92b5f6bae0a86bae3a76e034e6aee0d2e8fbea6ec1152d303b155e5"
          + "6cfafe989fb9a7e939f90778687b5af7d18be630e47678ec41b462155fa878218e6a026b0f18"
          + "c7d0e05e5955e4dc1e549546290ee8c46e4443d04b5a6026ac798803a4c1536e91ecd40d7a08"
          + "2d841d7c0d84dcc675d05a90a4120eeba46c410a2ab480068956cccae8b49c6e7ce3f4e04184"
          + "1cbfc3080402410e2a0808c0059c14";

  private static final int BYTES_MAX = WireFormat.PUSH_BYTES_MAX;

  private static byte[] compress(byte[] frame) {
    try (var compressor = new FrameCompressor()) {
      return compressor.compress(frame);
    }
  }

  private static byte[] random(int bytes) {
    var noise = new byte[bytes];
    new SplittableRandom(1).nextBytes(noise);
    noise[0] = WireFormat.COMPRESSED + 1;
    return noise;
  }

  @Test
  void compressedFrameRoundTrips() throws MalformedMessageException {
    assertThat(compress(ROWS)).hasSizeLessThan(ROWS.length / 2);
    assertThat(FrameCompressor.decompress(compress(ROWS), BYTES_MAX)).isEqualTo(ROWS);
    assertThat(FrameCompressor.decompress(HexFormat.of().parseHex(COMPRESSED_HEX), BYTES_MAX))
        .isEqualTo(ROWS);
  }

  @Test
  void smallOrIncompressibleFramesAreSentUncompressed() throws MalformedMessageException {
    byte[] small = Arrays.copyOf(ROWS, FrameCompressor.FRAME_BYTES_MIN - 1);
    byte[] noise = random(100_000);
    assertThat(compress(small)).isSameAs(small);
    assertThat(compress(noise)).isSameAs(noise);
    assertThat(FrameCompressor.decompress(noise, BYTES_MAX)).isSameAs(noise);
  }

  @Test
  void rejectsDecompressionBombs() {
    var zeros = new byte[5_000_000];
    assertThat(compress(zeros))
        .as("the receiver would reject this compression ratio")
        .isSameAs(zeros);
    byte[] bomb = com.github.luben.zstd.Zstd.compress(zeros);
    var message = new byte[1 + bomb.length];
    message[0] = WireFormat.COMPRESSED;
    System.arraycopy(bomb, 0, message, 1, bomb.length);
    assertThatThrownBy(() -> FrameCompressor.decompress(message, BYTES_MAX))
        .isInstanceOf(MalformedMessageException.class);
    assertThatThrownBy(() -> FrameCompressor.decompress(compress(ROWS), ROWS.length - 1))
        .isInstanceOf(MalformedMessageException.class);
  }

  @Test
  void corruptFramesThrowOnlyMalformedMessage() {
    byte[] compressed = compress(ROWS);
    var random = new SplittableRandom(7);
    for (int i = 0; i < 5_000; i++) {
      byte[] corrupt = Arrays.copyOf(compressed, 1 + random.nextInt(compressed.length));
      for (int flips = random.nextInt(4); flips >= 0; flips--) {
        corrupt[random.nextInt(corrupt.length)] ^= (byte) (1 << random.nextInt(8));
      }
      corrupt[0] = WireFormat.COMPRESSED;
      try {
        assertThat(FrameCompressor.decompress(corrupt, BYTES_MAX))
            .hasSizeLessThanOrEqualTo(FrameCompressor.RATIO_MAX * (corrupt.length + 1));
      } catch (MalformedMessageException _) {
        // Expected for most corruptions.
      }
    }
  }
}
