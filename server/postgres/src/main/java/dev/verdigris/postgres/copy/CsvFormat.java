package dev.verdigris.postgres.copy;

import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;

/// The CSV format: delimited columns that may be quoted. Quotes may open and close anywhere in a
/// value, and distinguish an empty string from NULL.
final class CsvFormat implements LineFormat {
  private final byte delimiter;
  private final byte quote;
  private final byte escape;
  private final byte[] nullText;
  private final boolean[] forceNull;
  private final boolean[] forceNotNull;
  private byte[] unquoted = new byte[256];
  private boolean inQuotes;
  private int innerLineEnds;

  CsvFormat(CopyOptions options, Charset encoding, List<CopyColumn> columns) {
    delimiter = (byte) options.delimiter();
    quote = (byte) options.quote();
    escape = (byte) options.escape();
    nullText = options.nullText().getBytes(encoding);
    forceNull = CopyOptions.selected(options.forceNull(), columns);
    forceNotNull = CopyOptions.selected(options.forceNotNull(), columns);
  }

  @Override
  public int scanLine(byte[] bytes, int from, int end, boolean isLast) {
    int at = from;
    while (at < end && (inQuotes || bytes[at] != '\n' && bytes[at] != '\r')) {
      if (inQuotes && bytes[at] == escape && escape != quote) {
        if (at + 1 == end && !isLast) {
          return at;
        }
        at += isEscaped(bytes, at, end) ? 2 : 1;
      } else {
        inQuotes ^= bytes[at] == quote;
        innerLineEnds += bytes[at] == '\n' ? 1 : 0;
        at++;
      }
    }
    return at;
  }

  @Override
  public int takeInnerLineEnds() {
    int count = innerLineEnds;
    innerLineEnds = 0;
    return count;
  }

  /// Returns whether the escape character at `at` is followed by a character that it escapes.
  private boolean isEscaped(byte[] bytes, int at, int end) {
    return at + 1 < end && (bytes[at + 1] == quote || bytes[at + 1] == escape);
  }

  @Override
  public void split(byte[] line, int from, int to, Fields fields) {
    inQuotes = false;
    int column = 0;
    int start = from;
    while (start <= to) {
      int at = start;
      while (at < to && line[at] != delimiter && line[at] != quote) {
        at++;
      }
      if (at < to && line[at] == quote) {
        at = quoted(line, start, to, column, fields);
      } else if (isNull(line, start, at) && !isIn(forceNotNull, column)) {
        fields.accept(column, line, start, -1);
      } else {
        fields.accept(column, line, start, at - start);
      }
      column++;
      start = at + 1;
    }
  }

  /// Unquotes a column that contains quotes and passes it to `fields`.
  ///
  /// @return the end offset of the column
  private int quoted(byte[] line, int from, int to, int column, Fields fields) {
    if (unquoted.length < to - from) {
      unquoted = new byte[to - from];
    }
    int length = 0;
    int at = from;
    boolean isQuoted = false;
    while (at < to && (isQuoted || line[at] != delimiter)) {
      if (isQuoted && line[at] == escape && isEscaped(line, at, to)) {
        unquoted[length++] = line[at + 1];
        at += 2;
      } else if (line[at] == quote) {
        isQuoted = !isQuoted;
        at++;
      } else {
        unquoted[length++] = line[at++];
      }
    }
    if (isQuoted) {
      throw new CopyException(CopyException.BAD_FORMAT, "unterminated CSV quoted field", null);
    }
    boolean isNull = isIn(forceNull, column) && isNull(unquoted, 0, length);
    fields.accept(column, unquoted, 0, isNull ? -1 : length);
    return at;
  }

  private boolean isNull(byte[] bytes, int from, int to) {
    return Arrays.equals(bytes, from, to, nullText, 0, nullText.length);
  }

  private static boolean isIn(boolean[] selected, int column) {
    return column < selected.length && selected[column];
  }

  @Override
  public String unexpectedLineEndMessage(String name) {
    return "unquoted " + name + " found in data";
  }
}
