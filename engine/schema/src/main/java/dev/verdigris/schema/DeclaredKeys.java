package dev.verdigris.schema;

import dev.verdigris.crr.tables.ImplicitDefault;
import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.HiddenKey;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.parser.Sql;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Adds a primary key to a replicated table that has a [HiddenKey].
///
/// The rows keep their identity, and the key becomes a unique constraint on `NOT NULL` columns.
/// Concurrent writes therefore merge as they do with any other new constraint.
final class DeclaredKeys {
  private static final Constraint.NotNull NOT_NULL = new Constraint.NotNull(null, Span.SYNTHETIC);

  private DeclaredKeys() {}

  /// Returns the columns of a table's declared key, or an empty list if it has none.
  static List<Name> of(ParsedSchema.Table table) {
    return hasHiddenKey(table)
        ? HiddenKey.declaredKey((CreateTable) Sql.parse(table.sql()))
        : List.of();
  }

  static boolean hasHiddenKey(ParsedSchema.Table table) {
    return table.keys().equals(List.of(HiddenKey.COLUMN));
  }

  /// Returns whether a statement gives a table its declared key.
  static boolean isAddedBy(AlterTable alter, ParsedSchema.Table table) {
    return hasHiddenKey(table) && HiddenKey.addsPrimaryKey(alter) && of(table).isEmpty();
  }

  /// Returns the statements that add the declared key. A new key column gets its values in a
  /// statement of its own, before they must be unique.
  static List<AlterTable> steps(AlterTable alter) {
    var steps = new ArrayList<AlterTable>();
    var changes = new ArrayList<AlterTable.Change>();
    boolean isDeclared = false; // a second primary key is left for SQLite to reject
    for (AlterTable.Change change : alter.changes()) {
      if (isDeclared || !HiddenKey.addsPrimaryKey(with(alter, List.of(change)))) {
        changes.add(change);
        continue;
      }
      isDeclared = true;
      if (change instanceof AlterTable.AddColumn add) {
        var constraints = new ArrayList<>(add.column().constraints());
        List<Constraint> key = takeKey(add.column().name(), constraints);
        changes.add(
            new AlterTable.AddColumn(
                add.ifNotExists(),
                keyColumn(alter.table(), add.column(), constraints),
                add.span()));
        steps.add(with(alter, changes));
        changes = new ArrayList<>(List.of(new AlterTable.AddConstraint(key, add.span())));
      } else {
        changes.addAll(declare((AlterTable.AddConstraint) change));
      }
    }
    steps.add(with(alter, changes));
    return steps;
  }

  private static List<AlterTable.Change> declare(AlterTable.AddConstraint add) {
    var changes = new ArrayList<AlterTable.Change>();
    var constraints = new ArrayList<Constraint>();
    for (Constraint constraint : add.constraints()) {
      if (constraint instanceof Constraint.PrimaryKey key) {
        constraints.add(HiddenKey.declare(key.columns()));
        HiddenKey.columnsOf(key.columns())
            .forEach(
                column -> changes.add(new AlterTable.SetNotNull(column, NOT_NULL, add.span())));
      } else {
        constraints.add(constraint);
      }
    }
    changes.addFirst(new AlterTable.AddConstraint(constraints, add.span()));
    return changes;
  }

  /// Removes the primary key and its name from a column's constraints, and returns them as table
  /// constraints.
  private static List<Constraint> takeKey(Name column, List<Constraint> constraints) {
    int at = 0;
    while (!(constraints.get(at) instanceof Constraint.PrimaryKey)) {
      at++;
    }
    constraints.remove(at);
    Constraint key =
        HiddenKey.declare(List.of(new OrderTerm(new Expression.Column(null, null, column))));
    return at > 0
            && constraints.get(at - 1) instanceof Constraint.ConstraintName name
            && !GeneratedDefault.isMarker(name)
        ? List.of(constraints.remove(at - 1), key)
        : List.of(key);
  }

  /// As in any other table, the omitted values of an `INTEGER` key are generated. A concurrently
  /// inserted row shows 0 until its node has received the column and generated a value.
  private static ColumnDefinition keyColumn(
      Name table, ColumnDefinition column, List<Constraint> others) {
    var constraints = new ArrayList<>(others);
    if (constraints.stream().noneMatch(Constraint.NotNull.class::isInstance)) {
      constraints.add(NOT_NULL);
    }
    boolean isGenerated =
        column.type().equalsIgnoreCase("INTEGER")
            && constraints.stream().noneMatch(Constraint.Default.class::isInstance);
    if (isGenerated) {
      constraints.add(GeneratedDefault.of(table));
    }
    constraints.sort(Comparator.comparing(GeneratedDefault::isMarker)); // markers must come last
    var key = new ColumnDefinition(column.name(), column.type(), constraints, column.span());
    return isGenerated ? ImplicitDefault.withValue(key, "0") : key;
  }

  private static AlterTable with(AlterTable alter, List<AlterTable.Change> changes) {
    return new AlterTable(alter.ifExists(), alter.schema(), alter.table(), changes, alter.span());
  }
}
