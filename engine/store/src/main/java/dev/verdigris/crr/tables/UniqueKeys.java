package dev.verdigris.crr.tables;

import dev.verdigris.crr.tables.UniqueKey.Choice;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Sql;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Finds the [unique keys][UniqueKey] of a table.
public final class UniqueKeys {
  private UniqueKeys() {}

  /// Where one cannot be kept between nodes. The message says what to do instead.
  public static final class Unkeepable extends RuntimeException {
    private static final long serialVersionUID = 1;

    public Unkeepable(String message) {
      super(message);
    }
  }

  /// A unique index as SQLite has it.
  private record Index(List<String> columns, List<String> collations) implements Comparable<Index> {
    /// Whether rows with the same values here have the same in `other` too.
    boolean implies(Index other) {
      for (int i = 0; i < other.columns.size(); i++) {
        int here = columns.indexOf(other.columns.get(i));
        if (here < 0
            || !collations.get(here).equals("BINARY")
                && !collations.get(here).equals(other.collations.get(i))) {
          return false;
        }
      }
      return true;
    }

    /// Whether it says no more than `other`. Of two that say the same, the lesser one counts.
    boolean isSpareBeside(Index other) {
      return implies(other) && (!other.implies(this) || other.compareTo(this) < 0);
    }

    @Override
    public int compareTo(Index other) {
      return toString().compareTo(other.toString());
    }
  }

  /// @param isFree whether it can show a stand-in, being neither generated nor of the primary key
  private record Column(
      boolean isFree, boolean isGenerated, boolean mayBeNull, Affinity affinity) {}

  /// Those of a table, without those that follow from the primary key or from another.
  ///
  /// @throws Unkeepable if there is one that nodes cannot keep
  public static List<UniqueKey> of(EngineSql sql, String table) {
    var own = new ArrayList<Index>();
    List<Index> others = indexes(sql, table, own);
    if (others.isEmpty()) {
      return List.of();
    }
    if (own.isEmpty()) { // a key that is the row's number has no index
      own.add(key(sql, table));
    }
    List<Index> kept =
        others.stream()
            .distinct()
            .filter(
                index ->
                    own.stream().noneMatch(index::implies)
                        && others.stream().noneMatch(index::isSpareBeside))
            .sorted()
            .toList();
    Map<String, Column> columns = columns(sql, table);
    Map<List<String>, Choice> choices = choices(sql, table);
    return kept.stream()
        .map(
            index ->
                of(table, index, kept, columns, choices.getOrDefault(index.columns, Choice.LIST)))
        .toList();
  }

  private static UniqueKey of(
      String table, Index index, List<Index> all, Map<String, Column> columns, Choice choice) {
    String free = null;
    for (String name : index.columns) {
      Column column = Objects.requireNonNull(columns.get(name));
      if (column.isGenerated) {
        throw new Unkeepable(
            "UNIQUE ("
                + String.join(", ", index.columns)
                + ") in table '"
                + table
                + "' has the generated column '"
                + name
                + "': put the columns that it is made from in its place");
      }
      boolean isShared =
          all.stream().anyMatch(other -> other != index && other.columns.contains(name));
      if (column.isFree
          && !isShared
          && (free == null
              || column.mayBeNull
              || !Objects.requireNonNull(columns.get(free)).mayBeNull)) {
        free = name;
      }
    }
    if (free == null) {
      throw new Unkeepable(
          "UNIQUE ("
              + String.join(", ", index.columns)
              + ") in table '"
              + table
              + "' has no column of its own, as all are in the primary key or in "
              + "another UNIQUE: leave one of the two out, or make these columns the primary "
              + "key");
    }
    Column column = Objects.requireNonNull(columns.get(free));
    return new UniqueKey(
        index.columns, index.collations, free, column.mayBeNull, column.affinity, choice);
  }

  /// By the columns of the constraint that makes one.
  private static Map<List<String>, Choice> choices(EngineSql sql, String table) {
    Statement row = sql.get("SELECT sql FROM sqlite_schema WHERE type = 'table' AND name = ?1");
    row.bindText(1, table);
    var choices = new HashMap<List<String>, Choice>();
    if (row.step()
        && Sql.parse(Objects.requireNonNull(row.columnText(0))) instanceof CreateTable create) {
      create.constraints().forEach(constraint -> choose(constraint, choices, null));
      create
          .columns()
          .forEach(
              column ->
                  column
                      .constraints()
                      .forEach(constraint -> choose(constraint, choices, column.name().text())));
    }
    row.reset();
    return choices;
  }

  private static void choose(
      Constraint constraint, Map<List<String>, Choice> choices, @Nullable String column) {
    if (constraint instanceof Constraint.Unique unique && unique.conflict() != null) {
      List<String> columns =
          column != null
              ? List.of(column)
              : unique.columns().stream()
                  .map(
                      term ->
                          term.expression() instanceof Expression.Column name
                              ? name.name().text()
                              : "")
                  .toList();
      switch (unique.conflict()) {
        case IGNORE -> choices.put(columns, Choice.FIRST);
        case REPLACE -> choices.put(columns, Choice.LATEST);
        case ABORT, FAIL, ROLLBACK -> {}
      }
    }
  }

  /// @param own gets that of the primary key, if it has one
  private static List<Index> indexes(EngineSql sql, String table, List<Index> own) {
    Statement rows =
        sql.get(
            "SELECT i.name, i.origin, i.partial, c.name, upper(c.coll) "
                + "FROM pragma_index_list(?1, 'main') i, pragma_index_xinfo(i.name, 'main') c "
                + "WHERE i.\"unique\" AND c.key ORDER BY i.seq DESC, c.seqno");
    rows.bindText(1, table);
    var others = new LinkedHashMap<String, Index>();
    try {
      while (rows.step()) {
        String name = Objects.requireNonNull(rows.columnText(0));
        boolean isOwn = "pk".equals(rows.columnText(1));
        String column = rows.columnText(3);
        if (rows.columnLong(2) != 0 || column == null) {
          throw new Unkeepable(
              "unique index "
                  + name
                  + " is on "
                  + (column == null
                      ? "an expression: make it on columns, with COLLATE NOCASE if capitals "
                          + "shall not count"
                      : "a part of the rows: leave WHERE out, and have NULL in a column "
                          + "where rows may be alike"));
        }
        if (isOwn && own.isEmpty()) {
          own.add(new Index(new ArrayList<>(), new ArrayList<>()));
        }
        Index index =
            isOwn
                ? own.getFirst()
                : others.computeIfAbsent(
                    name, _ -> new Index(new ArrayList<>(), new ArrayList<>()));
        index.columns.add(column);
        index.collations.add(Objects.requireNonNull(rows.columnText(4)));
      }
    } finally {
      rows.reset();
    }
    return new ArrayList<>(others.values());
  }

  private static Index key(EngineSql sql, String table) {
    Statement row = sql.get("SELECT name FROM pragma_table_xinfo(?1, 'main') WHERE pk > 0");
    row.bindText(1, table);
    var columns = new ArrayList<String>();
    while (row.step()) {
      columns.add(Objects.requireNonNull(row.columnText(0)));
    }
    row.reset();
    return new Index(columns, columns.stream().map(_ -> "BINARY").toList());
  }

  private static Map<String, Column> columns(EngineSql sql, String table) {
    TableShape shape = TableShape.of(sql, table);
    Statement rows =
        sql.get("SELECT name, pk, \"notnull\", hidden FROM " + "pragma_table_xinfo(?1, 'main')");
    rows.bindText(1, table);
    var columns = new LinkedHashMap<String, Column>();
    while (rows.step()) {
      String name = Objects.requireNonNull(rows.columnText(0));
      boolean isGenerated = rows.columnLong(3) != 0;
      columns.put(
          name,
          new Column(
              rows.columnLong(1) == 0 && !isGenerated,
              isGenerated,
              rows.columnLong(2) == 0,
              shape.affinity(name)));
    }
    rows.reset();
    return columns;
  }
}
