package dev.verdigris.wire;

import static dev.verdigris.wire.WireWriter.DEFERRED_BYTES_MIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Arrays;
import java.util.Random;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

class WireWriterTest {
  @Test
  void deferredArraysDoNotChangeTheEncoding() {
    for (long seed = 0; seed < 40; seed++) {
      var whole = new WireWriter(1, 1 << 30);
      var bytewise = new WireWriter(1, 1 << 30);
      write(whole, new Random(seed), 3, WireWriter::raw);
      write(bytewise, new Random(seed), 3, WireWriterTest::writeBytewise);

      assertThat(whole.size()).as("seed %d", seed).isEqualTo(bytewise.size());
      assertThat(Arrays.mismatch(whole.toBytes(), bytewise.toBytes()))
          .as("seed %d", seed)
          .isNegative();
    }
  }

  @Test
  void deferredArraysCountTowardsTheLimit() {
    var out = new WireWriter(1, DEFERRED_BYTES_MIN);
    out.raw(new byte[DEFERRED_BYTES_MIN]);
    assertThat(out.bufferedBytes()).isZero();
    assertThat(out.toBytes()).hasSize(DEFERRED_BYTES_MIN);

    out.u8(0);
    assertThatIllegalArgumentException().isThrownBy(out::toBytes);
  }

  private static void writeBytewise(WireWriter out, byte[] bytes) {
    for (byte each : bytes) {
      out.u8(each);
    }
  }

  /// Writes a random tree of numbers, arrays, sections and appended writers.
  private static void write(
      WireWriter out, Random random, int depth, BiConsumer<WireWriter, byte[]> raw) {
    for (int left = random.nextInt(6); left > 0; left--) {
      switch (random.nextInt(depth == 0 ? 2 : 4)) {
        case 0 -> out.varint(random.nextLong());
        case 1 -> {
          var bytes = new byte[DEFERRED_BYTES_MIN - 1 + random.nextInt(4)];
          random.nextBytes(bytes);
          raw.accept(out, bytes);
        }
        case 2 -> {
          int start = out.beginSection();
          write(out, random, depth - 1, raw);
          out.endSection(start);
        }
        default -> {
          var inner = new WireWriter(1, 1 << 30);
          write(inner, random, depth - 1, raw);
          out.append(inner);
        }
      }
    }
  }
}
