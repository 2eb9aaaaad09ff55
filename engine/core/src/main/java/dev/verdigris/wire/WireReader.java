package dev.verdigris.wire;

import dev.verdigris.model.MalformedMessageException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Reads an untrusted frame. It allocates memory only after checking that the corresponding bytes
/// are present.
///
/// Each method takes the name of the field that it reads, for use in exception messages.
final class WireReader {
  private static final VarHandle BIG_ENDIAN_LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private final byte[] bytes;
  private int at;

  /// The end offset of the innermost section.
  private int limit;

  private int skipped;
  private int rangesLeft = WireFormat.RANGES_PER_MESSAGE_MAX;

  WireReader(byte[] bytes) {
    this.bytes = bytes;
    limit = bytes.length;
  }

  int remaining() {
    return limit - at;
  }

  /// Returns the number of elements skipped because their kind is unknown.
  int skipped() {
    return skipped;
  }

  void countSkipped() {
    skipped++;
  }

  /// Counts ranges against the limit for the whole message.
  void countRanges(int count) throws MalformedMessageException {
    if (count > rangesLeft) {
      throw new MalformedMessageException(
          "message exceeds the limit of " + WireFormat.RANGES_PER_MESSAGE_MAX + " ranges");
    }
    rangesLeft -= count;
  }

  int u8(String field) throws MalformedMessageException {
    requireBytes(1, field);
    return bytes[at++] & 0xff;
  }

  int u16(String field) throws MalformedMessageException {
    requireBytes(2, field);
    return (bytes[at++] & 0xff) << 8 | bytes[at++] & 0xff;
  }

  long fixed64(String field) throws MalformedMessageException {
    requireBytes(Long.BYTES, field);
    long value = (long) BIG_ENDIAN_LONG.get(bytes, at);
    at += Long.BYTES;
    return value;
  }

  /// Reads a varint. Only the shortest encoding is accepted, so equal messages have equal bytes.
  long varint(String field) throws MalformedMessageException {
    requireBytes(1, field);
    byte first = bytes[at++];
    return first >= 0 ? first : longVarint(first, field);
  }

  private long longVarint(byte first, String field) throws MalformedMessageException {
    long value = first & 0x7f;
    for (int shift = 7; shift < Long.SIZE; shift += 7) {
      requireBytes(1, field);
      byte next = bytes[at++];
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        boolean overlong = next == 0;
        boolean over64Bits = shift == 63 && next != 1;
        if (overlong || over64Bits) {
          throw new MalformedMessageException("final byte of the varint for " + field, next);
        }
        return value;
      }
    }
    throw new MalformedMessageException("varint for " + field + " is longer than 10 bytes");
  }

  long signed(String field) throws MalformedMessageException {
    long zigzag = varint(field);
    return zigzag >>> 1 ^ -(zigzag & 1);
  }

  long counter(String field) throws MalformedMessageException {
    long value = varint(field);
    if (value < 0 || value > WireFormat.COUNTER_MAX) {
      throw new MalformedMessageException(field, value);
    }
    return value;
  }

  /// Reads an element count.
  ///
  /// @param bytesEach the minimum encoded size of one element; at least 1
  int count(int max, int bytesEach, String field) throws MalformedMessageException {
    long count = varint(field);
    if (count < 0 || count > max || count > remaining() / bytesEach) {
      throw new MalformedMessageException("number of " + field, count);
    }
    return (int) count;
  }

  byte[] raw(int length, String field) throws MalformedMessageException {
    requireBytes(length, field);
    at += length;
    return Arrays.copyOfRange(bytes, at - length, at);
  }

  byte[] lengthAndBytes(int max, String field) throws MalformedMessageException {
    return raw(count(max, 1, field), field);
  }

  /// Reads a length and that much UTF-8. Invalid bytes are rejected, because their replacement
  /// characters would be longer, and the text could then exceed its limit when it is sent on.
  String text(int bytesMax, String field) throws MalformedMessageException {
    byte[] utf8 = lengthAndBytes(bytesMax, field);
    var text = new String(utf8, StandardCharsets.UTF_8);
    if (!Arrays.equals(text.getBytes(StandardCharsets.UTF_8), utf8)) {
      throw new MalformedMessageException("invalid UTF-8 in " + field);
    }
    return text;
  }

  /// Enters a length-prefixed section. Pass the result to [#leaveSection].
  int enterSection(String field) throws MalformedMessageException {
    int length = count(Integer.MAX_VALUE, 1, field);
    int outer = limit;
    limit = at + length;
    return outer;
  }

  /// Skips the rest of the section, which contains fields added by a newer release.
  void leaveSection(int outer) {
    at = limit;
    limit = outer;
  }

  private void requireBytes(int count, String field) throws MalformedMessageException {
    if (count > limit - at) {
      throw new MalformedMessageException(field + " is truncated at byte " + at);
    }
  }
}
