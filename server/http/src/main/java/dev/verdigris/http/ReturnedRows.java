package dev.verdigris.http;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.json.RowValues;
import dev.verdigris.sqlite.Statement;

/// The rows that the statements of one transaction give back with `RETURNING`, as JSON.
///
/// On the writer's thread, for which others wait: it cannot wait until the client has taken some,
/// so all of them must fit into memory.
final class ReturnedRows {
  static final int BYTES_LIMIT = 32 << 20;

  /// Bytes of all of them: less where the heap is small.
  static final int BYTES_MAX =
      Math.clamp(Runtime.getRuntime().maxMemory() / 32, 4 << 20, BYTES_LIMIT);

  private final RequestMemory.Share memory;
  private long bytes;

  ReturnedRows(RequestMemory.Share memory) {
    this.memory = memory;
  }

  /// Runs a statement to its end.
  ///
  /// @return the members `columns` and `rows` of its result
  /// @throws SqlFailure if there is no room for them, or a text in them is not UTF-8
  JsonBytes of(Statement statement) {
    boolean hasRow = statement.step(); // which may compile it anew, with other columns
    JsonBytes json = RowJson.appendColumns(new JsonBytes(), statement).raw(",\"rows\":[");
    while (hasRow) {
      append(json.raw('['), statement);
      hasRow = statement.step();
      json.raw(hasRow ? "]," : "]");
    }
    json.raw(']');
    bytes += json.length();
    if (!memory.answerAtOnce(bytes)) {
      throw SqlFailure.busy(
          "answers under way take all memory there is for them: nothing" + " was changed");
    }
    return json;
  }

  private void append(JsonBytes json, Statement row) {
    try {
      int left = (int) (BYTES_MAX - bytes - json.length());
      if (left < 0 || !RowValues.appendUpTo(json, row, left)) {
        throw SqlFailure.tooLarge(
            "a transaction gives back at most "
                + (BYTES_MAX >> 20)
                + " MiB with RETURNING: name fewer columns, or change fewer rows at once");
      }
    } catch (RowValues.Unsendable unsendable) {
      throw SqlFailure.misused(unsendable.message());
    }
  }
}
