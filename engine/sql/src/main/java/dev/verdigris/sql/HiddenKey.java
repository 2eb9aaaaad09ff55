package dev.verdigris.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The generated primary key that lets a table replicate although a PostgreSQL client has declared
/// none. PostgreSQL clients do not see the column; other clients do.
public final class HiddenKey {
  public static final String COLUMN = "vg_row_id";

  private HiddenKey() {}

  public static boolean isIn(CreateTable table) {
    return table.columns().stream().anyMatch(column -> column.name().is(COLUMN));
  }

  public static CreateTable addTo(CreateTable table) {
    var columns = new ArrayList<>(table.columns());
    var key = new Constraint.PrimaryKey(List.of(), false, false, null, Span.SYNTHETIC);
    columns.add(new ColumnDefinition(Name.of(COLUMN), "INTEGER", List.of(key), Span.SYNTHETIC));
    return with(table, columns);
  }

  /// Returns the table as its client has declared it.
  public static CreateTable removeFrom(CreateTable table) {
    return with(
        table, table.columns().stream().filter(column -> !column.name().is(COLUMN)).toList());
  }

  /// Returns the columns that an `INSERT` without a column list writes.
  public static List<Name> insertedColumns(CreateTable table) {
    return removeFrom(table).columns().stream()
        .filter(
            column ->
                column.constraints().stream().noneMatch(Constraint.Generated.class::isInstance))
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
    return new Insert(
        insert.with(),
        insert.conflict(),
        insert.table(),
        insertedColumns(table).stream().limit(supplied).toList(),
        rows,
        insert.upserts(),
        insert.returning(),
        insert.span());
  }

  /// Returns whether a statement adds a primary key, which replaces a hidden one.
  public static boolean isReplacedBy(AlterTable alter) {
    return alter.changes().stream()
        .flatMap(
            change ->
                switch (change) {
                  case AlterTable.AddConstraint add -> add.constraints().stream();
                  case AlterTable.AddColumn add -> add.column().constraints().stream();
                  default -> Stream.<Constraint>empty();
                })
        .anyMatch(Constraint.PrimaryKey.class::isInstance);
  }

  private static CreateTable with(CreateTable table, List<ColumnDefinition> columns) {
    return new CreateTable(
        table.temporary(),
        table.ifNotExists(),
        table.schema(),
        table.name(),
        columns,
        table.constraints(),
        table.withoutRowid(),
        table.strict(),
        null,
        table.span());
  }
}
