package dev.verdigris.store.database;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Generates the migrations of one table. They reuse the names of columns and indexes, and return to
/// earlier definitions in rebuilds.
final class RandomMigrations {
  private static final List<String> NAMES = List.of("a", "b", "c", "d", "e");

  /// @param origin tells a column from the others that have had its name
  record Column(String name, String origin, int defaultValue) {
    String sql() {
      return name + " TEXT DEFAULT " + defaultValue;
    }
  }

  /// A migration with the table that it leaves.
  ///
  /// @param order null unless it is a rebuild
  record Step(
      List<String> statements,
      String table,
      List<Column> columns,
      @Nullable RebuildOrder order,
      boolean dropsRows) {
    boolean replacesTableIn(MigrationUnit unit) {
      return dropsRows
          || order == RebuildOrder.COPY_BACK
          || order != null && unit == MigrationUnit.STATEMENT;
    }
  }

  private final RandomGenerator random;
  private final List<Step> steps = new ArrayList<>();
  private final List<Column> columns = new ArrayList<>(List.of(new Column("a", "first", 0)));

  /// The origin of the indexed column, by the name of the index.
  private final Map<String, String> indexes = new LinkedHashMap<>();

  private String table = "t";

  /// Starts with the creation of the table and a rebuild that changes nothing.
  RandomMigrations(RandomGenerator random) {
    this.random = random;
    add("CREATE TABLE t(" + definition() + ")");
    rebuild(random.nextBoolean() ? RebuildOrder.RENAME_LAST : RebuildOrder.RENAME_FIRST);
  }

  List<Step> steps() {
    return List.copyOf(steps);
  }

  String definition() {
    return Stream.concat(Stream.of("id INTEGER PRIMARY KEY"), columns.stream().map(Column::sql))
        .collect(Collectors.joining(", "));
  }

  /// Adds a migration, unless the one that it draws is impossible.
  void extend() {
    int position = random.nextInt(columns.size());
    Column column = columns.get(position);
    String free = NAMES.get(random.nextInt(NAMES.size()));
    boolean isFree = columns.stream().noneMatch(each -> each.name().equals(free));
    String alter = "ALTER TABLE " + table;
    switch (random.nextInt(14)) {
      case 0, 1, 2 -> {
        if (isFree) {
          columns.add(new Column(free, "of" + steps.size(), 0));
          add(alter + " ADD " + columns.getLast().sql());
        }
      }
      case 3, 4 -> {
        if (columns.size() > 1 && !indexes.containsValue(column.origin())) {
          columns.remove(position);
          add(alter + " DROP COLUMN " + column.name());
        }
      }
      case 5, 6 -> {
        if (isFree && !hasHad(column, free)) {
          columns.set(position, new Column(free, column.origin(), column.defaultValue()));
          add(alter + " RENAME " + column.name() + " TO " + free);
        }
      }
      case 7 -> {
        columns.set(position, new Column(column.name(), column.origin(), 10 + steps.size()));
        add(alter + " ALTER " + column.name() + " SET DEFAULT " + (10 + steps.size()));
      }
      case 8 -> {
        table = "t" + steps.size();
        add(alter + " RENAME TO " + table);
      }
      case 9, 10 -> toggleIndex("i" + random.nextInt(2), column);
      case 11, 12 -> {
        columns.set(position, new Column(column.name(), column.origin(), random.nextInt(2)));
        rebuild(RebuildOrder.values()[random.nextInt(5) % 3]);
      }
      default -> {
        if (random.nextInt(3) == 0) {
          indexes.clear();
          List<String> statements =
              List.of("DROP TABLE " + table, "CREATE TABLE " + table + "(" + definition() + ")");
          steps.add(new Step(statements, table, List.copyOf(columns), null, true));
        }
      }
    }
  }

  private boolean hasHad(Column column, String name) {
    return steps.stream()
        .flatMap(step -> step.columns().stream())
        .anyMatch(past -> past.origin().equals(column.origin()) && past.name().equals(name));
  }

  private void toggleIndex(String index, Column column) {
    if (indexes.remove(index) != null) {
      add("DROP INDEX " + index);
    } else {
      indexes.put(index, column.origin());
      add(createIndex(index));
    }
  }

  private String createIndex(String index) {
    Column column =
        columns.stream()
            .filter(each -> each.origin().equals(indexes.get(index)))
            .findAny()
            .orElseThrow();
    return "CREATE INDEX %s ON %s(%s)".formatted(index, table, column.name());
  }

  private void rebuild(RebuildOrder order) {
    List<String> statements =
        Stream.concat(
                order.rebuild(definition()).stream()
                    .map(statement -> statement.replaceAll("(?<=[ _])t\\b", table)),
                indexes.keySet().stream().map(this::createIndex))
            .toList();
    steps.add(new Step(statements, table, List.copyOf(columns), order, false));
  }

  private void add(String statement) {
    steps.add(new Step(List.of(statement), table, List.copyOf(columns), null, false));
  }
}
