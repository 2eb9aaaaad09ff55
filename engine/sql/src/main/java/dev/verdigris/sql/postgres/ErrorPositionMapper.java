package dev.verdigris.sql.postgres;

import dev.verdigris.sql.Span;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds what SQLite complains of in the text that its SQL was made of: by the word, since the
/// first of its kind is the one that SQLite stumbles over.
///
/// @param sql for SQLite
/// @param written the statement of the client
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
