package dev.verdigris.postgres.types;

import dev.verdigris.postgres.wire.MessageWriter;
import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/// The text format of `bytea`. Output is hexadecimal (`\x6162`); input may also use the older
/// escape format (`ab\\\000`).
final class ByteStrings {
  private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

  private ByteStrings() {}

  static void writeHex(MessageWriter out, MemorySegment bytes) {
    out.int32(Math.toIntExact(2 + 2 * bytes.byteSize())).int8('\\').int8('x');
    for (long i = 0; i < bytes.byteSize(); i++) {
      int b = bytes.get(ValueLayout.JAVA_BYTE, i);
      out.int8(HEX[b >> 4 & 0xf]).int8(HEX[b & 0xf]);
    }
  }

  static byte[] read(byte[] message, int offset, int length) {
    return length >= 2 && message[offset] == '\\' && message[offset + 1] == 'x'
        ? readHex(message, offset + 2, offset + length)
        : readEscaped(message, offset, offset + length);
  }

  private static byte[] readHex(byte[] text, int from, int end) {
    byte[] bytes = new byte[(end - from) / 2];
    int count = 0;
    for (int i = from; i < end; i++) {
      if (TextInput.isWhitespace(text[i])) {
        continue;
      }
      int high = digit(text[i++]);
      if (i == end) {
        throw new InvalidValueException(
            InvalidValueException.BAD_PARAMETER, "invalid hexadecimal data: odd number of digits");
      }
      bytes[count++] = (byte) (high << 4 | digit(text[i]));
    }
    return count == bytes.length ? bytes : Arrays.copyOf(bytes, count);
  }

  private static int digit(byte character) {
    if (!HexFormat.isHexDigit(character)) {
      throw new InvalidValueException(
          InvalidValueException.BAD_PARAMETER,
          "invalid hexadecimal digit: \"" + (char) (character & 0xff) + '"');
    }
    return HexFormat.fromHexDigit(character);
  }

  private static byte[] readEscaped(byte[] text, int from, int end) {
    var bytes = new ByteArrayOutputStream(end - from);
    for (int i = from; i < end; i++) {
      if (text[i] != '\\') {
        bytes.write(text[i]);
      } else if (i + 1 < end && text[i + 1] == '\\') {
        bytes.write('\\');
        i++;
      } else if (i + 3 < end
          && isOctal(text[i + 1], '3')
          && isOctal(text[i + 2], '7')
          && isOctal(text[i + 3], '7')) {
        bytes.write(text[i + 1] - '0' << 6 | text[i + 2] - '0' << 3 | text[i + 3] - '0');
        i += 3;
      } else {
        throw new InvalidValueException(
            InvalidValueException.BAD_TEXT, "invalid input syntax for type bytea");
      }
    }
    return bytes.toByteArray();
  }

  private static boolean isOctal(byte character, char highest) {
    return character >= '0' && character <= highest;
  }
}
