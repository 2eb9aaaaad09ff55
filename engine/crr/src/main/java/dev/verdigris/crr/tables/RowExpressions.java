package dev.verdigris.crr.tables;

import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.parser.Sql;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The expressions that SQLite evaluates whenever a row of a table is written. A merged row can
/// make any of them fail, although no single write did.
///
/// @param checks the `CHECK` constraints
/// @param inputs the columns that generated columns and index expressions read and that may show a
///     placeholder, sorted. They belong to no primary, unique or foreign key, and do not
///     select the rows of a partial unique index
/// @param canFail whether there is a generated column or an index expression
public record RowExpressions(List<Check> checks, List<String> inputs, boolean canFail) {
  public RowExpressions {
    checks = List.copyOf(checks);
    inputs = List.copyOf(inputs);
  }

  /// A `CHECK` constraint.
  ///
  /// @param label its name or, if it has none, its condition
  /// @param condition its condition as SQL
  /// @param columns the columns that it reads, in order of appearance. The table's own column order
  ///     can differ between nodes
  public record Check(String label, String condition, List<String> columns) {
    public Check {
      columns = List.copyOf(columns);
    }
  }

  /// Reads the expressions of a table from the schema.
  public static RowExpressions of(EngineSql sql, String table) {
    List<Command> definitions = definitions(sql, table);
    if (definitions.isEmpty() || !(definitions.getFirst() instanceof CreateTable create)) {
      return new RowExpressions(List.of(), List.of(), false);
    }
    var checks = new ArrayList<Check>();
    var inputs = new TreeSet<String>();
    var unique = new TreeSet<String>();
    for (ColumnDefinition column : create.columns()) {
      addChecks(create, column.constraints(), checks);
      for (Constraint constraint : column.constraints()) {
        if (constraint instanceof Constraint.Generated generated) {
          inputs.addAll(columnsIn(create, generated.value()));
        }
      }
    }
    addChecks(create, create.constraints(), checks);
    checks.sort(Comparator.comparing(Check::label));
    for (Command definition : definitions) {
      if (definition instanceof Command.CreateIndex index) {
        Stream.concat(
                index.columns().stream().map(OrderTerm::expression),
                Stream.ofNullable(index.where()))
            .filter(term -> !(term instanceof Expression.Column))
            .forEach(term -> inputs.addAll(columnsIn(create, term)));
        if (index.unique()) {
          index.columns().forEach(term -> unique.addAll(columnsIn(create, term.expression())));
          Stream.ofNullable(index.where()).forEach(term -> unique.addAll(columnsIn(create, term)));
        }
      }
    }
    boolean canFail = !inputs.isEmpty();
    inputs.removeIf(column -> unique.contains(column) || !canHoldPlaceholder(sql, table, column));
    return new RowExpressions(checks, List.copyOf(inputs), canFail);
  }

  /// Returns whether a generated column is `NOT NULL ON CONFLICT …`. A merge must override that
  /// clause, which could skip the row or end the transaction.
  public static boolean haveConflictClause(EngineSql sql, String table) {
    List<Command> definitions = definitions(sql, table);
    return !definitions.isEmpty()
        && definitions.getFirst() instanceof CreateTable create
        && create.columns().stream()
            .map(ColumnDefinition::constraints)
            .filter(column -> column.stream().anyMatch(Constraint.Generated.class::isInstance))
            .flatMap(List::stream)
            .anyMatch(constraint ->
                constraint instanceof Constraint.NotNull notNull && notNull.conflict() != null);
  }

  /// Returns whether a generated column of a table reads this column.
  static boolean isReadByGenerated(EngineSql sql, String table, String column) {
    var create = (CreateTable) definitions(sql, table).getFirst();
    return create.columns().stream()
        .flatMap(definition -> definition.constraints().stream())
        .anyMatch(constraint ->
            constraint instanceof Constraint.Generated generated
                && columnsIn(create, generated.value()).contains(column));
  }

  /// Returns the table's definition, followed by those of its indexes.
  private static List<Command> definitions(EngineSql sql, String table) {
    String query =
        "SELECT sql FROM sqlite_schema WHERE tbl_name = ?1 COLLATE NOCASE"
            + " AND type IN ('table', 'index') AND sql IS NOT NULL ORDER BY type DESC";
    return sql.query(query, table).map(row -> Sql.parse(row.requireText(0)));
  }

  private static void addChecks(
      CreateTable table, List<Constraint> constraints, List<Check> checks) {
    for (int i = 0; i < constraints.size(); i++) {
      if (constraints.get(i) instanceof Constraint.Check check) {
        String condition = check.expression().sql();
        String label =
            i > 0 && constraints.get(i - 1) instanceof Constraint.ConstraintName called
                ? called.name().text()
                : condition;
        checks.add(new Check(label, condition, columnsIn(table, check.expression())));
      }
    }
  }

  private static List<String> columnsIn(CreateTable table, Expression expression) {
    var columns = new LinkedHashSet<String>();
    expression.walk(node -> {
      if (node instanceof Expression.Column reference) {
        table.columns().stream()
            .map(ColumnDefinition::name)
            .filter(reference.name()::is)
            .forEach(name -> columns.add(name.text()));
      }
      return true;
    });
    return List.copyOf(columns);
  }

  private static boolean canHoldPlaceholder(EngineSql sql, String table, String column) {
    String query =
        """
        SELECT 1 FROM pragma_table_xinfo(?1, 'main') WHERE name = ?2 AND pk = 0 AND hidden = 0
              AND NOT EXISTS (SELECT 1 FROM pragma_foreign_key_list(?1, 'main') WHERE "from" = ?2)
              AND NOT EXISTS (
                SELECT 1 FROM pragma_index_list(?1, 'main') i, pragma_index_info(i.name, 'main') c
                WHERE i."unique" AND c.name = ?2)
        """;
    return sql.query(query, table, column).exist();
  }
}
