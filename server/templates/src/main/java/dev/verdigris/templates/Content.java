package dev.verdigris.templates;

import java.nio.charset.StandardCharsets;

/// The bytes of an output file. They may be large, so only the [Digest] is kept between renderings.
final class Content {
  private final byte[] bytes;
  private final Digest digest;

  Content(byte[] bytes) {
    this.bytes = bytes;
    this.digest = Digest.of(bytes);
  }

  static Content of(String text) {
    return new Content(text.getBytes(StandardCharsets.UTF_8));
  }

  /// Returns the bytes, which the caller must not change.
  byte[] bytes() {
    return bytes;
  }

  Digest digest() {
    return digest;
  }
}
