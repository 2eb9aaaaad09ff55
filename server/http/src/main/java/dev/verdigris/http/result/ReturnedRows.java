package dev.verdigris.http.result;

import dev.verdigris.http.message.RequestMemory;
import dev.verdigris.http.statement.SqlFailureException;
import dev.verdigris.json.JsonBytes;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.sqlite.RowValues;
import dev.verdigris.sqlite.Statement;

/// Serializes the `RETURNING` rows of one transaction as JSON.
///
/// Runs on the database writer thread, which other transactions are waiting for. It cannot wait for
/// the client to read, so all rows must fit in memory.
public final class ReturnedRows {
  public static final int BYTES_LIMIT = 32 << 20;

  /// The size limit for all rows of a transaction, which is lower on a small heap.
  public static final int BYTES_MAX =
      Math.clamp(MemoryPlan.PROCESS.heapBytes() / 32, 4 << 20, BYTES_LIMIT);

  private final RequestMemory.Reservation memory;
  private final RowFormat format;
  private long bytes;

  public ReturnedRows(RequestMemory.Reservation memory, RowFormat format) {
    this.format = format;
    this.memory = memory;
  }

  /// Runs a statement to completion.
  ///
  /// @return the JSON members `columns` and `rows` of its result
  /// @throws SqlFailureException if the rows do not fit in memory or contain text that is not UTF-8
  public JsonBytes collect(Statement statement) {
    // Stepping may recompile the statement and change its columns.
    boolean hasRow = statement.step();
    JsonBytes json = RowJson.appendColumns(new JsonBytes(), statement).raw(",\"rows\":[");
    RowTranscoder transcoder = RowJson.transcoder(statement, format);
    JsonBytes values = transcoder == null ? json : format.newBuffer();
    while (hasRow) {
      int remaining = (int) (BYTES_MAX - bytes - json.length());
      append(values.raw('['), statement, remaining);
      values.raw(']');
      if (transcoder != null) {
        transcoder.begin(json);
        transcoder.convert(values.array(), 1, values.length(), json);
        values.clear();
      }
      hasRow = statement.step();
      if (hasRow) {
        json.raw(',');
      }
    }
    json.raw(']');
    bytes += json.length();
    if (!memory.tryReserveResponse(bytes)) {
      throw SqlFailureException.busy(
          "the memory budget for responses is exhausted: nothing was changed");
    }
    return json;
  }

  private static void append(JsonBytes json, Statement row, int remaining) {
    try {
      if (remaining < 0 || !RowValues.appendUpTo(json, row, remaining)) {
        throw SqlFailureException.tooLarge(
            "a transaction can return at most "
                + (BYTES_MAX >> 20)
                + " MiB with RETURNING: list fewer columns, or change fewer rows at once");
      }
    } catch (RowValues.UnsendableRowException unsendable) {
      throw SqlFailureException.executionFailed(unsendable.message());
    }
  }
}
