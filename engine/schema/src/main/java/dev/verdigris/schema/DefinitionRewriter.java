package dev.verdigris.schema;

import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.Rewriter;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.parser.Sql;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Replaces the table and column names in the definition of a [SchemaElement].
final class DefinitionRewriter extends Rewriter {
  private final UnaryOperator<Name> table;
  private final UnaryOperator<Name> column;
  private final BinaryOperator<Name> parentColumn;

  /// Creates a rewriter for the elements of one table.
  ///
  /// @param table replaces a table name
  /// @param column replaces the name of one of this table's columns
  /// @param parentColumn receives a referenced table and one of its columns, and replaces the
  ///     latter
  DefinitionRewriter(
      UnaryOperator<Name> table, UnaryOperator<Name> column, BinaryOperator<Name> parentColumn) {
    this.table = table;
    this.column = column;
    this.parentColumn = parentColumn;
  }

  /// Returns the rewritten definition. One that cannot be parsed is returned unchanged, and
  /// reported when its table is composed.
  @Nullable String rewrite(SchemaElement.Kind kind, @Nullable String definition) {
    if (definition == null || definition.isEmpty()) {
      return definition;
    }
    boolean isColumn = kind == SchemaElement.Kind.COLUMN;
    try {
      return switch (Sql.parse(isColumn ? "CREATE TABLE t(" + definition + ")" : definition)) {
        case CreateTable create when isColumn -> column(create.columns().getFirst()).sql();
        case CreateTable create -> table(create).sql();
        case Command.CreateIndex index -> index(index).sql();
        default -> definition;
      };
    } catch (MalformedSqlException _) {
      return definition;
    }
  }

  private CreateTable table(CreateTable create) {
    return new CreateTable(
        false,
        false,
        null,
        table.apply(create.name()),
        create.columns().stream().map(this::column).toList(),
        create.constraints().stream().map(this::constraint).toList(),
        create.withoutRowid(),
        create.strict(),
        null,
        Span.SYNTHETIC);
  }

  private Command.CreateIndex index(Command.CreateIndex index) {
    return new Command.CreateIndex(
        index.unique(),
        index.ifNotExists(),
        index.schema(),
        index.name(),
        table.apply(index.table()),
        terms(index.columns()),
        index.where() == null ? null : expression(index.where()),
        Span.SYNTHETIC);
  }

  private ColumnDefinition column(ColumnDefinition definition) {
    return new ColumnDefinition(
        column.apply(definition.name()),
        definition.type(),
        definition.constraints().stream().map(this::constraint).toList(),
        definition.span());
  }

  private Constraint constraint(Constraint constraint) {
    return switch (constraint) {
      case Constraint.PrimaryKey key ->
          new Constraint.PrimaryKey(
              terms(key.columns()),
              key.descending(),
              key.autoincrement(),
              key.conflict(),
              key.span());
      case Constraint.Unique unique ->
          new Constraint.Unique(terms(unique.columns()), unique.conflict(), unique.span());
      case Constraint.Check check ->
          new Constraint.Check(expression(check.expression()), check.conflict(), check.span());
      case Constraint.Generated generated ->
          new Constraint.Generated(
              expression(generated.value()), generated.stored(), generated.span());
      case Constraint.ForeignKey reference ->
          new Constraint.ForeignKey(
              reference.columns().stream().map(column).toList(),
              table.apply(reference.table()),
              reference.keys().stream()
                  .map(key -> parentColumn.apply(reference.table(), key))
                  .toList(),
              reference.rules(),
              reference.span());
      case Constraint.Default declared -> keyDefault(declared);
      case Constraint.ConstraintName _,
          Constraint.NotNull _,
          Constraint.Null _,
          Constraint.Collation _,
          Constraint.Identity _,
          Constraint.Deferrable _ ->
          constraint;
    };
  }

  /// Rewrites the table in a [GeneratedDefault]. No other default contains a name.
  private Constraint keyDefault(Constraint.Default declared) {
    if (GeneratedDefault.is(declared)
        && declared.value() instanceof Expression.Call call
        && call.function().is(GeneratedDefault.FUNCTION)
        && call.arguments().size() == 1
        && call.arguments().getFirst().sql().startsWith("'")) {
      Name target = Name.read(call.arguments().getFirst().sql(), Span.SYNTHETIC);
      Name renamed = table.apply(target);
      return renamed.text().equals(target.text()) ? declared : GeneratedDefault.of(renamed);
    }
    return declared;
  }

  private List<OrderTerm> terms(List<OrderTerm> terms) {
    return terms.stream().map(this::orderTerm).toList();
  }

  @Override
  public Expression expression(Expression expression) {
    return expression instanceof Expression.Column used
        ? new Expression.Column(
            used.schema(),
            used.table() == null ? null : table.apply(used.table()),
            column.apply(used.name()))
        : super.expression(expression);
  }
}
