package dev.verdigris.script;

import dev.verdigris.script.Token.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/// Splits a template into literal text and the tokens of the code in its tags.
///
/// Code is enclosed by `<%` or `<%=` and `%>`. A newline directly after a tag without `=` is
/// dropped, unless it is the only text before the next tag.
final class Lexer {
  /// Ordered by decreasing length, so that the first match is the longest.
  private static final List<String> SYMBOLS =
      List.of(
          "..=", "**=", "<<=", ">>=", "#{", "::", "=>", "==", "!=", "<=", ">=", "&&", "||", "??",
          "?.", "?[", "..", "**", "<<", ">>", "+=", "-=", "*=", "/=", "%=", "&=", "|=", "^=", "+",
          "-", "*", "/", "%", "=", "<", ">", "!", "&", "|", "^", "(", ")", "[", "]", "{", "}", ",",
          ";", ":", ".");

  private static final String OPEN = "<%";
  private static final String CLOSE = "%>";

  private final String text;
  private final int[] lineStarts;
  private final List<Token> tokens = new ArrayList<>();
  private int cursor;
  private boolean atTag;

  /// The number of `${` that enclose the cursor.
  private int interpolations;

  /// The offset and column of the last [#position]. The next one is counted from there, because
  /// counting each from the start of a long line would take quadratic time.
  private int knownOffset;

  private int knownColumn = 1;

  private Lexer(String text) {
    this.text = text;
    lineStarts =
        IntStream.concat(
                IntStream.of(0),
                IntStream.range(0, text.length())
                    .filter(i -> text.charAt(i) == '\n')
                    .map(i -> i + 1))
            .toArray();
  }

  static List<Token> read(String template) {
    var lexer = new Lexer(template);
    lexer.template();
    return lexer.tokens;
  }

  private void template() {
    boolean afterCode = false;
    while (cursor < text.length()) {
      int open = text.indexOf(OPEN, cursor);
      literal(open < 0 ? text.length() : open, afterCode);
      if (open < 0) {
        break;
      }
      atTag = true;
      boolean isOutput = text.startsWith("=", open + OPEN.length());
      if (isOutput) {
        add(Kind.OUTPUT, "", open);
      }
      cursor = open + OPEN.length() + (isOutput ? 1 : 0);
      code(open, false);
      if (isOutput) {
        add(Kind.OUTPUT_END, "", cursor);
      }
      cursor += CLOSE.length();
      atTag = true;
      afterCode = !isOutput;
    }
    add(Kind.END, "", text.length());
  }

  private void literal(int end, boolean afterCode) {
    String literal = text.substring(cursor, end);
    String newline = literal.startsWith("\r\n") ? "\r\n" : "\n";
    if (afterCode && literal.startsWith(newline) && !literal.equals(newline)) {
      literal = literal.substring(newline.length());
    }
    if (!literal.isEmpty()) {
      add(Kind.LITERAL, literal, cursor);
    }
    cursor = end;
  }

  /// Tokenizes code up to the end of the tag or, inside a string, up to the closing brace.
  private void code(int begin, boolean inString) {
    int braces = 0;
    while (true) {
      skipWhitespaceAndComments(begin);
      if (cursor >= text.length()) {
        throw failure(begin, inString ? "'${' is not closed" : "the tag is not closed");
      }
      if (text.startsWith(CLOSE, cursor)) {
        if (inString) {
          throw failure(begin, "'${' is not closed");
        }
        return;
      }
      char c = text.charAt(cursor);
      if (c == '}' && inString && braces == 0) {
        return;
      }
      braces += c == '{' || text.startsWith("#{", cursor) ? 1 : c == '}' ? -1 : 0;
      token(c);
    }
  }

  private void skipWhitespaceAndComments(int begin) {
    while (cursor < text.length()) {
      if (Character.isWhitespace(text.charAt(cursor))) {
        cursor++;
      } else if (text.startsWith("//", cursor)) {
        // The end of the tag also ends the comment.
        while (cursor < text.length()
            && text.charAt(cursor) != '\n'
            && !text.startsWith(CLOSE, cursor)) {
          cursor++;
        }
      } else if (text.startsWith("/*", cursor)) {
        skipComment(begin);
      } else {
        return;
      }
    }
  }

  /// Skips a block comment. Comments can nest, and can span tags and the text between them.
  private void skipComment(int begin) {
    int first = cursor;
    int depth = 0;
    do {
      if (cursor >= text.length()) {
        throw failure(Math.max(first, begin), "the comment is not closed");
      }
      int step = text.startsWith("/*", cursor) ? 1 : text.startsWith("*/", cursor) ? -1 : 0;
      depth += step;
      cursor += step == 0 ? 1 : 2;
    } while (depth > 0);
  }

  private void token(char c) {
    if (Character.isLetter(c) || c == '_') {
      int begin = cursor;
      while (cursor < text.length()
          && (Character.isLetterOrDigit(text.charAt(cursor)) || text.charAt(cursor) == '_')) {
        cursor++;
      }
      add(Kind.NAME, text.substring(begin, cursor), begin);
    } else if (isDigit(c)) {
      number();
    } else if (c == '"') {
      int begin = cursor++;
      add(Kind.STRING, quoted('"', begin), begin);
    } else if (c == '\'') {
      int begin = cursor++;
      String content = quoted('\'', begin);
      if (content.codePointCount(0, content.length()) != 1) {
        throw failure(
            begin, "a character literal must contain exactly one character; use \" for a string");
      }
      add(Kind.CHARACTER, content, begin);
    } else if (c == '`') {
      interpolated();
    } else {
      String symbol =
          SYMBOLS.stream()
              .filter(candidate -> text.startsWith(candidate, cursor))
              .findFirst()
              .orElseThrow(() -> failure(cursor, "unexpected character '" + c + "'"));
      add(Kind.SYMBOL, symbol, cursor);
      cursor += symbol.length();
    }
  }

  private void number() {
    int begin = cursor;
    String prefix =
        text.substring(cursor, Math.min(cursor + 2, text.length())).toLowerCase(Locale.ROOT);
    if (prefix.equals("0x") || prefix.equals("0b") || prefix.equals("0o")) {
      cursor += 2;
      while (cursor < text.length()
          && (Character.digit(text.charAt(cursor), 16) >= 0 || text.charAt(cursor) == '_')) {
        cursor++;
      }
      add(Kind.INTEGER, text.substring(begin, cursor).replace("_", ""), begin);
      return;
    }
    digits();
    boolean isDecimal = false;
    if (cursor + 1 < text.length()
        && text.charAt(cursor) == '.'
        && isDigit(text.charAt(cursor + 1))) {
      isDecimal = true;
      cursor++;
      digits();
    }
    if (cursor < text.length() && Character.toLowerCase(text.charAt(cursor)) == 'e') {
      int exponent = cursor + 1;
      if (exponent < text.length() && "+-".indexOf(text.charAt(exponent)) >= 0) {
        exponent++;
      }
      if (exponent < text.length() && isDigit(text.charAt(exponent))) {
        isDecimal = true;
        cursor = exponent;
        digits();
      }
    }
    add(
        isDecimal ? Kind.DECIMAL : Kind.INTEGER,
        text.substring(begin, cursor).replace("_", ""),
        begin);
  }

  private void digits() {
    while (cursor < text.length() && (isDigit(text.charAt(cursor)) || text.charAt(cursor) == '_')) {
      cursor++;
    }
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  /// Reads a string after its opening quote and resolves its escape sequences.
  private String quoted(char quote, int begin) {
    var content = new StringBuilder();
    while (true) {
      if (cursor >= text.length() || text.charAt(cursor) == '\n') {
        throw failure(begin, "the " + (quote == '"' ? "string" : "character") + " is not closed");
      }
      char c = text.charAt(cursor++);
      if (c == quote) {
        return content.toString();
      }
      if (c == '\\') {
        escape(content);
      } else {
        content.append(c);
      }
    }
  }

  private void escape(StringBuilder content) {
    char c = cursor < text.length() ? text.charAt(cursor++) : 0;
    switch (c) {
      case 'n' -> content.append('\n');
      case 'r' -> content.append('\r');
      case 't' -> content.append('\t');
      case '\\', '"', '\'' -> content.append(c);
      case 'x' -> content.appendCodePoint(hex(2));
      case 'u' -> content.appendCodePoint(hex(4));
      case 'U' -> content.appendCodePoint(hex(8));
      case '\n' -> { // line continuation: skips the next line's leading whitespace
        while (cursor < text.length() && Character.isWhitespace(text.charAt(cursor))) {
          cursor++;
        }
      }
      default -> throw failure(cursor - 2, "unknown escape sequence '\\" + c + "'");
    }
  }

  private int hex(int digits) {
    int begin = cursor;
    cursor = Math.min(cursor + digits, text.length());
    String number = text.substring(begin, cursor);
    if (!number.matches("[0-9A-Fa-f]{" + digits + "}")
        || Long.parseLong(number, 16) > Character.MAX_CODE_POINT) {
      throw failure(
          begin - 2,
          "the escape sequence needs "
              + digits
              + " hexadecimal digits that form a valid code point");
    }
    return Integer.parseInt(number, 16);
  }

  /// Reads a backtick string, which is literal except for `${code}`.
  private void interpolated() {
    int begin = cursor;
    add(Kind.SYMBOL, "`", cursor++);
    cursor += text.startsWith("\r\n", cursor) ? 2 : text.startsWith("\n", cursor) ? 1 : 0;
    int segmentStart = cursor;
    while (true) {
      if (cursor >= text.length()) {
        throw failure(begin, "the string is not closed");
      }
      if (text.charAt(cursor) == '`') {
        add(Kind.STRING, text.substring(segmentStart, cursor), segmentStart);
        add(Kind.SYMBOL, "`", cursor++);
        return;
      }
      if (text.startsWith("${", cursor)) {
        add(Kind.STRING, text.substring(segmentStart, cursor), segmentStart);
        add(Kind.SYMBOL, "${", cursor);
        int open = cursor;
        cursor += 2;
        if (++interpolations > Parser.DEPTH_MAX) {
          throw Parser.tooDeep(position(open));
        }
        code(open, true);
        interpolations--;
        add(Kind.SYMBOL, "}", cursor++);
        segmentStart = cursor;
      } else {
        cursor++;
      }
    }
  }

  private void add(Kind kind, String content, int begin) {
    tokens.add(new Token(kind, content, position(begin), atTag));
    atTag = false;
  }

  private Position position(int offset) {
    int found = Arrays.binarySearch(lineStarts, offset);
    int line = found >= 0 ? found : -found - 2;
    boolean continuesLine = lineStarts[line] <= knownOffset && knownOffset <= offset;
    knownColumn =
        continuesLine
            ? knownColumn + text.codePointCount(knownOffset, offset)
            : 1 + text.codePointCount(lineStarts[line], offset);
    knownOffset = offset;
    return new Position(line + 1, knownColumn);
  }

  private ScriptException failure(int offset, String message) {
    return new ScriptException(position(offset), message);
  }
}
