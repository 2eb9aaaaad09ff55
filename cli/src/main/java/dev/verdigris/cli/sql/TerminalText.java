package dev.verdigris.cli.sql;

/// Prepares text for display in a terminal: on one line, with a known width, and without control
/// characters.
public final class TerminalText {
  public static final String ELLIPSIS = "\u2026";

  /// The first and last code points of each range of double-width characters, from Markus Kuhn's
  /// `wcwidth`. Emoji are detected with the JDK.
  private static final int[] WIDE = {
    0x1100, 0x115f, 0x2329, 0x232a, 0x2e80, 0x303e, 0x3041, 0xa4cf, 0xa960, 0xa97c,
    0xac00, 0xd7a3, 0xf900, 0xfaff, 0xfe10, 0xfe19, 0xfe30, 0xfe6f, 0xff01, 0xff60,
    0xffe0, 0xffe6, 0x20000, 0x3fffd,
  };

  private static final int JOINER = 0x200d;
  private static final int EMOJI_VARIANT = 0xfe0f;

  private TerminalText() {}

  /// Returns `text` with each non-printable character replaced by a middle dot.
  public static String visible(CharSequence text) {
    var shown = new StringBuilder();
    text.codePoints().map(c -> isVisible(c) ? c : '\u00b7').forEach(shown::appendCodePoint);
    return shown.toString();
  }

  /// Returns an upper bound on the display width of `text`. A composed emoji may be narrower.
  public static int width(String text) {
    return text.codePoints().map(TerminalText::width).sum();
  }

  /// Returns `text` if it fits in `columns`, and otherwise a prefix of it followed by [#ELLIPSIS].
  public static String truncate(String text, int columns) {
    if (width(text) <= columns) {
      return text;
    }
    var shown = new StringBuilder();
    int remaining = columns - 1;
    for (int c : text.codePoints().toArray()) {
      remaining -= width(c);
      if (remaining < 0) {
        break;
      }
      shown.appendCodePoint(c);
    }
    return shown.append(ELLIPSIS).toString();
  }

  private static boolean isVisible(int c) {
    return switch (Character.getType(c)) {
      case Character.CONTROL,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR,
          Character.SURROGATE ->
          false;
      case Character.FORMAT -> c == JOINER;
      default -> true;
    };
  }

  private static int width(int c) {
    return switch (Character.getType(c)) {
      // The emoji variation selector widens the preceding character from one column to two.
      case Character.NON_SPACING_MARK, Character.ENCLOSING_MARK -> c == EMOJI_VARIANT ? 1 : 0;
      case Character.FORMAT -> 0;
      default -> isWide(c) ? 2 : 1;
    };
  }

  private static boolean isWide(int c) {
    for (int i = 0; i < WIDE.length && WIDE[i] <= c; i += 2) {
      if (c <= WIDE[i + 1]) {
        return true;
      }
    }
    return Character.isEmojiPresentation(c);
  }
}
