package dev.verdigris.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class JsonBytesTest {
  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("verdigris.json.seeds", 4));
  }

  @ParameterizedTest
  @CsvSource({
    "1.0,1.0",
    "0.1,0.1",
    "-0.0,-0.0",
    "0.0,0.0",
    "1e15,1000000000000000.0",
    "1e16,1e16",
    "123456789012345680,1.2345678901234568e17",
    "5e-8,5e-8",
    "1e-5,0.00001",
    "1.5e-5,0.000015",
    "1e-6,1e-6",
    "-1234.5,-1234.5",
    "1.7976931348623157e308," + "1.7976931348623157e308",
    "9007199254740993,9007199254740992.0",
    "1e22,1e22",
    "12345678901234.5,12345678901234.5",
    "NaN,null",
    "Infinity,9e999",
    "-Infinity,-9e999"
  })
  void formatsRealsLikeCorrosionAndSqlite(double value, String text) {
    assertThat(RealText.of(value)).isEqualTo(text);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void realsRoundTripAndKeepRealSyntax(long seed) {
    var random = new Random(seed);
    for (int i = 0; i < 20_000; i++) {
      double value = Double.longBitsToDouble(random.nextLong());
      if (i % 2 == 0) {
        value = random.nextInt(2_000_000) / 1000.0 * Math.pow(10, random.nextInt(40) - 20);
      }
      String text = RealText.of(value);
      if (Double.isNaN(value)) {
        assertThat(text).isEqualTo("null");
      } else {
        assertThat(Double.doubleToLongBits(Double.parseDouble(text)))
            .as("seed %d: %s", seed, text)
            .isEqualTo(Double.doubleToLongBits(value));
        assertThat(text).matches("-?\\d+\\.\\d+|-?\\d(\\.\\d+)?e-?[1-9]\\d*");
      }
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void formatsIntegersExactly(long seed) {
    var random = new Random(seed);
    for (int i = 0; i < 2_000; i++) {
      long value = random.nextLong() >> random.nextInt(64);
      assertThat(text(new JsonBytes().number(value))).isEqualTo(Long.toString(value));
    }
    assertThat(text(new JsonBytes().number(Long.MIN_VALUE))).isEqualTo("-9223372036854775808");
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void acceptsStringOnlyIfValidUtf8(long seed) {
    var random = new Random(seed);
    for (int i = 0; i < 5_000; i++) {
      var bytes = new byte[random.nextInt(12)];
      random.nextBytes(bytes);
      if (random.nextBoolean()) {
        for (int j = 0; j < bytes.length; j++) {
          bytes[j] = (byte) (bytes[j] & 0x3f | (random.nextInt(3) == 0 ? 0xc0 : 0x80));
        }
      }
      byte[] reencoded = new String(bytes, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8);
      if (Arrays.equals(reencoded, bytes)) {
        assertThat(text(new JsonBytes().string(MemorySegment.ofArray(bytes)))).isNotEmpty();
      } else {
        assertThatThrownBy(() -> new JsonBytes().string(MemorySegment.ofArray(bytes)))
            .as("seed %d: %s", seed, Arrays.toString(bytes))
            .isInstanceOf(JsonBytes.MalformedTextException.class);
      }
    }
  }

  private static String text(JsonBytes json) {
    return new String(json.toByteArray(), StandardCharsets.UTF_8);
  }

  @Test
  void formatsDurationLikeEquivalentDouble() {
    var random = new SplittableRandom(1);
    for (long unit = 1; unit <= 10_000_000_000L; unit *= 10) {
      for (long count = 0; count < 1_100; count++) {
        for (long nanos : new long[] {count * unit, unit - count, random.nextLong(unit)}) {
          assertThat(new JsonBytes().seconds(nanos).toByteArray())
              .as("%d ns", nanos)
              .isEqualTo(new JsonBytes().number(nanos / 1e9).toByteArray());
        }
      }
    }
  }
}
