package dev.verdigris.cli.prompt;

import dev.verdigris.sql.lexer.StatementText;
import java.util.List;
import org.jline.reader.EOFError;
import org.jline.reader.ParsedLine;
import org.jline.reader.Parser;

/// The current input as the line editor needs it: whether it continues on the next line, and which
/// word to complete.
///
/// @param word the part of an identifier that precedes the cursor
record Entry(String line, int cursor, String word) implements ParsedLine {
  /// @throws EOFError if the input is incomplete and needs another line
  static ParsedLine parse(String line, int cursor, Parser.ParseContext context) {
    if (context == Parser.ParseContext.ACCEPT_LINE
        && !DotCommand.isCommand(line)
        && !DotCommand.isQuit(line)
        && !Step.areComplete(StatementText.split(line))) {
      throw new EOFError(-1, -1, "a statement ends with a semicolon");
    }
    int start = cursor;
    while (start > 0 && isIdentifierChar(line.charAt(start - 1))) {
      start--;
    }
    if (start > 0 && line.charAt(start - 1) == '"') {
      start--;
    }
    return new Entry(line, cursor, line.substring(start, cursor));
  }

  static boolean isIdentifierChar(char c) {
    return Character.isLetterOrDigit(c) || c == '_' || c == '$';
  }

  @Override
  public int wordCursor() {
    return word.length();
  }

  @Override
  public int wordIndex() {
    return 0;
  }

  @Override
  public List<String> words() {
    return List.of(word);
  }
}
