package dev.verdigris.sql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// `CREATE TABLE`, with either column definitions or a query.
///
/// @param columns empty if there is a query
/// @param constraints the table constraints
/// @param select the query of `CREATE TABLE ... AS`; null if there are column definitions
public record CreateTable(
    boolean temporary,
    boolean ifNotExists,
    @Nullable Name schema,
    Name name,
    List<ColumnDefinition> columns,
    List<Constraint> constraints,
    boolean withoutRowid,
    boolean strict,
    @Nullable Select select,
    Span span)
    implements Command {
  public CreateTable {
    columns = List.copyOf(columns);
    constraints = List.copyOf(constraints);
  }

  /// Returns the column of this name, or null if there is none.
  public @Nullable ColumnDefinition column(Name column) {
    return columns.stream().filter(each -> each.name().is(column)).findFirst().orElse(null);
  }

  /// Returns a table with these columns and table constraints, and without a query.
  public CreateTable withElements(List<ColumnDefinition> columns, List<Constraint> constraints) {
    return new CreateTable(
        temporary,
        ifNotExists,
        schema,
        name,
        columns,
        constraints,
        withoutRowid,
        strict,
        null,
        span);
  }

  @Override
  public List<Node> children() {
    return new Children().and(columns).and(constraints).and(select).list();
  }
}
