package dev.verdigris.live;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.sqlite.Statement;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// Serializes stream events, each as one line of JSON.
final class EventJson {
  /// The type of a change, with the number that represents it on disk.
  enum ChangeType {
    INSERT(0),
    UPDATE(1),
    DELETE(2);

    private static final ChangeType[] ALL = values();

    private final int number;

    private final byte[] head =
        ("{\"change\":[\"" + name().toLowerCase(Locale.ROOT) + "\",")
            .getBytes(StandardCharsets.US_ASCII);

    ChangeType(int number) {
      this.number = number;
    }

    int number() {
      return number;
    }

    /// Relies on the constants being declared in the order of their numbers.
    static ChangeType of(long number) {
      return ALL[(int) number];
    }
  }

  private static final byte[] ROW = "{\"row\":[".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] CELLS = ",[".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] ROW_END = "]]}\n".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] CHANGE_END = "]}\n".getBytes(StandardCharsets.US_ASCII);

  private EventJson() {}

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

  /// @param cells the comma-separated JSON values
  static void row(JsonBytes json, long row, byte[] cells) {
    json.raw(ROW).number(row).raw(CELLS).raw(cells).raw(ROW_END);
  }

  static void change(JsonBytes json, ChangeType change, long row, byte[] cells, long id) {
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
