package dev.verdigris.http.result;

import dev.verdigris.http.statement.SqlFailureException;
import dev.verdigris.json.JsonBytes;
import dev.verdigris.sqlite.RowValues;
import dev.verdigris.sqlite.Statement;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Serializes a query result as events, one line of JSON each, directly from SQLite's buffers.
///
/// Confined to the thread that runs the query.
public final class RowJson {
  private static final byte[] ROW = "{\"row\":[".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] END = "]]}\n".getBytes(StandardCharsets.US_ASCII);

  private final JsonBytes json;
  private final Statement statement;
  private final @Nullable RowTranscoder transcoder;
  private final JsonBytes converted = new JsonBytes();
  private long rows;

  public RowJson(Statement statement, RowFormat format) {
    this.statement = statement;
    this.json = format.newBuffer();
    this.transcoder = transcoder(statement, format);
  }

  /// @return null if the rows need no conversion
  static @Nullable RowTranscoder transcoder(Statement statement, RowFormat format) {
    return format.isDefault()
        ? null
        : new RowTranscoder(
            format,
            IntStream.range(0, statement.columnCount()).mapToObj(statement::columnName).toList());
  }

  /// Writes the event with the column names.
  public void writeColumns(LineSink lines) {
    json.clear();
    append(appendColumns(json.raw('{'), statement).raw("}\n"), lines);
  }

  /// Appends the column names as a member of a JSON object.
  static JsonBytes appendColumns(JsonBytes json, Statement statement) {
    json.raw("\"columns\":[");
    for (int i = 0; i < statement.columnCount(); i++) {
      if (i > 0) {
        json.raw(',');
      }
      json.string(statement.columnName(i));
    }
    return json.raw(']');
  }

  /// Writes the current row. Rows are numbered from 1. A large row is written in parts, so that it
  /// needs no more memory than a small one.
  ///
  /// @throws SqlFailureException if the row is too large or contains text that is not UTF-8
  public void writeRow(LineSink lines) {
    begin(++rows);
    try {
      if (transcoder != null) {
        writeConvertedRow(transcoder, lines);
        return;
      }
      if (RowValues.appendIfShort(json, statement)) {
        append(json.raw(END), lines);
        return;
      }
      begin(rows);
      RowValues.appendInParts(
          json, statement, part -> lines.appendPart(part.array(), part.length()));
      append(json.raw(END), lines);
    } catch (RowValues.UnsendableRowException unsendable) {
      throw SqlFailureException.executionFailed(unsendable.message());
    }
  }

  private void writeConvertedRow(RowTranscoder row, LineSink lines) {
    converted.clear();
    row.begin(converted.raw(ROW).number(rows).raw(','));
    json.clear();
    if (!RowValues.appendIfShort(json, statement)) {
      json.clear();
      RowValues.appendInParts(
          json,
          statement,
          part -> {
            row.convert(part.array(), 0, part.length(), converted);
            lines.appendPart(converted.array(), converted.length());
            converted.clear();
          });
    }
    json.raw(']');
    row.convert(json.array(), 0, json.length(), converted);
    append(converted.raw("]}\n"), lines);
  }

  private void begin(long row) {
    json.clear();
    json.raw(ROW).number(row).raw(",[");
  }

  private static void append(JsonBytes line, LineSink lines) {
    lines.append(line.array(), line.length());
  }

  /// Returns the last line of a successful result.
  public static byte[] end(long nanos) {
    return new JsonBytes().raw("{\"eoq\":{\"time\":").seconds(nanos).raw("}}\n").toByteArray();
  }
}
