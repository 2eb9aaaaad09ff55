package dev.verdigris.crr.verify;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.HiddenRows;
import dev.verdigris.crr.tables.ImplicitDefault;
import dev.verdigris.crr.tables.InputPlaceholders;
import dev.verdigris.crr.tables.Layout;
import dev.verdigris.crr.tables.PlaceholderRowWriter;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowExpressions;
import dev.verdigris.crr.tables.Storage;
import dev.verdigris.crr.tables.UniqueKey;
import dev.verdigris.crr.tables.UniqueKeys;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks what a table shows in place of the written values that are in shadow storage: converted
/// values and placeholders. Hashes cover only written values, so they cannot reveal that one of
/// these was altered.
public final class ShownValues {
  private final EngineSql sql;
  private final ReplicatedTable table;
  private final int[] altered;
  private @Nullable Rules rules;

  /// The parts of the schema that determine shown values.
  ///
  /// @param apply false for a database of version 0.1.0 that has not been upgraded to these rules
  private record Rules(
      boolean apply,
      Map<String, ImplicitDefault> defaults,
      List<UniqueKey> uniques,
      Collection<String> expressionInputs) {}

  public ShownValues(EngineSql sql, ReplicatedTable table) {
    this.sql = sql;
    this.table = table;
    this.altered = table.altered().stream().toArray();
  }

  /// Returns a column whose shown value cannot result from its written value, or null.
  ///
  /// @param row a result row of [RangeSql]
  public @Nullable String findAltered(Statement row) {
    if (row.columnLong(table.keys().size()) != HiddenRows.VISIBLE) {
      return null;
    }
    int first = StoredClock.firstValue(table);
    for (int i = 0; i < altered.length; i++) {
      SqlValue written = SqlValues.read(row, first + altered[i]);
      SqlValue shown = SqlValues.read(row, first + table.columns().size() + i);
      if (!shown.equals(written) && !mayShow(row, altered[i], written, shown)) {
        return table.columns().get(altered[i]);
      }
    }
    return null;
  }

  private boolean mayShow(Statement row, int column, SqlValue written, SqlValue shown) {
    Rules schema = rules();
    String name = table.columns().get(column);
    Storage storage = table.storages().get(column);
    Predicate<SqlValue> isShown = value -> isEqual(storage.affinity().stored(sql, value), shown);
    SqlValue accepted =
        storage.accepted(sql, written, () -> Objects.requireNonNull(schema.defaults().get(name)));
    if (!schema.apply() || isShown.test(accepted)) {
      return true;
    }
    if (schema.expressionInputs().contains(name)
        && Stream.of(true, false)
            .map(prefersNull -> InputPlaceholders.placeholder(storage, prefersNull))
            .anyMatch(isShown)) {
      return true;
    }
    var key =
        PackedKey.pack(
            IntStream.range(0, table.keys().size()).mapToObj(i -> SqlValues.read(row, i)).toList());
    for (UniqueKey unique : schema.uniques()) {
      if (unique.placeholderColumn().equals(name)
          && IntStream.range(0, 2 * PlaceholderRowWriter.ATTEMPTS_MAX)
              .anyMatch(attempt -> isShown.test(unique.placeholder(key, accepted, attempt)))) {
        return true;
      }
    }
    return false;
  }

  /// A column converts some large numbers to integers that a cast leaves as they are.
  private static boolean isEqual(SqlValue cast, SqlValue shown) {
    return cast.equals(shown)
        || cast instanceof SqlValue.Real(var real)
            && shown instanceof SqlValue.Int(var number)
            && Double.compare(real, (double) number) == 0;
  }

  private Rules rules() {
    if (rules == null) {
      rules =
          new Rules(
              sql.queryLong(
                      "SELECT count(*) FROM __vg_state WHERE key = '"
                          + Layout.TYPED_PLACEHOLDERS_KEY
                          + "'")
                  != 0,
              ImplicitDefault.of(sql, table.name()),
              UniqueKeys.of(sql, table.name()),
              RowExpressions.of(sql, table.name()).inputs());
    }
    return rules;
  }
}
