package dev.verdigris.consul;

import dev.verdigris.hash.SeaHash;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/// Takes values in the form in which Rust hashes them, and so Corrosion does.
final class Fingerprint {
  private static final int END_OF_TEXT = 0xff;

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  /// Text with a mark at its end.
  Fingerprint text(String text) {
    raw(text);
    bytes.write(END_OF_TEXT);
    return this;
  }

  Fingerprint raw(String text) {
    bytes.writeBytes(text.getBytes(StandardCharsets.UTF_8));
    return this;
  }

  /// The least significant byte first.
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
