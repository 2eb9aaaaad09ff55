package dev.verdigris.cli.load;

import static dev.verdigris.cli.load.LoadException.invalid;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the forms in which `verdigris query` and PostgreSQL print a BLOB.
final class Blobs {
  private static final Pattern HEX = Pattern.compile("(?i)x'(\\p{XDigit}*+)'|\\\\x(\\p{XDigit}*+)");

  private Blobs() {}

  /// Any other text stands for its UTF-8 bytes.
  static byte[] fromText(String text) {
    Matcher hex = HEX.matcher(text);
    if (!hex.matches()) {
      return text.getBytes(StandardCharsets.UTF_8);
    }
    String digits = hex.group(1) == null ? hex.group(2) : hex.group(1);
    if (digits.length() % 2 != 0) {
      throw invalid(text, "has an odd number of hexadecimal digits", "correct it");
    }
    return HexFormat.of().parseHex(digits);
  }

  static byte[] fromArray(String json) {
    String elements = json.substring(1, json.length() - 1);
    String[] numbers = elements.isEmpty() ? new String[0] : elements.split(",", -1);
    var bytes = new byte[numbers.length];
    for (int i = 0; i < bytes.length; i++) {
      if (!NumberReader.isPlainInteger(numbers[i]) || Long.parseLong(numbers[i]) >>> 8 != 0) {
        throw invalid(json, "is not a BLOB", "write an array of integers from 0 to 255");
      }
      bytes[i] = (byte) Integer.parseInt(numbers[i]);
    }
    return bytes;
  }
}
