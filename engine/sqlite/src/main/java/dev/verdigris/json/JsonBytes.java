package dev.verdigris.json;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// JSON as UTF-8 bytes in an array that grows: knows values, not structure.
///
/// Text that comes as UTF-8 is copied as a block and only looked at byte by byte when something in
/// it must be escaped or checked. Not thread-safe.
public final class JsonBytes {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long EVERY_BYTE = 0x0101_0101_0101_0101L;
  private static final long HIGH_BITS = 0x8080_8080_8080_8080L;
  private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] LONG_MIN = "-9223372036854775808".getBytes(StandardCharsets.US_ASCII);
  private static final int LONG_DIGITS_MAX = 20;
  private static final long NANOS_PER_SECOND = 1_000_000_000;
  private static final long NANOS_PER_MICRO = 1_000;

  /// Text that is not UTF-8.
  public static final class MalformedText extends RuntimeException {
    private static final long serialVersionUID = 1;

    MalformedText(int at) {
      super("invalid utf-8 sequence from index " + at, null, false, false);
    }
  }

  private byte[] bytes = new byte[256];
  private int length;

  /// Nothing yet.
  public JsonBytes() {}

  /// The bytes themselves, of which the first [#length] count, until more is appended.
  public byte[] array() {
    return bytes;
  }

  public int length() {
    return length;
  }

  public byte[] toByteArray() {
    return Arrays.copyOf(bytes, length);
  }

  public void clear() {
    length = 0;
  }

  /// Forgets what came after the first `toLength` bytes.
  public void truncate(int toLength) {
    length = toLength;
  }

  /// Appends a piece of JSON as it is.
  public JsonBytes raw(byte[] json) {
    reserve(json.length);
    System.arraycopy(json, 0, bytes, length, json.length);
    length += json.length;
    return this;
  }

  /// Appends what `json` has now.
  public JsonBytes raw(JsonBytes json) {
    reserve(json.length);
    System.arraycopy(json.bytes, 0, bytes, length, json.length);
    length += json.length;
    return this;
  }

  /// Appends a piece of JSON as it is, in ASCII.
  public JsonBytes raw(String json) {
    return raw(json.getBytes(StandardCharsets.US_ASCII));
  }

  public JsonBytes raw(char ascii) {
    reserve(1);
    bytes[length++] = (byte) ascii;
    return this;
  }

  public JsonBytes number(long value) {
    if (value == Long.MIN_VALUE) {
      return raw(LONG_MIN);
    }
    reserve(LONG_DIGITS_MAX);
    long left = value;
    if (left < 0) {
      bytes[length++] = '-';
      left = -left;
    }
    int digits = 1;
    for (long more = left; more >= 10; more /= 10) {
      digits++;
    }
    int at = length + digits;
    length = at;
    do {
      bytes[--at] = (byte) ('0' + left % 10);
      left /= 10;
    } while (left != 0);
    return this;
  }

  /// Appends a number that stays recognisable as a real; null if it is not finite, since some
  /// parsers refuse the whole of a text that has a number too large for a double.
  public JsonBytes number(double value) {
    return raw(Double.isFinite(value) ? RealText.of(value) : "null");
  }

  /// Appends a time as [#number(double)] would its seconds. From a microsecond to a second, as
  /// most statements take, the digits are those of the nanoseconds and need not be searched for.
  public JsonBytes seconds(long nanos) {
    if (nanos < NANOS_PER_MICRO || nanos >= NANOS_PER_SECOND) {
      return number(nanos / (double) NANOS_PER_SECOND);
    }
    boolean isPlain = nanos >= 10 * NANOS_PER_MICRO;
    long unit = isPlain ? NANOS_PER_SECOND : NANOS_PER_MICRO;
    number(nanos / unit);
    if (nanos % unit != 0) {
      int point = length;
      number(unit + nanos % unit); // its leading 1 holds the place of the point
      bytes[point] = '.';
      while (bytes[length - 1] == '0') {
        length--;
      }
    }
    return isPlain ? this : raw("e-6");
  }

  /// Appends bytes as an array of numbers from 0 to 255.
  public JsonBytes blob(MemorySegment blob) {
    return raw('[').partOfBlob(blob).raw(']');
  }

  /// Appends some of the numbers of a blob, with commas between them.
  JsonBytes partOfBlob(MemorySegment part) {
    for (long i = 0; i < part.byteSize(); i++) {
      if (i > 0) {
        raw(',');
      }
      number(part.get(ValueLayout.JAVA_BYTE, i) & 0xffL);
    }
    return this;
  }

  public JsonBytes string(String text) {
    return string(MemorySegment.ofArray(text.getBytes(StandardCharsets.UTF_8)));
  }

  /// Appends a string.
  ///
  /// @throws MalformedText if `utf8` is not UTF-8; then a part of it is appended
  public JsonBytes string(MemorySegment utf8) {
    return raw('"').partOfString(utf8).raw('"');
  }

  /// Appends what is between the quotes of a string, or whole characters of it.
  ///
  /// @throws MalformedText as [#string(MemorySegment)]
  JsonBytes partOfString(MemorySegment utf8) {
    int size = Math.toIntExact(utf8.byteSize());
    reserve(size);
    MemorySegment.copy(utf8, ValueLayout.JAVA_BYTE, 0, bytes, length, size);
    int plain = plainPrefix(bytes, length, size);
    if (plain == size) {
      length += size;
    } else {
      length += plain;
      escaped(utf8, plain, size);
    }
    return this;
  }

  /// How many bytes from `from` on are ASCII that stands for itself in JSON.
  private static int plainPrefix(byte[] bytes, int from, int size) {
    int i = 0;
    for (; i + Long.BYTES <= size; i += Long.BYTES) {
      if (holdsSpecial((long) LONGS.get(bytes, from + i))) {
        break;
      }
    }
    while (i < size && isPlain(bytes[from + i])) {
      i++;
    }
    return i;
  }

  /// True if any of eight bytes is above 0x7f, below 0x20, a quote or a backslash. Each test sets
  /// a byte's high bit: (x - n) does so if x < n, and x ^ c is below 1 only for x = c.
  private static boolean holdsSpecial(long word) {
    long quote = word ^ '"' * EVERY_BYTE;
    long backslash = word ^ '\\' * EVERY_BYTE;
    long found = word | word - 0x20 * EVERY_BYTE | quote - EVERY_BYTE | backslash - EVERY_BYTE;
    return (found & HIGH_BITS) != 0;
  }

  private static boolean isPlain(byte b) {
    return b >= 0x20 && b != '"' && b != '\\';
  }

  private void escaped(MemorySegment utf8, int from, int size) {
    int i = from;
    while (i < size) {
      byte b = utf8.get(ValueLayout.JAVA_BYTE, i);
      if (b < 0) {
        int unit = Utf8.sequenceLength(utf8, i, size);
        if (unit == 0) {
          throw new MalformedText(i);
        }
        reserve(unit);
        MemorySegment.copy(utf8, ValueLayout.JAVA_BYTE, i, bytes, length, unit);
        length += unit;
        i += unit;
      } else {
        ascii(b);
        i++;
      }
    }
  }

  private void ascii(byte b) {
    reserve(6);
    if (isPlain(b)) {
      bytes[length++] = b;
      return;
    }
    bytes[length++] = '\\';
    switch (b) {
      case '"', '\\' -> bytes[length++] = b;
      case '\b' -> bytes[length++] = 'b';
      case '\f' -> bytes[length++] = 'f';
      case '\n' -> bytes[length++] = 'n';
      case '\r' -> bytes[length++] = 'r';
      case '\t' -> bytes[length++] = 't';
      default -> {
        bytes[length++] = 'u';
        bytes[length++] = '0';
        bytes[length++] = '0';
        bytes[length++] = HEX[b >> 4];
        bytes[length++] = HEX[b & 0xf];
      }
    }
  }

  private void reserve(int more) {
    if (bytes.length - length < more) {
      int enough = Math.addExact(length, more);
      int doubled = (int) Math.min(2L * bytes.length, 1 << 30);
      bytes = Arrays.copyOf(bytes, Math.max(enough, doubled));
    }
  }
}
