package dev.verdigris.live;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.sqlite.Statement;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// The events of a stream, each one line of JSON.
final class Lines {
  /// What has happened to a row, by the number it has on disk.
  enum Change {
    INSERT(0),
    UPDATE(1),
    DELETE(2);

    private static final Change[] ALL = values();

    private final int number;

    private final byte[] head =
        ("{\"change\":[\"" + name().toLowerCase(Locale.ROOT) + "\",")
            .getBytes(StandardCharsets.US_ASCII);

    Change(int number) {
      this.number = number;
    }

    int number() {
      return number;
    }

    /// Holds because the list above is in the order of the numbers.
    static Change of(long number) {
      return ALL[(int) number];
    }
  }

  private static final byte[] ROW = "{\"row\":[".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] CELLS = ",[".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] ROW_END = "]]}\n".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] CHANGE_END = "]}\n".getBytes(StandardCharsets.US_ASCII);

  private Lines() {}

  static byte[] columns(Statement query) {
    var json = new JsonBytes().raw("{\"columns\":[");
    for (int i = 0; i < query.columnCount(); i++) {
      if (i > 0) {
        json.raw(',');
      }
      json.string(query.columnName(i));
    }
    return json.raw("]}\n").toByteArray();
  }

  /// @param cells the values with commas between them
  static void row(JsonBytes json, long row, byte[] cells) {
    json.raw(ROW).number(row).raw(CELLS).raw(cells).raw(ROW_END);
  }

  static void change(JsonBytes json, Change change, long row, byte[] cells, long id) {
    json.raw(change.head).number(row).raw(CELLS).raw(cells).raw("],").number(id).raw(CHANGE_END);
  }

  static void endOfRows(JsonBytes json, long nanos, long lastChange) {
    json.raw("{\"eoq\":{\"time\":")
        .number(nanos / 1e9)
        .raw(",\"change_id\":")
        .number(lastChange)
        .raw("}}\n");
  }

  static byte[] error(String message) {
    return new JsonBytes().raw("{\"error\":").string(message).raw("}\n").toByteArray();
  }
}
