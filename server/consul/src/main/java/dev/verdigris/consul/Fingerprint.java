package dev.verdigris.consul;

import dev.verdigris.hash.SeaHash;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/// Computes a SeaHash over values encoded as Rust's `Hash` trait encodes them, so that the result
/// equals Corrosion's.
final class Fingerprint {
  private static final int END_OF_TEXT = 0xff;

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  /// Appends a string followed by a terminator byte.
  Fingerprint text(String text) {
    raw(text);
    bytes.write(END_OF_TEXT);
    return this;
  }

  Fingerprint raw(String text) {
    bytes.writeBytes(text.getBytes(StandardCharsets.UTF_8));
    return this;
  }

  /// Appends an integer in little-endian byte order.
  Fingerprint number(long value, int length) {
    for (int i = 0; i < length; i++) {
      bytes.write((int) (value >>> 8 * i));
    }
    return this;
  }

  long hash() {
    return SeaHash.of(bytes.toByteArray());
  }
}
