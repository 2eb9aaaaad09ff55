package dev.verdigris.sql;

import dev.verdigris.sql.lexer.TokenKind;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A SQL identifier and its quoting style. The style matters: SQLite treats `"x"` as a string if no
/// such column exists, but never `[x]`.
///
/// @param text the identifier without quotes
public record Name(String text, Quotes quotes, Span span) {
  /// The quoting style.
  public enum Quotes {
    NONE,
    DOUBLE,
    BACKTICK,
    BRACKETS,
    SINGLE
  }

  /// Creates a synthetic name that is quoted only if necessary.
  public static Name of(String text) {
    return new Name(
        text, TokenKind.isPlainName(text) ? Quotes.NONE : Quotes.DOUBLE, Span.SYNTHETIC);
  }

  /// Creates a name that is always quoted, as SQLite does when it writes a new name into a
  /// definition.
  public static Name inQuotes(String text) {
    return new Name(text, Quotes.DOUBLE, Span.SYNTHETIC);
  }

  /// Parses an identifier token, including its quotes.
  public static Name read(String text, Span span) {
    return switch (text.charAt(0)) {
      case '"' -> unquoted(text, "\"", Quotes.DOUBLE, span);
      case '`' -> unquoted(text, "`", Quotes.BACKTICK, span);
      case '\'' -> unquoted(text, "'", Quotes.SINGLE, span);
      case '[' -> new Name(text.substring(1, text.length() - 1), Quotes.BRACKETS, span);
      default -> new Name(text, Quotes.NONE, span);
    };
  }

  private static Name unquoted(String text, String quote, Quotes quotes, Span span) {
    String inner = text.substring(1, text.length() - 1).replace(quote + quote, quote);
    return new Name(inner, quotes, span);
  }

  /// Compares names as SQLite does: case-insensitively for ASCII letters only.
  public boolean is(@Nullable String other) {
    return other != null && folded(text).equals(folded(other));
  }

  /// Compares names like [#is(String)].
  public boolean is(@Nullable Name other) {
    return other != null && is(other.text);
  }

  /// Returns the case-folded form, which is the same for names that compare equal.
  public String folded() {
    return folded(text);
  }

  /// Case-folds `name` like [#folded()].
  public static String folded(String name) {
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (c >= 0x80) {
        return foldedByLetter(name);
      }
    }
    return name.toLowerCase(Locale.ROOT);
  }

  private static String foldedByLetter(String name) {
    var folded = new StringBuilder(name);
    for (int i = 0; i < folded.length(); i++) {
      char c = folded.charAt(i);
      if (c >= 'A' && c <= 'Z') {
        folded.setCharAt(i, (char) (c + 32));
      }
    }
    return folded.toString();
  }

  /// Returns the name as SQL, with its quotes.
  public String sql() {
    return switch (quotes) {
      case NONE -> text;
      case DOUBLE -> '"' + text.replace("\"", "\"\"") + '"';
      case BACKTICK -> '`' + text.replace("`", "``") + '`';
      case BRACKETS -> '[' + text + ']';
      case SINGLE -> '\'' + text.replace("'", "''") + '\'';
    };
  }
}
