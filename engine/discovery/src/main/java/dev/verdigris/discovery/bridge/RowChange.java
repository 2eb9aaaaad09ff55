package dev.verdigris.discovery.bridge;

import java.util.List;
import java.util.function.Predicate;

/// A row that a bridge would write. `from` or `to` may be [Row#ABSENT].
public record RowChange(Row key, Row from, Row to) {
  public boolean isUpdate() {
    return from.exists() && to.exists();
  }

  public static List<Row> keys(List<RowChange> changes, Predicate<RowChange> filter) {
    return changes.stream().filter(filter).map(RowChange::key).toList();
  }
}
