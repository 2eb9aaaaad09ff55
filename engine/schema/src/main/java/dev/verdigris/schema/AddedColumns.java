package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.tables.ImplicitDefault;
import dev.verdigris.crr.tables.UnwrittenCells.Scope;
import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.NonDeterministicTerm;
import dev.verdigris.sql.parser.Sql;
import java.util.List;
import java.util.function.BiPredicate;

/// Gives existing rows a value in a new column whose default is not constant, as PostgreSQL does.
///
/// The node that runs the DDL evaluates the default once, and records the result in the column's
/// definition as its [ImplicitDefault]. All nodes show that value, also in rows that were inserted
/// concurrently, and no row is sent. A random default must differ between rows, so that node also
/// writes it to each row that it has. Every other node writes it to those of its own rows that the
/// first had not received.
///
/// A schema file cannot record a value. A node that adds a `NOT NULL` column from one therefore
/// writes the default to each row for which no peer has sent a value.
final class AddedColumns {
  private AddedColumns() {}

  /// Returns the statement with the current values of the new columns' defaults recorded in it.
  static ClusterStatement withCurrentDefaults(Engine engine, ClusterStatement statement) {
    if (!(statement.command() instanceof AlterTable alter)) {
      return statement;
    }
    List<AlterTable.Change> changes =
        alter.changes().stream()
            .map(change ->
                change instanceof AlterTable.AddColumn add
                    ? new AlterTable.AddColumn(
                        add.ifNotExists(), withCurrentDefault(engine, add.column()), add.span())
                    : change)
            .toList();
    return new ClusterStatement(
        new AlterTable(alter.ifExists(), alter.schema(), alter.table(), changes, alter.span()),
        statement.table());
  }

  private static ColumnDefinition withCurrentDefault(Engine engine, ColumnDefinition column) {
    Expression value = defaultOf(column);
    if (NonDeterministicTerm.in(value).isEmpty()
        || column.constraints().stream().anyMatch(ImplicitDefault::isMarker)) {
      return column;
    }
    String literal =
        engine
            .sql()
            .connection()
            .query("SELECT quote(" + value.sql() + ")")
            .one(row -> row.requireText(0));
    return literal.equals("NULL") ? column : ImplicitDefault.withValue(column, literal);
  }

  /// Writes a separate value to each row for the new columns whose default is random. User triggers
  /// do not fire.
  static void fillRandomDefaults(
      Engine engine, ParsedSchema.Table before, ParsedSchema.Table after, Scope scope) {
    fill(
        engine,
        before,
        after,
        scope,
        (_, term) -> term.cause() == NonDeterministicTerm.Cause.RANDOMNESS);
  }

  /// Writes the default to each row for the new `NOT NULL` columns whose default is not
  /// deterministic. User triggers do not fire.
  static void fillRequiredDefaults(
      Engine engine, ParsedSchema.Table before, ParsedSchema.Table after) {
    fill(
        engine,
        before,
        after,
        Scope.ALL_ROWS,
        (column, _) ->
            column.constraints().stream().anyMatch(Constraint.NotNull.class::isInstance));
  }

  private static void fill(
      Engine engine,
      ParsedSchema.Table before,
      ParsedSchema.Table after,
      Scope scope,
      BiPredicate<ColumnDefinition, NonDeterministicTerm> needsValue) {
    for (ColumnDefinition column : ((CreateTable) Sql.parse(after.sql())).columns()) {
      String name = column.name().text();
      Expression value = defaultOf(column);
      if (after.columns().containsKey(name)
          && !before.columns().containsKey(name)
          && NonDeterministicTerm.in(value).stream()
              .anyMatch(term -> needsValue.test(column, term))) {
        engine.keys().clearTableCache(); // the column may need 32-bit keys
        engine.alterations().fillColumn(after.name(), name, "(" + value.sql() + ")", scope);
      }
    }
  }

  private static Expression defaultOf(ColumnDefinition column) {
    Expression value = Expression.Literal.NULL;
    for (Constraint constraint : column.constraints()) {
      if (constraint instanceof Constraint.Default declared) {
        value = declared.value();
      }
    }
    return value;
  }
}
