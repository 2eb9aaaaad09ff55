package dev.verdigris.cli.query;

import dev.verdigris.client.LiveEvent;
import dev.verdigris.json.JsonTrees;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Formats a live query event as one line of JSON, in the format of the HTTP API.
final class EventLine {
  private EventLine() {}

  static String of(LiveEvent event) {
    return JsonTrees.toText(
        switch (event) {
          case LiveEvent.Start(var columns) -> Map.of("columns", columns);
          case LiveEvent.Row(long rowId, var values) ->
              Map.of("row", List.of(rowId, cells(values)));
          case LiveEvent.Complete(long changeId) -> Map.of("eoq", Map.of("change_id", changeId));
          case LiveEvent.Change(var kind, long rowId, var values, long changeId) ->
              Map.of(
                  "change",
                  List.of(kind.name().toLowerCase(Locale.ROOT), rowId, cells(values), changeId));
        });
  }

  private static List<@Nullable Object> cells(List<@Nullable Object> values) {
    var cells = new ArrayList<@Nullable Object>();
    for (Object value : values) {
      cells.add(value instanceof byte[] blob ? numbers(blob) : value);
    }
    return cells;
  }

  private static List<Integer> numbers(byte[] blob) {
    var numbers = new ArrayList<Integer>(blob.length);
    for (byte element : blob) {
      numbers.add(element & 0xff);
    }
    return numbers;
  }
}
