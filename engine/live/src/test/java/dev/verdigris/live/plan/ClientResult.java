package dev.verdigris.live.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.live.EventStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/// The result that a client reconstructs from the events of its stream alone.
///
/// It also validates the events: change IDs are consecutive, row IDs are never reused, and only
/// existing rows are updated or deleted.
final class ClientResult {
  private EventStream stream;
  private final Map<Long, String> rows = new HashMap<>();
  private long lastRow;
  private long lastChange = -1;

  ClientResult(EventStream stream) {
    this.stream = stream;
  }

  /// Switches to another stream, which must start after the last change.
  void resumeWith(EventStream next) {
    stream.close();
    stream = next;
  }

  /// Applies all available events.
  void consume() {
    consume(() -> {}, Long.MAX_VALUE);
  }

  /// Applies the available events up to the change `last`, and discards the rest.
  void consume(Runnable wake, long last) {
    for (byte[] lines = stream.next(wake); lines != null; lines = stream.next(wake)) {
      new String(lines, StandardCharsets.UTF_8)
          .lines()
          .takeWhile(_ -> lastChange < last)
          .forEach(this::consume);
    }
    assertThat(stream.isEnded()).as("whether the stream has ended").isFalse();
  }

  /// Returns the cells of each row as JSON, which distinguishes 1 from 1.0 and '1'.
  Collection<String> rows() {
    return rows.values();
  }

  Map<Long, String> rowsById() {
    return rows;
  }

  long lastChange() {
    return lastChange;
  }

  private void consume(String line) {
    if (line.startsWith("{\"row\":[")) {
      String row = inner(line, "{\"row\":[");
      int comma = row.indexOf(',');
      long id = Long.parseLong(row.substring(0, comma)); // First rows follow ORDER BY, not IDs.
      assertThat(rows.put(id, row.substring(comma + 1))).isNull();
      lastRow = Math.max(lastRow, id);
    } else if (line.startsWith("{\"eoq\":")) {
      String id = line.substring(line.indexOf("\"change_id\":") + 12);
      lastChange = Long.parseLong(id.substring(0, id.indexOf('}')));
    } else if (line.startsWith("{\"change\":[")) {
      change(inner(line, "{\"change\":["));
    } else {
      assertThat(line).startsWith("{\"columns\":[");
    }
  }

  private static String inner(String line, String start) {
    assertThat(line).endsWith("]}");
    return line.substring(start.length(), line.length() - 2);
  }

  /// Applies a change such as `"update",7,[1,"a"],12`.
  private void change(String change) {
    String[] fields = change.split(",", 3);
    int end = fields[2].lastIndexOf(',');
    long id = Long.parseLong(fields[2].substring(end + 1));
    assertThat(id).as("the change after %s", lastChange).isEqualTo(lastChange + 1);
    lastChange = id;
    long row = Long.parseLong(fields[1]);
    String cells = fields[2].substring(0, end);
    switch (fields[0]) {
      case "\"insert\"" -> insert(row, cells);
      case "\"update\"" ->
          assertThat(rows.put(row, cells))
              .as("the updated row %s", row)
              .isNotNull()
              .isNotEqualTo(cells);
      case "\"delete\"" ->
          assertThat(rows.remove(row)).as("the deleted row %s", row).isEqualTo(cells);
      default -> throw new AssertionError(change);
    }
  }

  private void insert(long row, String cells) {
    assertThat(row).as("a new row's id").isGreaterThan(lastRow);
    lastRow = row;
    rows.put(row, cells);
  }
}
