package dev.verdigris.discovery.bridge;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The columns of a bridge's query, as the target table declares them.
///
/// @param key the positions of the primary key's columns, as `health` has those of `health_columns`
/// @param types the declared types, in uppercase
public record RowLayout(
    List<String> columns, List<Integer> key, List<Integer> health, List<String> types) {
  public Row keyOf(Row row) {
    return Row.of(key.stream().<@Nullable Object>map(row.values()::get).toList());
  }

  boolean changesHealth(Row from, Row to) {
    return from.exists()
        && to.exists()
        && health.stream().anyMatch(i -> !Objects.equals(from.values().get(i), to.values().get(i)));
  }

  /// Converts numbers as the columns' affinities would, so that the row equals its stored copy.
  Row normalize(Row row) {
    var values = new ArrayList<>(row.values());
    for (int i = 0; i < values.size(); i++) {
      String type = types.get(i);
      if (!(values.get(i) instanceof Number number) || type.matches("|ANY|.*BLOB.*")) {
        continue;
      }
      if (!type.contains("INT") && type.matches(".*(CHAR|CLOB|TEXT).*")) {
        values.set(i, number.toString());
      } else if (!type.contains("INT") && type.matches(".*(REAL|FLOA|DOUB).*")) {
        values.set(i, number.doubleValue());
      } else if (number.doubleValue() == (double) number.longValue()) {
        values.set(i, number.longValue());
      }
    }
    return new Row(values);
  }
}
