package dev.verdigris.cli.support;

import java.util.ArrayList;
import java.util.List;

/// Splits a command line into words using the quoting rules of a POSIX shell (POSIX.1-2017, Shell
/// Command Language, 2.2). It performs no expansion or substitution.
public final class ShellWords {
  private static final String ESCAPED_IN_QUOTES = "\"\\$`\n";
  private static final char NONE = 0;

  private ShellWords() {}

  /// @throws IllegalArgumentException if a quote is not closed
  public static List<String> split(String line) {
    var words = new ArrayList<String>();
    var word = new StringBuilder();
    boolean inWord = false;
    char quote = NONE;
    for (int i = 0; i < line.length(); i++) {
      char c = line.charAt(i);
      boolean escapes =
          c == '\\'
              && quote != '\''
              && i + 1 < line.length()
              && (quote == NONE || ESCAPED_IN_QUOTES.indexOf(line.charAt(i + 1)) >= 0);
      if (escapes) {
        i++;
        word.append(line.charAt(i));
        inWord = true;
      } else if (quote != NONE) {
        if (c == quote) {
          quote = NONE;
        } else {
          word.append(c);
        }
      } else if (c == '\'' || c == '"') {
        quote = c;
        inWord = true;
      } else if (Character.isWhitespace(c)) {
        if (inWord) {
          words.add(word.toString());
        }
        word.setLength(0);
        inWord = false;
      } else {
        word.append(c);
        inWord = true;
      }
    }
    if (quote != NONE) {
      throw new IllegalArgumentException("Unclosed quote " + quote + " in: " + line);
    }
    if (inWord) {
      words.add(word.toString());
    }
    return words;
  }
}
