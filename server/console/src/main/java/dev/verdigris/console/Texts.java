package dev.verdigris.console;

/// Shortens text for display.
final class Texts {
  private Texts() {}

  /// Returns at most `charsMax` characters, followed by an ellipsis if any are omitted.
  static String truncate(String text, int charsMax) {
    if (text.length() <= charsMax) {
      return text;
    }
    boolean splitsPair = Character.isLowSurrogate(text.charAt(charsMax));
    return text.substring(0, splitsPair ? charsMax - 1 : charsMax) + "…";
  }
}
