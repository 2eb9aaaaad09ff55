package dev.verdigris.discovery.consulapi.json;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// Splits a filter into tokens.
final class FilterLexer {
  enum Kind {
    /// A keyword, a number, or names joined by dots.
    WORD,
    STRING,
    SYMBOL,
    END
  }

  /// @param text for a string, its value without quotes and escapes
  /// @param position of the first character, starting at 1
  record Token(Kind kind, String text, int position) {}

  private final String source;
  private int offset;

  private FilterLexer(String source) {
    this.source = source;
  }

  /// Returns the tokens, of which the last is [Kind#END].
  static List<Token> tokenize(String source) throws FilterException {
    var lexer = new FilterLexer(source);
    var tokens = new ArrayList<Token>();
    do {
      tokens.add(lexer.next());
    } while (tokens.getLast().kind() != Kind.END);
    return tokens;
  }

  private Token next() throws FilterException {
    while (offset < source.length() && Character.isWhitespace(source.charAt(offset))) {
      offset++;
    }
    int start = offset;
    if (start == source.length()) {
      return new Token(Kind.END, "", start + 1);
    }
    char first = source.charAt(offset++);
    if (first == '"' || first == '`') {
      return new Token(Kind.STRING, string(first), start + 1);
    }
    if (isWordCharacter(first)) {
      while (offset < source.length() && isWordCharacter(source.charAt(offset))) {
        offset++;
      }
      return new Token(Kind.WORD, source.substring(start, offset), start + 1);
    }
    if (source.startsWith("==", start) || source.startsWith("!=", start)) {
      offset++;
    }
    return new Token(Kind.SYMBOL, source.substring(start, offset), start + 1);
  }

  private static boolean isWordCharacter(char c) {
    return Character.isLetterOrDigit(c) || "_-./".indexOf(c) >= 0;
  }

  private String string(char quote) throws FilterException {
    int position = offset;
    var value = new StringBuilder();
    while (offset < source.length()) {
      char c = source.charAt(offset++);
      if (c == quote) {
        return value.toString();
      }
      value.append(c == '\\' && quote == '"' && offset < source.length() ? escape() : c);
    }
    throw new FilterException("the string at position " + position + " has no closing " + quote);
  }

  private char escape() throws FilterException {
    int position = offset;
    char c = source.charAt(offset++);
    int simple = "\"\\nrt".indexOf(c);
    if (simple >= 0) {
      return "\"\\\n\r\t".charAt(simple);
    }
    int end = offset + 4;
    if (c == 'u'
        && end <= source.length()
        && source.substring(offset, end).chars().allMatch(HexFormat::isHexDigit)) {
      offset = end;
      return (char) HexFormat.fromHexDigits(source, end - 4, end);
    }
    throw new FilterException(
        "unknown escape \\"
            + c
            + " at position "
            + position
            + "; double the backslash, or put the string in backticks");
  }
}
