package dev.verdigris.postgres.copy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;

/// Maps PostgreSQL's encoding names to Java charsets.
final class Encodings {
  /// The names that follow no pattern, such as Latin encodings whose ISO 8859 part has a different
  /// number.
  private static final Map<String, String> ALIASES =
      Map.ofEntries(
          Map.entry("SQLASCII", "UTF-8"),
          Map.entry("UNICODE", "UTF-8"),
          Map.entry("UTF8", "UTF-8"),
          Map.entry("LATIN5", "ISO-8859-9"),
          Map.entry("LATIN7", "ISO-8859-13"),
          Map.entry("LATIN9", "ISO-8859-15"),
          Map.entry("KOI8", "KOI8-R"),
          Map.entry("KOI8R", "KOI8-R"),
          Map.entry("KOI8U", "KOI8-U"),
          Map.entry("WIN866", "IBM866"));

  private Encodings() {}

  /// @throws CopyException if the name is neither UTF-8 nor a supported single-byte encoding
  static Charset named(String name) {
    String normalized = name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "");
    String charsetName = ALIASES.get(normalized);
    if (charsetName == null && normalized.matches("LATIN[1-4]|ISO8859[1-9]")) {
      charsetName = "ISO-8859-" + normalized.charAt(normalized.length() - 1);
    } else if (charsetName == null && normalized.matches("(WIN|WINDOWS)125[0-8]")) {
      charsetName = "windows-" + normalized.substring(normalized.length() - 4);
    }
    if (charsetName == null || !Charset.isSupported(charsetName)) {
      throw CopyOptions.invalidOption(
          "22023",
          "argument to option \"encoding\" must be a valid encoding name; COPY supports UTF8 and"
              + " single-byte encodings such as LATIN1");
    }
    return charsetName.equals("UTF-8") ? StandardCharsets.UTF_8 : Charset.forName(charsetName);
  }
}
