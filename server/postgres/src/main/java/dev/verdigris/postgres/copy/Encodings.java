package dev.verdigris.postgres.copy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;

/// PostgreSQL's names of encodings.
final class Encodings {
  /// Those of the parts of ISO 8859 whose numbers differ from Latin's.
  private static final Map<String, String> OTHERS =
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

  /// @throws CopyFailure if we know none with this name that has one byte for each character, or
  ///         is UTF-8
  static Charset named(String name) {
    String plain = name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "");
    String java = OTHERS.get(plain);
    if (java == null && plain.matches("LATIN[1-4]|ISO8859[1-9]")) {
      java = "ISO-8859-" + plain.charAt(plain.length() - 1);
    } else if (java == null && plain.matches("(WIN|WINDOWS)125[0-8]")) {
      java = "windows-" + plain.substring(plain.length() - 4);
    }
    if (java == null || !Charset.isSupported(java)) {
      throw CopyOptions.refused(
          "22023",
          "argument to option \"encoding\" must be a valid"
              + " encoding name, and COPY takes UTF8, LATIN1 and others with one byte for"
              + " each character");
    }
    return java.equals("UTF-8") ? StandardCharsets.UTF_8 : Charset.forName(java);
  }
}
