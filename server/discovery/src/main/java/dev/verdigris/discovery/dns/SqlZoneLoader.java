package dev.verdigris.discovery.dns;

import dev.verdigris.component.Component;
import dev.verdigris.discovery.dns.SqlZoneRecords.InvalidException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.io.JsonStringEncoder;
import tools.jackson.core.json.JsonFactory;

/// Applies the events of one live query stream to a [SqlZoneTable], row by row, so that the row
/// limit also bounds the memory for the initial result. Not thread-safe.
final class SqlZoneLoader {
  private static final System.Logger LOG = Component.logger(SqlZoneLoader.class);
  private static final JsonFactory JSON = new JsonFactory();

  /// Further invalid rows of a stream are only counted.
  private static final int LOGGED_ROWS_MAX = 10;

  private static final int LOGGED_VALUE_CHARS_MAX = 100;

  private final Name origin;
  private final int rowsMax;
  private final SqlZoneTable table;
  private final Set<Long> invalidRows = new HashSet<>();
  private @Nullable SqlZoneRecords records;
  private boolean isComplete;
  private int loggedRows;

  SqlZoneLoader(Name origin, int rowsMax) {
    this.origin = origin;
    this.rowsMax = rowsMax;
    this.table = new SqlZoneTable(origin);
  }

  SqlZoneTable table() {
    return table;
  }

  /// Returns whether the initial result has been read.
  boolean isComplete() {
    return isComplete;
  }

  int invalidRowCount() {
    return invalidRows.size();
  }

  /// Applies the next complete lines of the stream.
  ///
  /// @throws InvalidException if the query failed, has the wrong columns or has too many rows
  void accept(byte[] lines) throws InvalidException {
    try (JsonParser in = JSON.createParser(ObjectReadContext.empty(), lines)) {
      while (in.nextToken() != null) {
        String event = in.nextName();
        in.nextToken();
        apply(event, in);
        in.nextToken();
      }
    }
    if (table.size() + invalidRows.size() > rowsMax) {
      throw new InvalidException("it returns more than " + rowsMax + " rows; narrow it with WHERE");
    }
  }

  private void apply(String event, JsonParser in) throws InvalidException {
    switch (event) {
      case "columns" ->
          records = new SqlZoneRecords(origin, values(in).stream().map(String::valueOf).toList());
      case "row" -> {
        long rowId = in.nextLongValue(0);
        in.nextToken();
        put(rowId, values(in));
        in.nextToken();
      }
      case "eoq" -> {
        in.skipChildren();
        isComplete = true;
      }
      case "change" -> {
        boolean isDeletion = "delete".equals(in.nextStringValue());
        long rowId = in.nextLongValue(0);
        in.nextToken();
        List<@Nullable String> row = values(in);
        in.nextToken(); // the change ID
        in.nextToken();
        if (isDeletion) {
          table.remove(rowId);
          invalidRows.remove(rowId);
        } else {
          put(rowId, row);
        }
      }
      case "error" -> {
        // After the initial result, a new subscription shows whether the error is permanent.
        if (!isComplete) {
          throw new InvalidException(in.getString());
        }
      }
      default -> throw new IllegalStateException("unknown live query event: " + event);
    }
  }

  /// Reads an array of values as text. A BLOB counts as NULL.
  private static List<@Nullable String> values(JsonParser in) {
    var values = new ArrayList<@Nullable String>();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      values.add(in.getValueAsString());
      in.skipChildren();
    }
    return values;
  }

  private void put(long rowId, List<@Nullable String> row) {
    if (records == null) {
      return; // A stream that ended before it was first read has only its last changes.
    }
    try {
      table.put(rowId, records.convert(row));
      invalidRows.remove(rowId);
    } catch (InvalidException invalid) {
      table.remove(rowId);
      invalidRows.add(rowId);
      if (loggedRows < LOGGED_ROWS_MAX) {
        loggedRows++;
        LOG.log(
            Level.WARNING,
            "skipping a row of a DNS zone zone={0} row={1} reason={2}",
            origin.toString(true),
            row.stream().map(SqlZoneLoader::quoted).collect(Collectors.joining(",", "[", "]")),
            invalid.getMessage());
      }
    }
  }

  private static String quoted(@Nullable String value) {
    if (value == null) {
      return "null";
    }
    var text = new StringBuilder("\"");
    JsonStringEncoder.getInstance()
        .quoteAsString(value.substring(0, Math.min(value.length(), LOGGED_VALUE_CHARS_MAX)), text);
    return text.append('"').toString();
  }
}
