package dev.verdigris.postgres.catalog;

import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.HiddenKey;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.RangeGuard;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.store.SqlNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The parts of a `CREATE TABLE` statement that SQLite's pragmas do not report: constraint names,
/// checks and the expressions of generated columns. Column names are [case-folded][Name#folded].
final class TableDefinition {
  /// @param name null if the constraint is unnamed
  /// @param columns the columns that the expression references
  record Check(@Nullable String name, Set<String> columns, Expression expression) {}

  /// @param name null if the constraint is unnamed
  record Reference(@Nullable String name, boolean deferrable, boolean deferred) {
    static final Reference PLAIN = new Reference(null, false, false);
  }

  final List<Check> checks = new ArrayList<>();

  /// The expressions of generated columns, by column name.
  final Map<String, Expression> generated = new HashMap<>();

  final Map<String, Expression> defaults = new HashMap<>();
  final Map<String, ColumnDefinition> columns = new LinkedHashMap<>();

  /// The primary key of a table that also has a [HiddenKey]. SQLite reports it as a unique key.
  final List<String> declaredKey = new ArrayList<>();

  final Map<List<String>, Reference> references = new HashMap<>();
  private final Map<List<String>, String> keyNames = new HashMap<>();
  private @Nullable String primaryKeyName;

  private TableDefinition() {}

  /// @param sql null if the table has no SQL definition; SQL that cannot be parsed gives an empty
  ///     result
  static TableDefinition of(@Nullable String sql) {
    var definition = new TableDefinition();
    if (sql != null && parsed(sql) instanceof CreateTable stored) {
      HiddenKey.declaredKey(stored).forEach(column -> definition.declaredKey.add(column.folded()));
      CreateTable table = HiddenKey.removeFrom(stored);
      for (ColumnDefinition column : table.columns()) {
        definition.add(column.constraints(), column.name().folded());
        definition.columns.put(column.name().folded(), column);
      }
      definition.add(table.constraints(), null);
    }
    return definition;
  }

  /// @return null if the SQL cannot be parsed
  static @Nullable Command parsed(String sql) {
    try {
      return Sql.parse(sql);
    } catch (MalformedSqlException _) {
      return null;
    }
  }

  /// @return null if the constraint is unnamed
  @Nullable String primaryKeyName() {
    return primaryKeyName;
  }

  /// @return null if the constraint is unnamed
  @Nullable String keyName(List<String> columns) {
    return keyNames.get(columns);
  }

  /// @param column null for table constraints
  private void add(List<Constraint> constraints, @Nullable String column) {
    String name = null;
    List<String> childColumns = List.of();
    for (Constraint constraint : constraints) {
      switch (constraint) {
        case Constraint.ConstraintName(Name constraintName, _) -> {
          name = SqlNames.isInternal(constraintName.text()) ? null : constraintName.text();
          continue; // the name belongs to the next constraint
        }
        case Constraint.PrimaryKey _ -> primaryKeyName = name;
        case Constraint.Unique unique -> {
          if (name != null) {
            keyNames.put(column == null ? names(unique.columns()) : List.of(column), name);
          }
        }
        case Constraint.Check check ->
            checks.add(new Check(name, columnsIn(check.expression()), check.expression()));
        case Constraint.Generated computed when column != null ->
            generated.put(column, RangeGuard.removeFrom(computed).value());
        case Constraint.Default value when column != null -> defaults.put(column, value.value());
        case Constraint.ForeignKey reference -> {
          childColumns =
              column == null
                  ? reference.columns().stream().map(Name::folded).toList()
                  : List.of(column);
          references.put(childColumns, new Reference(name, false, false));
        }
        case Constraint.Deferrable deferrable when !deferrable.not() ->
            references.computeIfPresent(
                childColumns,
                (_, plain) ->
                    new Reference(
                        plain.name(), true, Boolean.TRUE.equals(deferrable.initiallyDeferred())));
        case Constraint.Deferrable _,
            Constraint.Generated _,
            Constraint.Identity _,
            Constraint.NotNull _,
            Constraint.Null _,
            Constraint.Default _,
            Constraint.Collation _ -> {
          // SQLite's pragmas report these, or they have no effect.
        }
      }
      name = null;
    }
  }

  private static List<String> names(List<OrderTerm> terms) {
    return terms.stream().flatMap(term -> columnsIn(term.expression()).stream()).toList();
  }

  static Set<String> columnsIn(Expression expression) {
    return expression.findAll(Expression.Column.class).stream()
        .map(column -> column.name().folded())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }
}
