package dev.verdigris.crr.tables;

import dev.verdigris.crr.tables.UniqueKey.Resolution;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Binary;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads the [unique keys][UniqueKey] of a table from the schema.
public final class UniqueKeys {
  private UniqueKeys() {}

  /// Thrown for a unique key that cannot be maintained across nodes. The message suggests an
  /// alternative.
  public static final class UnsupportedUniqueKeyException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public UnsupportedUniqueKeyException(String message) {
      super(message);
    }
  }

  /// A unique index as SQLite reports it.
  ///
  /// @param conditions the conjuncts of a partial index's `WHERE` clause
  private record Index(List<String> columns, List<String> collations, List<Expression> conditions)
      implements Comparable<Index> {
    /// Returns whether rows that are equal under this index are also equal under `other`.
    boolean implies(Index other) {
      if (!conditions.containsAll(other.conditions)) {
        return false;
      }
      for (int i = 0; i < other.columns.size(); i++) {
        int position = columns.indexOf(other.columns.get(i));
        if (position < 0
            || !collations.get(position).equals("BINARY")
                && !collations.get(position).equals(other.collations.get(i))) {
          return false;
        }
      }
      return true;
    }

    boolean isConditionalOn(String column) {
      var reads = new boolean[1];
      for (Expression condition : conditions) {
        condition.walk(node ->
            !(reads[0] |= node instanceof Expression.Column name && name.name().is(column)));
      }
      return reads[0];
    }

    /// Returns whether `other` makes this index redundant. Of two equivalent indexes, the one that
    /// sorts first is kept.
    boolean isRedundantWith(Index other) {
      return implies(other) && (!other.implies(this) || other.compareTo(this) < 0);
    }

    @Override
    public int compareTo(Index other) {
      return sortKey().compareTo(other.sortKey());
    }

    private String sortKey() {
      return columns + ", " + collations + conditions.stream().map(Expression::sql).toList();
    }
  }

  /// A table column.
  ///
  /// @param canHoldPlaceholder whether it is neither generated nor part of the primary key
  private record Column(
      boolean canHoldPlaceholder,
      boolean isGenerated,
      boolean mayBeNull,
      Affinity affinity,
      String type) {}

  /// Returns a table's unique keys, omitting those implied by the primary key or by another one.
  ///
  /// @throws UnsupportedUniqueKeyException if one of them cannot be maintained across nodes
  public static List<UniqueKey> of(EngineSql sql, String table) {
    var primary = new ArrayList<Index>();
    List<Index> others = indexes(sql, table, primary);
    if (others.isEmpty()) {
      return List.of();
    }
    if (primary.isEmpty()) { // a rowid key has no index
      primary.add(rowidIndex(sql, table));
    }
    List<Index> essential =
        others.stream()
            .distinct()
            .filter(index ->
                primary.stream().noneMatch(index::implies)
                    && others.stream().noneMatch(index::isRedundantWith))
            .sorted()
            .toList();
    Map<String, Column> columns = columns(sql, table);
    Map<List<String>, Resolution> resolutions = resolutions(sql, table);
    return essential.stream()
        .map(index ->
            of(
                sql,
                table,
                index,
                essential,
                columns,
                resolutions.getOrDefault(index.columns, Resolution.LIST)))
        .toList();
  }

  private static UniqueKey of(
      EngineSql sql,
      String table,
      Index index,
      List<Index> all,
      Map<String, Column> columns,
      Resolution resolution) {
    columns.forEach((name, column) -> {
      if (column.isGenerated && index.isConditionalOn(name)) {
        throw new UnsupportedUniqueKeyException(
            "a partial unique index of table '%s' depends on the generated column '%s'; use the columns that it is computed from instead"
                .formatted(table, name));
      }
    });
    String placeholderColumn = null;
    for (String name : index.columns) {
      Column column = Objects.requireNonNull(columns.get(name));
      if (column.isGenerated) {
        throw new UnsupportedUniqueKeyException(
            "UNIQUE ("
                + String.join(", ", index.columns)
                + ") in table '"
                + table
                + "' includes the generated column '"
                + name
                + "'; use the columns that it is computed from instead");
      }
      boolean isShared =
          all.stream()
              .anyMatch(other ->
                  other != index && other.columns.contains(name) || other.isConditionalOn(name));
      if (column.canHoldPlaceholder
          && !isShared
          && (placeholderColumn == null
              || column.mayBeNull
              || !Objects.requireNonNull(columns.get(placeholderColumn)).mayBeNull)) {
        placeholderColumn = name;
      }
    }
    if (placeholderColumn == null) {
      throw new UnsupportedUniqueKeyException(
          "UNIQUE ("
              + String.join(", ", index.columns)
              + ") in table '"
              + table
              + "' has no column of its own: each is also in the primary key, in another UNIQUE"
              + " constraint or in the WHERE clause of a unique index; remove one of the"
              + " constraints, or make these columns the primary key");
    }
    Column column = Objects.requireNonNull(columns.get(placeholderColumn));
    // A NULL placeholder would usually make a generated `NOT NULL` column NULL too.
    boolean needsValue =
        columns.values().stream().anyMatch(other -> other.isGenerated && !other.mayBeNull)
            && RowExpressions.isReadByGenerated(sql, table, placeholderColumn);
    return new UniqueKey(
        index.columns,
        index.collations,
        placeholderColumn,
        column.mayBeNull && !needsValue,
        column.affinity,
        column.type,
        resolution,
        index.conditions.stream().reduce(Expression::and).map(Expression::sql).orElse(null),
        RowExpressions.of(sql, table).canFail());
  }

  /// Returns the resolutions declared with `ON CONFLICT`, keyed by the constraint's columns.
  private static Map<List<String>, Resolution> resolutions(EngineSql sql, String table) {
    var resolutions = new HashMap<List<String>, Resolution>();
    CreateTable create = sql.parseDefinitionOf(table);
    if (create != null) {
      create.constraints().forEach(constraint -> addResolution(constraint, resolutions, null));
      for (var column : create.columns()) {
        String name = column.name().text();
        column.constraints().forEach(constraint -> addResolution(constraint, resolutions, name));
      }
    }
    return resolutions;
  }

  private static void addResolution(
      Constraint constraint, Map<List<String>, Resolution> resolutions, @Nullable String column) {
    if (constraint instanceof Constraint.Unique unique && unique.conflict() != null) {
      List<String> columns =
          column != null
              ? List.of(column)
              : unique.columns().stream()
                  .map(term ->
                      term.expression() instanceof Expression.Column name ? name.name().text() : "")
                  .toList();
      switch (unique.conflict()) {
        case IGNORE -> resolutions.put(columns, Resolution.FIRST);
        case REPLACE -> resolutions.put(columns, Resolution.LATEST);
        case ABORT, FAIL, ROLLBACK -> {}
      }
    }
  }

  /// Returns the unique indexes other than the primary key.
  ///
  /// @param primary receives the primary key index, if there is one
  private static List<Index> indexes(EngineSql sql, String table, List<Index> primary) {
    Statement rows =
        sql.get(
            "SELECT i.name, i.origin, i.partial, c.name, upper(c.coll), (SELECT sql FROM"
                + " sqlite_schema WHERE name = i.name), c.seqno FROM pragma_index_list(?1,"
                + " 'main') i, pragma_index_xinfo(i.name, 'main') c WHERE i.\"unique\" AND c.key"
                + " ORDER BY i.seq DESC, c.seqno");
    rows.bindText(1, table);
    var others = new LinkedHashMap<String, Index>();
    try {
      while (rows.step()) {
        String name = rows.requireText(0);
        boolean isPrimary = "pk".equals(rows.columnText(1));
        String column = rows.columnText(3);
        String collation = rows.requireText(4);
        if (column == null) {
          var definition = (Command.CreateIndex) Sql.parse(rows.requireText(5));
          Expression term = definition.columns().get((int) rows.columnLong(6)).expression();
          column = foldedColumn(sql, table, term);
          if (column == null || !collation.equals("BINARY")) {
            throw new UnsupportedUniqueKeyException(
                "unique index "
                    + name
                    + " is on the expression "
                    + term.sql()
                    + "; index plain columns, or lower() or upper() of a text column, instead");
          }
          collation =
              ((Expression.Call) term).function().is("lower") ? UniqueKey.LOWER : UniqueKey.UPPER;
        }
        if (isPrimary && primary.isEmpty()) {
          primary.add(new Index(new ArrayList<>(), new ArrayList<>(), List.of()));
        }
        Index index =
            isPrimary
                ? primary.getFirst()
                : others.computeIfAbsent(
                    name,
                    _ ->
                        new Index(
                            new ArrayList<>(),
                            new ArrayList<>(),
                            conditions(rows.columnLong(2) != 0 ? rows.columnText(5) : null)));
        index.columns.add(column);
        index.collations.add(collation);
        // A row with NULL in the key is never a duplicate, so this condition changes nothing.
        if (!isPrimary) {
          index.conditions.removeIf(condition -> isNotNullTest(condition, index.columns.getLast()));
        }
      }
    } finally {
      rows.reset();
    }
    return new ArrayList<>(others.values());
  }

  /// Returns the text column to which an index key applies `lower` or `upper`, or null for any other key.
  private static @Nullable String foldedColumn(EngineSql sql, String table, Expression key) {
    if (!(key instanceof Expression.Call call
        && (call.function().is("lower") || call.function().is("upper"))
        && call.arguments().getFirst() instanceof Expression.Column argument)) {
      return null;
    }
    return columns(sql, table).entrySet().stream()
        .filter(column ->
            argument.name().is(column.getKey()) && column.getValue().affinity == Affinity.TEXT)
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(null);
  }

  private static Index rowidIndex(EngineSql sql, String table) {
    List<String> columns =
        sql.query("SELECT name FROM pragma_table_xinfo(?1, 'main') WHERE pk > 0", table).texts();
    return new Index(columns, columns.stream().map(_ -> "BINARY").toList(), List.of());
  }

  private static Map<String, Column> columns(EngineSql sql, String table) {
    TableColumns tableColumns = TableColumns.of(sql, table);
    Statement rows =
        sql.get("SELECT name, pk, \"notnull\", hidden, type FROM pragma_table_xinfo(?1, 'main')");
    rows.bindText(1, table);
    var columns = new LinkedHashMap<String, Column>();
    while (rows.step()) {
      String name = rows.requireText(0);
      boolean isGenerated = rows.columnLong(3) != 0;
      columns.put(
          name,
          new Column(
              rows.columnLong(1) == 0 && !isGenerated,
              isGenerated,
              rows.columnLong(2) == 0,
              tableColumns.affinity(name),
              rows.requireText(4)));
    }
    rows.reset();
    return columns;
  }

  /// @param definition the statement that created a partial index; null for any other index
  private static List<Expression> conditions(@Nullable String definition) {
    var conditions = new ArrayList<Expression>();
    Expression rest =
        definition == null ? null : ((Command.CreateIndex) Sql.parse(definition)).where();
    while (rest instanceof Binary and && and.operator() == BinaryOperator.AND) {
      conditions.addFirst(and.right());
      rest = and.left();
    }
    if (rest != null) {
      conditions.addFirst(rest);
    }
    return conditions;
  }

  private static boolean isNotNullTest(Expression condition, String column) {
    return condition instanceof Binary test
        && test.operator() == BinaryOperator.IS_NOT
        && test.right().isNull()
        && test.left() instanceof Expression.Column name
        && name.name().is(column);
  }

  /// Returns whether a statement creates a unique index that release 0.1.0 cannot maintain: one that
  /// is partial, or on `lower` or `upper`.
  public static boolean createsExtendedKey(Command command) {
    return command instanceof Command.CreateIndex index
        && index.unique()
        && (index.where() != null
            || index.columns().stream()
                .anyMatch(term -> term.expression() instanceof Expression.Call));
  }
}
