package dev.verdigris.http.result;

import dev.verdigris.http.statement.SqlFailureException;
import dev.verdigris.json.JsonBytes;
import dev.verdigris.json.RowValues;
import dev.verdigris.sqlite.Statement;
import java.nio.charset.StandardCharsets;

/// Serializes a query result as events, one line of JSON each, directly from SQLite's buffers.
///
/// Confined to the thread that runs the query.
public final class RowJson {
  private static final byte[] ROW = "{\"row\":[".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] END = "]]}\n".getBytes(StandardCharsets.US_ASCII);

  private final JsonBytes json = new JsonBytes();
  private final Statement statement;
  private long rows;

  public RowJson(Statement statement) {
    this.statement = statement;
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

  /// Returns the last line of a failed result, which is also the response body of a rejected query.
  public static byte[] error(String message) {
    return new JsonBytes().raw("{\"error\":").string(message).raw("}\n").toByteArray();
  }
}
