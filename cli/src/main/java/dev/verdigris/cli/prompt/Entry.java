package dev.verdigris.cli.prompt;

import dev.verdigris.sql.StatementText;
import java.util.List;
import org.jline.reader.EOFError;
import org.jline.reader.ParsedLine;
import org.jline.reader.Parser;

/// What was typed so far, as the line editor asks for it: whether it goes on in the next line, and
/// which word is to be completed.
///
/// @param word what stands before the cursor of a name
record Entry(String line, int cursor, String word) implements ParsedLine {
  /// @throws EOFError if more has to come until it can be run
  static ParsedLine parse(String line, int cursor, Parser.ParseContext context) {
    if (context == Parser.ParseContext.ACCEPT_LINE
        && !Command.isCommand(line)
        && !Command.isQuit(line)
        && !Step.areComplete(StatementText.split(line))) {
      throw new EOFError(-1, -1, "a statement ends with a semicolon");
    }
    int start = cursor;
    while (start > 0 && isOfName(line.charAt(start - 1))) {
      start--;
    }
    if (start > 0 && line.charAt(start - 1) == '"') {
      start--;
    }
    return new Entry(line, cursor, line.substring(start, cursor));
  }

  static boolean isOfName(char c) {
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
