package dev.verdigris.http;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.json.RowValues;
import dev.verdigris.sqlite.Statement;
import java.nio.charset.StandardCharsets;

/// The events of a result, each one line of JSON, straight from SQLite's own bytes.
///
/// On the reader's thread.
final class RowJson {
  private static final byte[] ROW = "{\"row\":[".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] END = "]]}\n".getBytes(StandardCharsets.US_ASCII);

  private final JsonBytes json = new JsonBytes();
  private final Statement statement;
  private long rows;

  RowJson(Statement statement) {
    this.statement = statement;
  }

  /// Hands over the names of the columns.
  void columns(Lines lines) {
    json.clear();
    append(appendColumns(json.raw('{'), statement).raw("}\n"), lines);
  }

  /// Appends the names of the columns, as a member of an object.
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

  /// Hands over the current row, numbered from 1. One that is long goes in parts, so that it
  /// takes no more memory than others.
  ///
  /// @throws SqlFailure if a text in it is not UTF-8, or it is too large
  void row(Lines lines) {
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
    } catch (RowValues.Unsendable unsendable) {
      throw SqlFailure.misused(unsendable.message());
    }
  }

  private void begin(long row) {
    json.clear();
    json.raw(ROW).number(row).raw(",[");
  }

  private static void append(JsonBytes line, Lines lines) {
    lines.append(line.array(), line.length());
  }

  /// The end of a whole result.
  static byte[] end(long nanos) {
    return new JsonBytes().raw("{\"eoq\":{\"time\":").seconds(nanos).raw("}}\n").toByteArray();
  }

  /// The end of a result that failed; also the body of a refused query.
  static byte[] error(String message) {
    return new JsonBytes().raw("{\"error\":").string(message).raw("}\n").toByteArray();
  }
}
