package dev.verdigris.sim;

import dev.verdigris.sim.constraints.PlainSqlite;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The rows of one plain SQLite database after each of a sequence of statements on the table `service`.
/// Step 0 is the empty table.
final class RowHistory implements AutoCloseable {
  /// The values of `name`, `port` and `note` in a row to which no write has arrived.
  private static final List<String> DEFAULTS = List.of("''", "NULL", "NULL");

  private final PlainSqlite sqlite;
  private final String query;
  private final List<SortedMap<String, List<String>>> steps =
      new ArrayList<>(List.of(new TreeMap<>()));

  /// @param condition selects the rows that the statements write
  RowHistory(String condition) throws SQLException {
    query =
        "SELECT concat_ws(' ', id, quote(name), quote(port), quote(note)) FROM service WHERE "
            + condition;
    sqlite = new PlainSqlite();
    sqlite.transact(Workload.SCHEMA);
  }

  /// Returns the query whose result the checks accept.
  String query() {
    return query;
  }

  int lastStep() {
    return steps.size() - 1;
  }

  void add(String statement) {
    try {
      sqlite.transact(List.of(statement));
      steps.add(byKey(sqlite.texts(query)));
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Describes a value that is neither that of `step` nor a later one, or returns null if there is none.
  @Nullable String findOutdated(int step, List<String> result) {
    return findOutdated(step, byKey(result), _ -> true);
  }

  /// Like [#findOutdated], for the values that the statement of `step` has changed.
  @Nullable String findMissingChange(int step, List<String> result) {
    return findOutdated(
        step,
        byKey(result),
        cell -> !Objects.equals(cell.in(steps.get(step - 1)), cell.in(steps.get(step))));
  }

  private record Cell(String key, int column) {
    /// Returns null if the row does not exist.
    @Nullable String in(SortedMap<String, List<String>> rows) {
      List<String> row = rows.get(key);
      return row == null ? null : row.get(column);
    }
  }

  private @Nullable String findOutdated(
      int step, SortedMap<String, List<String>> read, Predicate<Cell> isChecked) {
    var keys = new TreeSet<>(read.keySet());
    keys.addAll(steps.get(step).keySet());
    keys.addAll(steps.get(Math.max(0, step - 1)).keySet());
    for (String key : keys) {
      for (int column = 0; column < DEFAULTS.size(); column++) {
        var cell = new Cell(key, column);
        if (isChecked.test(cell) && !occursFrom(step, cell, cell.in(read))) {
          return "row %s is %s, but it was %s after step %d of %d"
              .formatted(key, read.get(key), steps.get(step).get(key), step, lastStep());
        }
      }
    }
    return null;
  }

  /// A row that is inserted after `step` may show defaults, because no token covers that insert.
  private boolean occursFrom(int step, Cell cell, @Nullable String value) {
    boolean isDefault = DEFAULTS.get(cell.column()).equals(value);
    return IntStream.rangeClosed(step, lastStep())
        .mapToObj(later -> cell.in(steps.get(later)))
        .anyMatch(later -> Objects.equals(later, value) || later == null && isDefault);
  }

  private static SortedMap<String, List<String>> byKey(List<String> result) {
    var rows = new TreeMap<String, List<String>>();
    for (String row : result) {
      List<String> values = List.of(row.split(" ", -1));
      rows.put(values.getFirst(), values.subList(1, values.size()));
    }
    return rows;
  }

  @Override
  public void close() throws SQLException {
    sqlite.close();
  }
}
