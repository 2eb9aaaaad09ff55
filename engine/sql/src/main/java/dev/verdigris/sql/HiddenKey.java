package dev.verdigris.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The generated primary key that lets a table replicate although a PostgreSQL client has declared
/// none. PostgreSQL clients do not see the column; other clients do.
///
/// A replicated table keeps this key when a client adds a primary key, so that concurrent writes
/// still find their rows. The added *declared key* is stored as the table constraint `UNIQUE (…) ON
/// CONFLICT ABORT`. That clause is SQLite's default, and PostgreSQL's syntax cannot express it.
public final class HiddenKey {
  public static final String COLUMN = "vg_row_id";

  private HiddenKey() {}

  public static boolean isIn(CreateTable table) {
    return table.column(Name.of(COLUMN)) != null;
  }

  public static CreateTable addTo(CreateTable table) {
    var columns = new ArrayList<>(table.columns());
    var key = new Constraint.PrimaryKey(List.of(), false, false, null, Span.SYNTHETIC);
    columns.add(new ColumnDefinition(Name.of(COLUMN), "INTEGER", List.of(key), Span.SYNTHETIC));
    return table.withElements(columns, table.constraints());
  }

  /// Returns the table as its client has declared it: without a hidden key, and with any declared
  /// key as its primary key.
  public static CreateTable removeFrom(CreateTable table) {
    if (!isIn(table)) {
      return table;
    }
    return table.withElements(
        table.columns().stream().filter(column -> !column.name().is(COLUMN)).toList(),
        table.constraints().stream()
            .map(constraint ->
                constraint instanceof Constraint.Unique key && isDeclaredKey(key)
                    ? new Constraint.PrimaryKey(key.columns(), false, false, null, key.span())
                    : constraint)
            .toList());
  }

  /// Returns the constraint that stores a declared key.
  public static Constraint declare(List<OrderTerm> columns) {
    return new Constraint.Unique(columns, Conflict.ABORT, Span.SYNTHETIC);
  }

  /// Returns whether a constraint of a table with a hidden key stores its declared key.
  public static boolean isDeclaredKey(Constraint constraint) {
    return constraint instanceof Constraint.Unique unique
        && unique.conflict() == Conflict.ABORT
        && !unique.columns().isEmpty();
  }

  /// Returns the columns of the declared key; none unless the table has a hidden and a declared key.
  public static List<Name> declaredKey(CreateTable table) {
    for (Constraint constraint : table.constraints()) {
      if (constraint instanceof Constraint.Unique key && isDeclaredKey(key) && isIn(table)) {
        return columnsOf(key.columns());
      }
    }
    return List.of();
  }

  /// Returns the table with the primary key that PostgreSQL clients see, if it has one, and
  /// otherwise with its hidden key.
  public static CreateTable preferDeclaredKey(CreateTable table) {
    return declaredKey(table).isEmpty() ? table : removeFrom(table);
  }

  /// Returns the columns of a key's terms.
  public static List<Name> columnsOf(List<OrderTerm> terms) {
    var columns = new ArrayList<Name>();
    for (OrderTerm term : terms) {
      Expression operand =
          term.expression() instanceof Expression.Collate collate
              ? collate.left()
              : term.expression();
      if (operand instanceof Expression.Column column) {
        columns.add(column.name());
      }
    }
    return columns;
  }

  /// Returns the columns that an `INSERT` without a column list writes.
  public static List<Name> insertedColumns(CreateTable table) {
    return removeFrom(table).columns().stream()
        .filter(column -> !column.has(Constraint.Generated.class))
        .map(ColumnDefinition::name)
        .toList();
  }

  /// Adds a column list that omits the hidden key to an `INSERT` that has rows but no list.
  public static Insert withColumnList(Insert insert, CreateTable table) {
    Select rows = insert.rows();
    if (rows == null || !insert.columns().isEmpty() || !isIn(table)) {
      return insert;
    }
    int supplied =
        rows.core() instanceof Select.Values values
            ? values.tuples().getFirst().values().size()
            : Integer.MAX_VALUE;
    return insert.withRows(insertedColumns(table).stream().limit(supplied).toList(), rows);
  }

  /// Returns whether a statement adds a primary key.
  public static boolean addsPrimaryKey(AlterTable alter) {
    return alter.changes().stream()
        .flatMap(change ->
            switch (change) {
              case AlterTable.AddConstraint add -> add.constraints().stream();
              case AlterTable.AddColumn add -> add.column().constraints().stream();
              default -> Stream.<Constraint>empty();
            })
        .anyMatch(Constraint.PrimaryKey.class::isInstance);
  }
}
