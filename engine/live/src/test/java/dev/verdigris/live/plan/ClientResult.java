package dev.verdigris.live.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.live.EventStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/// The result that a client has who believes the events of its stream, and nothing else.
///
/// Checks on the way that the events make sense: change ids are contiguous, ids of rows are never
/// used again, and only rows that are there are updated and deleted.
final class ClientResult {
  private EventStream stream;
  private final Map<Long, String> rows = new HashMap<>();
  private long lastRow;
  private long lastChange = -1;

  ClientResult(EventStream stream) {
    this.stream = stream;
  }

  /// Takes events from another stream, which begins after the last change.
  void goOn(EventStream next) {
    stream.close();
    stream = next;
  }

  /// Takes all events that are there.
  void take() {
    byte[] lines = stream.next(() -> {});
    while (lines != null) {
      new String(lines, StandardCharsets.UTF_8).lines().forEach(this::take);
      lines = stream.next(() -> {});
    }
    assertThat(stream.isEnded()).as("the stream goes on").isFalse();
  }

  /// Cells as JSON, which tells types apart: 1 from 1.0 and '1'.
  Collection<String> rows() {
    return rows.values();
  }

  Map<Long, String> rowsById() {
    return rows;
  }

  long lastChange() {
    return lastChange;
  }

  private void take(String line) {
    if (line.startsWith("{\"row\":[")) {
      String row = inner(line, "{\"row\":[");
      int comma = row.indexOf(',');
      insert(Long.parseLong(row.substring(0, comma)), row.substring(comma + 1));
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

  /// `"update",7,[1,"a"],12`
  private void change(String change) {
    String[] front = change.split(",", 3);
    int end = front[2].lastIndexOf(',');
    long id = Long.parseLong(front[2].substring(end + 1));
    assertThat(id).as("the change after %s", lastChange).isEqualTo(lastChange + 1);
    lastChange = id;
    long row = Long.parseLong(front[1]);
    String cells = front[2].substring(0, end);
    switch (front[0]) {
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
