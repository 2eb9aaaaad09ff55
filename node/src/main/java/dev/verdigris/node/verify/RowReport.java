package dev.verdigris.node.verify;

import dev.verdigris.crr.types.LocalNames;
import dev.verdigris.verify.Difference;
import dev.verdigris.verify.TableRef;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// A [Difference] as an operator sees it, with this node's names for the table and the columns.
public record RowReport(Difference difference, String table, List<String> columns) {
  /// The most characters of a key in a log line or health message.
  private static final int KEY_CHARS_MAX = 200;

  public RowReport {
    columns = List.copyOf(columns);
  }

  static RowReport of(Difference difference, Map<TableRef, LocalNames> names) {
    LocalNames local =
        names.getOrDefault(difference.table(), new LocalNames(difference.table().name(), Map.of()));
    return new RowReport(
        difference,
        local.table(),
        difference.columns().stream()
            .map(column -> local.columns().getOrDefault(column, column))
            .toList());
  }

  public String kind() {
    return difference.kind().name().toLowerCase(Locale.ROOT);
  }

  public String outcome() {
    return difference.outcome().name().toLowerCase(Locale.ROOT);
  }

  /// Returns the fields of a log line. They never include the value of a cell.
  String fields() {
    String key = difference.keyText();
    return ("table="
            + table
            + " key="
            + (key.length() > KEY_CHARS_MAX ? key.substring(0, KEY_CHARS_MAX) + "..." : key)
            + (columns.isEmpty() ? "" : " columns=" + String.join(",", columns))
            + " kind="
            + kind()
            + " peer="
            + difference.peer())
        .replaceAll("\\p{Cc}", " ");
  }
}
