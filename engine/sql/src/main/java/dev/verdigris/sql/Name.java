package dev.verdigris.sql;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A name in SQL, with the quotes it has there: SQLite reads `"x"` as text where no column is
/// called so, but never `[x]`.
///
/// @param text without quotes
public record Name(String text, Quotes quotes, Span span) {
  /// What stands around a name.
  public enum Quotes {
    NONE,
    DOUBLE,
    BACKTICK,
    BRACKETS,
    SINGLE
  }

  /// A name that was made: with quotes if it needs them.
  public static Name of(String text) {
    return new Name(text, Kind.isPlainName(text) ? Quotes.NONE : Quotes.DOUBLE, Span.MADE);
  }

  /// A name with quotes, whether it needs them or not, as SQLite puts a new one into definitions.
  public static Name inQuotes(String text) {
    return new Name(text, Quotes.DOUBLE, Span.MADE);
  }

  /// A name as it is written, quotes and all.
  static Name read(String text, Span span) {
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

  /// SQLite's rule: letters of ASCII differ in nothing by their case.
  public boolean is(@Nullable String other) {
    return other != null && folded(text).equals(folded(other));
  }

  /// SQLite's rule, as [#is].
  public boolean is(@Nullable Name other) {
    return other != null && is(other.text);
  }

  /// A form that equal names have in common.
  public String folded() {
    return folded(text);
  }

  /// As [#folded()].
  static String folded(String name) {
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

  /// The name as SQL.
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
