package dev.verdigris.postgres.types;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.CharBuffer;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/// Validates text for PostgreSQL, which requires well-formed UTF-8 without zero bytes.
final class Utf8Validator {
  private static final ValueLayout.OfLong WORD =
      ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
  private static final long EVERY_BYTE = 0x0101_0101_0101_0101L;
  private static final long HIGH_BITS = 0x8080_8080_8080_8080L;
  private static final int DECODED_CHARS = 256;

  private Utf8Validator() {}

  /// @throws InvalidValueException if the bytes are malformed or contain a zero byte
  static void require(MemorySegment utf8) {
    long size = utf8.byteSize();
    long at = 0;
    while (at + Long.BYTES <= size && isNonZeroAscii(utf8.get(WORD, at))) {
      at += Long.BYTES;
    }
    while (at < size && utf8.get(ValueLayout.JAVA_BYTE, at) > 0) {
      at++;
    }
    if (at < size) {
      decode(utf8.asSlice(at).asByteBuffer());
    }
  }

  /// Returns whether none of the eight bytes is zero or above 0x7f. Subtracting one from each byte
  /// sets the high bit of any byte that was zero.
  private static boolean isNonZeroAscii(long word) {
    return ((word | word - EVERY_BYTE) & HIGH_BITS) == 0;
  }

  private static void decode(ByteBuffer utf8) {
    var decoder = StandardCharsets.UTF_8.newDecoder();
    CharBuffer chars = CharBuffer.allocate(DECODED_CHARS);
    CoderResult result;
    do {
      result = decoder.decode(utf8, chars.clear(), true);
      if (chars.flip().chars().anyMatch(c -> c == 0)) {
        throw malformed("0x00");
      }
    } while (result.isOverflow());
    if (result.isError()) {
      var bytes = new StringBuilder();
      for (int i = 0; i < result.length(); i++) {
        bytes.append(i == 0 ? "" : " ").append("0x%02x".formatted(utf8.get(utf8.position() + i)));
      }
      throw malformed(bytes.toString());
    }
  }

  private static InvalidValueException malformed(String bytes) {
    return new InvalidValueException(
        InvalidValueException.BAD_CHARACTERS,
        "invalid byte sequence for encoding \"UTF8\": " + bytes);
  }
}
