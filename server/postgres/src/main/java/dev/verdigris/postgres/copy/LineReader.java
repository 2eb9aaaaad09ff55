package dev.verdigris.postgres.copy;

import dev.verdigris.postgres.types.InvalidValueException;
import dev.verdigris.postgres.types.Value;
import dev.verdigris.postgres.types.ValueReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/// Reads the line-based `COPY` formats, text and CSV.
final class LineReader implements RecordReader {
  /// Escapes and hexadecimal encoding make a line longer than its values.
  private static final int LINE_BYTES_PER_ROW_BYTE = 2;

  private static final int DELIMITERS_BYTES_MAX = 64 * 1024;

  private static final int EXCERPT_CHARS_MAX = 100;

  /// The end-of-data marker, as used in psql scripts. It must be alone on its line.
  private static final byte[] END = {'\\', '.'};

  private enum LineEnd {
    UNKNOWN,
    NEWLINE,
    RETURN,
    BOTH
  }

  private final CopyOptions options;
  private final String table;
  private final List<CopyColumn> columns;
  private final int rowBytesMax;
  private final Consumer<List<Value>> rows;
  private final LineFormat format;

  private LineEnd lineEnd = LineEnd.UNKNOWN;
  private long line;
  private int scannedBytes;
  private int columnsRead;
  private boolean isFirst = true;
  private boolean ended;

  LineReader(
      CopyOptions options,
      String table,
      List<CopyColumn> columns,
      int rowBytesMax,
      Consumer<List<Value>> rows) {
    this.options = options;
    this.table = table;
    this.columns = List.copyOf(columns);
    this.rowBytesMax = rowBytesMax;
    this.rows = rows;
    format =
        options.format() == CopyOptions.Format.CSV
            ? new CsvFormat(options, options.encoding(), columns)
            : new TextFormat(options, options.encoding());
  }

  @Override
  public int read(byte[] bytes, int from, int end, boolean isLast) {
    if (ended || from == end) {
      return end - from;
    }
    int to = format.scanLine(bytes, from + scannedBytes, end, isLast);
    scannedBytes = to - from;
    int endBytes = to == end ? 0 : lineEndBytes(bytes, to, end, isLast);
    if (endBytes == 0 && !isLast) {
      long lineBytesMax = (long) LINE_BYTES_PER_ROW_BYTE * rowBytesMax + DELIMITERS_BYTES_MAX;
      if (end - from > lineBytesMax) {
        line++;
        throw tooLong(rowBytesMax).withContext(where());
      }
      return 0;
    }
    line += 1 + format.takeInnerLineEnds();
    scannedBytes = 0;
    if (Arrays.equals(bytes, from, to, END, 0, END.length)) {
      ended = true;
      return end - from;
    }
    try {
      row(bytes, from, to);
    } catch (CopyException malformed) {
      throw malformed.where() == null
          ? malformed.withContext(where() + ": " + excerpt(bytes, from, to - from))
          : malformed;
    }
    return to + endBytes - from;
  }

  static CopyException tooLong(int rowBytesMax) {
    return new CopyException(
        CopyException.TOO_LARGE,
        "the values of a row must not exceed " + rowBytesMax + " bytes in total",
        null);
  }

  @Override
  public String where() {
    return "COPY " + table + ", line " + line;
  }

  /// Returns the length of the line ending at `at`, or 0 if there is none or the next byte is
  /// needed to decide. All lines must have the same ending as the first.
  private int lineEndBytes(byte[] bytes, int at, int end, boolean isLast) {
    boolean isReturn = bytes[at] == '\r';
    if (!isReturn && bytes[at] != '\n') {
      return 0;
    }
    if (isReturn && at + 1 == end && !isLast && lineEnd != LineEnd.RETURN) {
      return 0;
    }
    boolean isBoth = isReturn && at + 1 < end && bytes[at + 1] == '\n' && lineEnd != LineEnd.RETURN;
    LineEnd found = isBoth ? LineEnd.BOTH : isReturn ? LineEnd.RETURN : LineEnd.NEWLINE;
    if (lineEnd == LineEnd.UNKNOWN) {
      lineEnd = found;
    }
    if (found != lineEnd) {
      line++;
      throw new CopyException(
          CopyException.BAD_FORMAT,
          format.unexpectedLineEndMessage(isReturn ? "carriage return" : "newline"),
          where());
    }
    return isBoth ? 2 : 1;
  }

  private void row(byte[] bytes, int from, int to) {
    boolean isHeader = isFirst && options.header() != CopyOptions.Header.NONE;
    isFirst = false;
    if (isHeader) {
      if (options.header() == CopyOptions.Header.MATCH) {
        requireNames(bytes, from, to);
      } else {
        format.split(bytes, from, to, (_, _, _, _) -> {});
      }
      return;
    }
    var values = new Value[columns.size()];
    columnsRead = 0;
    format.split(
        bytes,
        from,
        to,
        (column, text, start, length) -> {
          if (column == values.length) {
            throw malformed("extra data after last expected column");
          }
          values[column] = value(columns.get(column), text, start, length);
          columnsRead = column + 1;
        });
    if (columnsRead < values.length) {
      throw malformed("missing data for column \"" + columns.get(columnsRead).name() + '"');
    }
    rows.accept(Arrays.asList(values));
  }

  private void requireNames(byte[] bytes, int from, int to) {
    var names = new ArrayList<String>();
    format.split(
        bytes,
        from,
        to,
        (_, text, start, length) ->
            names.add(new String(text, start, Math.max(0, length), options.encoding())));
    if (names.size() != columns.size()) {
      throw malformed(
          "wrong number of fields in header line: got "
              + names.size()
              + ", expected "
              + columns.size());
    }
    for (int i = 0; i < names.size(); i++) {
      if (!names.get(i).equals(columns.get(i).name())) {
        throw malformed(
            "column name mismatch in header line field "
                + (i + 1)
                + ": got \""
                + names.get(i)
                + "\", expected \""
                + columns.get(i).name()
                + '"');
      }
    }
  }

  private Value value(CopyColumn column, byte[] bytes, int from, int length) {
    try {
      if (options.isUtf8() || length < 0) {
        return ValueReader.read(column.type(), bytes, from, length, false);
      }
      byte[] utf8 =
          new String(bytes, from, length, options.encoding()).getBytes(StandardCharsets.UTF_8);
      return ValueReader.read(column.type(), utf8, 0, utf8.length, false);
    } catch (InvalidValueException bad) {
      throw new CopyException(
          bad.sqlState(),
          bad.message(),
          where() + ", column " + column.name() + ": " + excerpt(bytes, from, length));
    }
  }

  private String excerpt(byte[] bytes, int from, int length) {
    String text =
        new String(bytes, from, Math.min(length, 4 * EXCERPT_CHARS_MAX), options.encoding());
    return text.length() <= EXCERPT_CHARS_MAX
        ? '"' + text + '"'
        : '"' + text.substring(0, EXCERPT_CHARS_MAX) + "...\"";
  }

  private static CopyException malformed(String message) {
    return new CopyException(CopyException.BAD_FORMAT, message, null);
  }
}
