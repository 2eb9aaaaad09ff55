package dev.verdigris.postgres.sql.pipeline;

import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.sql.Span;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Maps the position of a SQLite error in translated SQL back to the client's text. It searches for
/// the first occurrence of the offending word, because that is the one SQLite reports.
///
/// @param sql the translated SQL
/// @param written the client's statement
record ErrorPositionMapper(String sql, Span written) implements PostgresCommand.Offsets {
  private static final Pattern WORD = Pattern.compile("\"[^\"]+\"|[\\p{L}\\p{N}_$]+");

  @Override
  public int original(int offset) {
    Matcher word = WORD.matcher(sql);
    if (!word.find(Math.clamp(offset, 0, sql.length())) || word.start() != offset) {
      return -1;
    }
    String text = written.text();
    Matcher found = WORD.matcher(text);
    while (found.find()) {
      if (found.group().equalsIgnoreCase(word.group())) {
        return written.start() + found.start();
      }
    }
    return -1;
  }
}
