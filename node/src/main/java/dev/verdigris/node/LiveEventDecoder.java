package dev.verdigris.node;

import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Queue;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// Decodes one stream of the live query engine, which stores and publishes its events as lines of
/// JSON. Not thread-safe.
final class LiveEventDecoder {
  private static final JsonFactory JSON = new JsonFactory();

  private final Queue<LiveEvent> events = new ArrayDeque<>();
  private List<String> columns = List.of();
  private SequencedMap<Long, Row> initialRows = new LinkedHashMap<>();
  private boolean hasSnapshot;
  private @Nullable String error;

  /// Decodes the next complete lines of the stream.
  void accept(byte[] lines) {
    try (JsonParser in = JSON.createParser(ObjectReadContext.empty(), lines)) {
      while (in.nextToken() != null) {
        readLine(in);
      }
    }
  }

  /// Returns the next decoded event, or null if there is none.
  @Nullable LiveEvent poll() {
    return events.poll();
  }

  /// Returns the error with which the stream ended before its snapshot was complete, or null.
  @Nullable String errorBeforeSnapshot() {
    return hasSnapshot ? null : error;
  }

  private void readLine(JsonParser in) {
    String type = in.nextName();
    in.nextToken();
    switch (type) {
      case "columns" -> {
        var names = new ArrayList<String>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
          names.add(in.getString());
        }
        columns = List.copyOf(names);
      }
      case "row" -> {
        initialRows.put(in.nextLongValue(0), readRow(in));
        in.nextToken();
      }
      case "eoq" -> {
        in.skipChildren();
        events.add(
            new LiveEvent.Snapshot(columns, Collections.unmodifiableSequencedMap(initialRows)));
        initialRows = new LinkedHashMap<>();
        hasSnapshot = true;
      }
      case "change" -> {
        if (hasSnapshot) {
          events.add(readChange(in));
        } else {
          // A stream that ended before it was first read has no snapshot, only its last changes.
          in.skipChildren();
        }
      }
      case "error" -> error = in.getString();
      default -> throw new IllegalStateException("unknown live query event: " + type);
    }
    in.nextToken();
  }

  private LiveEvent readChange(JsonParser in) {
    String kind = in.nextStringValue();
    long rowId = in.nextLongValue(0);
    Row row = readRow(in);
    in.nextToken(); // the change ID
    in.nextToken();
    return switch (kind) {
      case "insert" -> new LiveEvent.Inserted(rowId, row);
      case "update" -> new LiveEvent.Updated(rowId, row);
      case "delete" -> new LiveEvent.Deleted(rowId, row);
      default -> throw new IllegalStateException("unknown kind of change: " + kind);
    };
  }

  private Row readRow(JsonParser in) {
    @Nullable Object[] values = new Object[columns.size()];
    in.nextToken();
    for (int i = 0; in.nextToken() != JsonToken.END_ARRAY; i++) {
      values[i] =
          switch (in.currentToken()) {
            case VALUE_NUMBER_INT -> in.getLongValue();
            case VALUE_NUMBER_FLOAT -> in.getDoubleValue();
            case VALUE_STRING -> in.getString();
            case START_ARRAY -> readBlob(in);
            default -> null;
          };
    }
    return new Row(columns, values);
  }

  private static byte[] readBlob(JsonParser in) {
    var bytes = new ByteArrayOutputStream();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      bytes.write(in.getIntValue());
    }
    return bytes.toByteArray();
  }
}
