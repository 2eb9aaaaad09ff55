package dev.verdigris.json;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// A growable buffer of UTF-8 JSON. It encodes individual values; the caller writes the structure
/// around them.
///
/// UTF-8 input is copied in bulk and is scanned byte by byte only if it contains something that
/// must be escaped or validated. Not thread-safe.
public final class JsonBytes {
  /// See [#markInfinities].
  public static final char POSITIVE_INFINITY_MARK = ' ';

  public static final char NEGATIVE_INFINITY_MARK = '\t';

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long EVERY_BYTE = 0x0101_0101_0101_0101L;
  private static final long HIGH_BITS = 0x8080_8080_8080_8080L;
  private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] LONG_MIN = "-9223372036854775808".getBytes(StandardCharsets.US_ASCII);
  private static final int LONG_DIGITS_MAX = 20;
  private static final long NANOS_PER_SECOND = 1_000_000_000;
  private static final long NANOS_PER_MICRO = 1_000;

  /// Thrown when text is not valid UTF-8.
  public static final class MalformedTextException extends RuntimeException {
    private static final long serialVersionUID = 1;

    MalformedTextException(int at) {
      super("invalid utf-8 sequence from index " + at, null, false, false);
    }
  }

  private byte[] bytes = new byte[256];
  private int length;
  private boolean marksInfinities;

  /// Creates an empty buffer.
  public JsonBytes() {}

  /// Returns the backing array. Its first [#length] bytes are valid until the next append.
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

  /// Appends a JSON fragment verbatim.
  public JsonBytes raw(byte[] json) {
    reserve(json.length);
    System.arraycopy(json, 0, bytes, length, json.length);
    length += json.length;
    return this;
  }

  /// Appends the bytes from `from` up to, but excluding, `to` verbatim.
  public JsonBytes raw(byte[] json, int from, int to) {
    reserve(to - from);
    System.arraycopy(json, from, bytes, length, to - from);
    length += to - from;
    return this;
  }

  /// Appends the current contents of `json`.
  public JsonBytes raw(JsonBytes json) {
    reserve(json.length);
    System.arraycopy(json.bytes, 0, bytes, length, json.length);
    length += json.length;
    return this;
  }

  /// Appends an ASCII JSON fragment verbatim.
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
    long remaining = value;
    if (remaining < 0) {
      bytes[length++] = '-';
      remaining = -remaining;
    }
    int digits = 1;
    for (long rest = remaining; rest >= 10; rest /= 10) {
      digits++;
    }
    int at = length + digits;
    length = at;
    do {
      bytes[--at] = (byte) ('0' + remaining % 10);
      remaining /= 10;
    } while (remaining != 0);
    return this;
  }

  /// Appends a number in a form that is recognizable as a real. Non-finite values become `null`,
  /// because some parsers reject a whole document that contains a number too large for a double.
  public JsonBytes number(double value) {
    if (Double.isFinite(value)) {
      return raw(RealText.of(value));
    }
    raw("null");
    return marksInfinities
        ? raw(value > 0 ? POSITIVE_INFINITY_MARK : NEGATIVE_INFINITY_MARK)
        : this;
  }

  /// Makes [#number(double)] follow the `null` of an infinite number with a whitespace character that gives its sign. Any JSON parser still reads `null`, but the server can convert it to a lossless form.
  public JsonBytes markInfinities() {
    marksInfinities = true;
    return this;
  }

  /// Appends a duration in seconds, in the same format as [#number(double)]. Between one
  /// microsecond and one second, which covers most statements, the digits come directly from the
  /// nanosecond count, which avoids a floating-point conversion.
  public JsonBytes seconds(long nanos) {
    if (nanos < NANOS_PER_MICRO || nanos >= NANOS_PER_SECOND) {
      return number(nanos / (double) NANOS_PER_SECOND);
    }
    boolean isPlain = nanos >= 10 * NANOS_PER_MICRO;
    long unit = isPlain ? NANOS_PER_SECOND : NANOS_PER_MICRO;
    number(nanos / unit);
    if (nanos % unit != 0) {
      int point = length;
      number(unit + nanos % unit); // the leading 1 reserves a byte for the decimal point
      bytes[point] = '.';
      while (bytes[length - 1] == '0') {
        length--;
      }
    }
    return isPlain ? this : raw("e-6");
  }

  /// Appends bytes as an array of numbers from 0 to 255.
  public JsonBytes blob(MemorySegment blob) {
    return raw('[').blobSlice(blob).raw(']');
  }

  /// Appends a slice of a blob as comma-separated numbers, without brackets.
  public JsonBytes blobSlice(MemorySegment part) {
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

  /// Appends a string if it is ASCII and needs no escaping, and returns whether it is.
  public boolean tryPlainString(String text) {
    reserve(text.length() + 2);
    int at = length;
    bytes[at++] = '"';
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c > Byte.MAX_VALUE || !isPlain((byte) c)) {
        return false;
      }
      bytes[at + i] = (byte) c;
    }
    length = at + text.length();
    bytes[length++] = '"';
    return true;
  }

  /// Appends a string.
  ///
  /// @throws MalformedTextException if `utf8` is not valid UTF-8; part of it has then been appended
  public JsonBytes string(MemorySegment utf8) {
    return raw('"').stringSlice(utf8).raw('"');
  }

  /// Validates text before any of it is appended.
  ///
  /// @throws MalformedTextException if `text` is not valid UTF-8
  public static void requireUtf8(MemorySegment text) {
    long malformed = Utf8.firstMalformed(text);
    if (malformed >= 0) {
      throw new MalformedTextException((int) malformed);
    }
  }

  /// Appends string content without the quotes. `utf8` must not begin or end inside a character.
  ///
  /// @throws MalformedTextException as for [#string(MemorySegment)]
  public JsonBytes stringSlice(MemorySegment utf8) {
    int size = Math.toIntExact(utf8.byteSize());
    reserve(size);
    MemorySegment.copy(utf8, ValueLayout.JAVA_BYTE, 0, bytes, length, size);
    int plain = plainPrefix(bytes, length, size);
    if (plain == size) {
      length += size;
    } else {
      length += plain;
      appendEscaped(utf8, plain, size);
    }
    return this;
  }

  /// Returns the number of leading bytes, starting at `from`, that are ASCII and need no escaping.
  private static int plainPrefix(byte[] bytes, int from, int size) {
    int i = 0;
    for (; i + Long.BYTES <= size; i += Long.BYTES) {
      if (containsSpecialByte((long) LONGS.get(bytes, from + i))) {
        break;
      }
    }
    while (i < size && isPlain(bytes[from + i])) {
      i++;
    }
    return i;
  }

  /// Returns whether any of the eight bytes is above 0x7f, below 0x20, a quote or a backslash. Each
  /// test sets the high bit of a matching byte: (x - n) does so if x < n, and x ^ c is below 1 only
  /// if x = c.
  private static boolean containsSpecialByte(long word) {
    long quote = word ^ '"' * EVERY_BYTE;
    long backslash = word ^ '\\' * EVERY_BYTE;
    long found = word | word - 0x20 * EVERY_BYTE | quote - EVERY_BYTE | backslash - EVERY_BYTE;
    return (found & HIGH_BITS) != 0;
  }

  private static boolean isPlain(byte b) {
    return b >= 0x20 && b != '"' && b != '\\';
  }

  private void appendEscaped(MemorySegment utf8, int from, int size) {
    int i = from;
    while (i < size) {
      byte b = utf8.get(ValueLayout.JAVA_BYTE, i);
      if (b < 0) {
        int sequenceLength = Utf8.sequenceLength(utf8, i, size);
        if (sequenceLength == 0) {
          throw new MalformedTextException(i);
        }
        reserve(sequenceLength);
        MemorySegment.copy(utf8, ValueLayout.JAVA_BYTE, i, bytes, length, sequenceLength);
        length += sequenceLength;
        i += sequenceLength;
      } else {
        appendAscii(b);
        i++;
      }
    }
  }

  private void appendAscii(byte b) {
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

  private void reserve(int extraBytes) {
    if (bytes.length - length < extraBytes) {
      int required = Math.addExact(length, extraBytes);
      int doubled = (int) Math.min(2L * bytes.length, 1 << 30);
      bytes = Arrays.copyOf(bytes, Math.max(required, doubled));
    }
  }
}
