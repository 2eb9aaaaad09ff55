package dev.verdigris.schema;

import dev.verdigris.crr.tables.ImplicitDefault;
import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.GeneratedDefault.Kind;
import dev.verdigris.sql.HiddenKey;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.RangeGuard;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Connection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Computes the result of `ALTER TABLE` in an empty scratch database.
///
/// SQLite adds, drops and renames columns itself. For the other changes that PostgreSQL clients
/// expect, the table is recreated with the new definition.
final class AlterTableEvaluator {
  private final Connection scratch;
  private final String table;
  private final boolean isReplicated;

  private AlterTableEvaluator(Connection scratch, String table, boolean isReplicated) {
    this.scratch = scratch;
    this.table = table;
    this.isReplicated = isReplicated;
  }

  /// Applies the changes to the table in `scratch`.
  ///
  /// @param isReplicated whether the table is replicated, so that it must keep its primary key and
  ///     its implicit defaults
  /// @throws dev.verdigris.sqlite.SqliteException if SQLite rejects the result, or the column or
  ///     constraint does not exist
  /// @throws SchemaException if the change drops the primary key of a replicated table
  static void run(Connection scratch, String table, boolean isReplicated, AlterTable alter) {
    var evaluator = new AlterTableEvaluator(scratch, table, isReplicated);
    if (!isReplicated
        && HiddenKey.addsPrimaryKey(alter)
        && HiddenKey.isIn(evaluator.definition())) {
      evaluator.recreate(HiddenKey::removeFrom); // no other node refers to these rows
    }
    alter.changes().forEach(evaluator::run);
  }

  private void run(AlterTable.Change change) {
    switch (change) {
      case AlterTable.RenameTo _, AlterTable.RenameColumn _ -> runInSqlite(change);
      case AlterTable.AddColumn add
          when add.column().constraints().stream()
              .anyMatch(Constraint.PrimaryKey.class::isInstance) ->
          recreate(before ->
              with(
                  before,
                  Stream.concat(before.columns().stream(), Stream.of(add.column())).toList(),
                  before.constraints()));
      case AlterTable.AddColumn add -> {
        if (!add.ifNotExists() || !hasColumn(add.column().name())) {
          runInSqlite(new AlterTable.AddColumn(false, add.column(), add.span()));
        }
      }
      case AlterTable.DropColumn drop -> {
        if (!drop.ifExists() || hasColumn(drop.column())) {
          runInSqlite(new AlterTable.DropColumn(false, drop.column(), drop.span()));
        }
      }
      case AlterTable.AddConstraint add ->
          recreate(before ->
              with(
                  before,
                  before.columns(),
                  Stream.concat(before.constraints().stream(), add.constraints().stream())
                      .toList()));
      case AlterTable.DropConstraint drop -> {
        CreateTable before = definition();
        CreateTable after = renameConstraint(before, drop.name(), null);
        boolean dropsKey =
            isReplicated
                && hasKey(HiddenKey.removeFrom(before))
                && !hasKey(HiddenKey.removeFrom(after));
        if (dropsKey && !drop.ifExists()) {
          throw new SchemaException(
              SchemaException.Code.UNSUPPORTED_STATEMENT,
              "cannot drop the primary key of table '"
                  + table
                  + "' because the table is replicated; create a table with another name,"
                  + " and copy the rows with INSERT INTO ... SELECT");
        }
        if (!after.equals(before) && !dropsKey) {
          recreate(_ -> after);
        } else if (!drop.ifExists()) {
          runInSqlite(drop); // let SQLite report the error
        }
      }
      case AlterTable.RenameConstraint rename -> {
        CreateTable before = definition();
        CreateTable after = renameConstraint(before, rename.constraint(), rename.name());
        if (after.equals(before)) { // let SQLite report the error
          runInSqlite(new AlterTable.DropConstraint(false, rename.constraint(), rename.span()));
        }
        recreate(_ -> after);
      }
      case AlterTable.SetNotNull set
          when set.notNull() == null
              && HiddenKey.declaredKey(definition()).stream().anyMatch(set.column()::is) ->
          throw new SchemaException(
              SchemaException.Code.UNSUPPORTED_STATEMENT,
              "column '%s' is in the primary key of table '%s', so it must stay NOT NULL"
                  .formatted(set.column().text(), table));
      case AlterTable.SetNotNull set ->
          alterColumn(
              set.column(),
              column -> {
                ColumnDefinition nullable =
                    with(
                        column,
                        column.type(),
                        without(column.constraints(), Constraint.NotNull.class));
                return set.notNull() == null ? nullable : with(nullable, set.notNull());
              });
      case AlterTable.SetDefault set ->
          alterColumn(set.column(), column -> withDefault(column, set.value()));
      case AlterTable.SetIdentity set ->
          alterColumn(
              set.column(),
              column ->
                  GeneratedDefault.withKind(
                      column, set.isAlways() ? Kind.IDENTITY_ALWAYS : Kind.IDENTITY_BY_DEFAULT));
      case AlterTable.SetType set when set.computesValues() ->
          throw new SchemaException(
              SchemaException.Code.UNSUPPORTED_STATEMENT,
              "USING supports only a cast of the column; convert the values with UPDATE before or"
                  + " after the type change");
      case AlterTable.SetType set ->
          alterColumn(set.column(), column -> retype(column, set.type()));
    }
  }

  private ColumnDefinition withDefault(
      ColumnDefinition column, Constraint.@Nullable Default value) {
    ColumnDefinition plain =
        with(column, column.type(), without(column.constraints(), Constraint.Default.class));
    if (value != null && GeneratedDefault.is(value)) {
      return GeneratedDefault.withKind(
          with(plain, GeneratedDefault.of(Name.of(table))), Kind.SERIAL);
    }
    boolean wasGeneratedKey =
        GeneratedDefault.kind(column) != null && column.type().equals("INTEGER");
    return GeneratedDefault.withKind(
        value == null ? plain : with(plain, value), wasGeneratedKey ? Kind.NONE : null);
  }

  /// A generated key stays `INTEGER`, because nodes generate keys only for that type.
  private static ColumnDefinition retype(ColumnDefinition column, String type) {
    boolean isGeneratedKey =
        column.type().equals("INTEGER")
            && column.constraints().stream().anyMatch(GeneratedDefault::isMarker);
    return isGeneratedKey && type.matches("(?i)(pg_|big|small)?int(eger|[248])?")
        ? GeneratedDefault.retypeKey(column, type)
        : RangeGuard.applyTo(with(column, type, column.constraints()));
  }

  private void runInSqlite(AlterTable.Change change) {
    scratch.exec(
        new AlterTable(false, null, Name.of(table), List.of(change), Span.SYNTHETIC).sql());
  }

  private CreateTable definition() {
    return (CreateTable) Sql.parse(parsed().sql());
  }

  private ParsedSchema.Table parsed() {
    return Objects.requireNonNull(ParsedSchema.of(scratch, table::equals).tables().get(table));
  }

  private boolean hasColumn(Name column) {
    return definition().columns().stream().anyMatch(other -> other.name().is(column));
  }

  private void recreate(UnaryOperator<CreateTable> change) {
    Map<String, String> indexes = parsed().indexes();
    CreateTable before = definition();
    String after =
        withGeneratedKey(change.apply(before), hasKey(HiddenKey.removeFrom(before))).sql();
    scratch.exec("DROP TABLE " + Name.of(table).sql());
    scratch.exec(after);
    indexes.values().forEach(scratch::exec);
  }

  private void alterColumn(Name name, UnaryOperator<ColumnDefinition> change) {
    if (!hasColumn(name)) {
      runInSqlite(
          new AlterTable.DropColumn(false, name, Span.SYNTHETIC)); // let SQLite report the error
    }
    recreate(before ->
        with(
            before,
            before.columns().stream()
                .map(column ->
                    column.name().is(name)
                        ? preserveImplicitDefault(column, change.apply(column))
                        : column)
                .toList(),
            before.constraints()));
  }

  private ColumnDefinition preserveImplicitDefault(
      ColumnDefinition before, ColumnDefinition after) {
    return isReplicated ? ImplicitDefault.preserve(before, after) : after;
  }

  static boolean hasKey(CreateTable table) {
    return Stream.concat(
            table.constraints().stream(),
            table.columns().stream().flatMap(column -> column.constraints().stream()))
        .anyMatch(Constraint.PrimaryKey.class::isInstance);
  }

  /// Removes the generated default from a single `INTEGER` primary key, for which nodes generate
  /// missing values anyway. A [declared key][HiddenKey] gets the same type, but needs its default.
  ///
  /// @param hadKey whether the table already had a primary key
  private static CreateTable withGeneratedKey(CreateTable table, boolean hadKey) {
    List<Name> keys =
        table.constraints().stream()
            .filter(Constraint.PrimaryKey.class::isInstance)
            .flatMap(key -> ((Constraint.PrimaryKey) key).columns().stream())
            .map(term ->
                Name.of(
                    term.expression() instanceof Expression.Column column
                        ? column.name().text()
                        : ""))
            .toList();
    List<Name> declaredKey = HiddenKey.declaredKey(table);
    return with(
        table,
        table.columns().stream()
            .map(column -> {
              boolean isKey =
                  keys.size() == 1 && keys.getFirst().is(column.name())
                      || column.constraints().stream()
                          .anyMatch(Constraint.PrimaryKey.class::isInstance);
              if (column.constraints().stream().noneMatch(GeneratedDefault::is)) {
                return column;
              }
              if (declaredKey.size() == 1 && declaredKey.getFirst().is(column.name())) {
                return hadKey && column.type().equalsIgnoreCase("INTEGER")
                    ? column
                    : GeneratedDefault.key(column, column.constraints());
              }
              if (!isKey) {
                // Its values need 64 bits, unless it becomes the key, as in a dump.
                return hasKey(table) && column.type().startsWith("pg_int")
                    ? with(column, "integer", column.constraints())
                    : column;
              }
              List<Constraint> others = without(column.constraints(), Constraint.Default.class);
              return hadKey && column.type().equalsIgnoreCase("INTEGER")
                  ? with(column, column.type(), others)
                  : GeneratedDefault.key(column, others);
            })
            .toList(),
        table.constraints());
  }

  private static ColumnDefinition with(
      ColumnDefinition column, String type, List<Constraint> constraints) {
    return new ColumnDefinition(column.name(), type, constraints, column.span());
  }

  private static ColumnDefinition with(ColumnDefinition column, Constraint added) {
    return with(
        column,
        column.type(),
        Stream.concat(column.constraints().stream(), Stream.of(added))
            .sorted(Comparator.comparing(GeneratedDefault::isMarker))
            .toList());
  }

  private static CreateTable with(
      CreateTable table, List<ColumnDefinition> columns, List<Constraint> constraints) {
    return TableDecomposer.with(table.name(), table, columns, constraints);
  }

  /// Removes the constraints of one kind, together with their names.
  private static List<Constraint> without(
      List<Constraint> constraints, Class<? extends Constraint> kind) {
    var remaining = new ArrayList<Constraint>();
    for (Constraint constraint : constraints) {
      if (!kind.isInstance(constraint)) {
        remaining.add(constraint);
      } else if (!remaining.isEmpty() && remaining.getLast() instanceof Constraint.ConstraintName) {
        remaining.removeLast();
      }
    }
    return remaining;
  }

  /// Renames or drops a constraint.
  ///
  /// @param newName the new name, or null to drop the constraint
  private static CreateTable renameConstraint(
      CreateTable table, Name constraint, @Nullable Name newName) {
    String name = table.name().text().substring(table.name().text().indexOf('.') + 1);
    return with(
        table,
        table.columns().stream()
            .map(column ->
                with(
                    column,
                    column.type(),
                    renameConstraint(
                        column.constraints(), constraint, newName, name, column.name().text())))
            .toList(),
        renameConstraint(table.constraints(), constraint, newName, name, ""));
  }

  /// Renames or drops a constraint in a list.
  ///
  /// @param column the column that the constraints belong to, or an empty string for table
  ///     constraints
  private static List<Constraint> renameConstraint(
      List<Constraint> constraints,
      Name name,
      @Nullable Name newName,
      String table,
      String column) {
    var remaining = new ArrayList<Constraint>();
    for (int i = 0; i < constraints.size(); i++) {
      Constraint constraint = constraints.get(i);
      boolean isNamed =
          constraint instanceof Constraint.ConstraintName called
              && called.name().is(name)
              && i + 1 < constraints.size();
      boolean isUnnamed = i == 0 || !(constraints.get(i - 1) instanceof Constraint.ConstraintName);
      if (!isNamed && !(isUnnamed && name.is(impliedName(constraint, table, column)))) {
        remaining.add(constraint);
      } else if (newName != null) {
        remaining.add(new Constraint.ConstraintName(newName, Span.SYNTHETIC));
        remaining.addAll(isNamed ? List.of() : List.of(constraint));
      } else {
        i += isNamed ? 1 : 0;
        boolean isDeferred =
            i + 1 < constraints.size() && constraints.get(i + 1) instanceof Constraint.Deferrable;
        i += isDeferred ? 1 : 0;
      }
    }
    return remaining;
  }

  /// Returns the name that PostgreSQL gives to an unnamed constraint.
  private static Name impliedName(Constraint constraint, String table, String column) {
    return Name.of(
        switch (constraint) {
          case Constraint.Unique key when HiddenKey.isDeclaredKey(key) ->
              joinName(table, List.of(), "pkey");
          case Constraint.Unique unique ->
              joinName(
                  table,
                  column.isEmpty()
                      ? unique.columns().stream().map(OrderTerm::sql).toList()
                      : List.of(column),
                  "key");
          case Constraint.ForeignKey reference ->
              joinName(
                  table,
                  column.isEmpty()
                      ? reference.columns().stream().map(Name::text).toList()
                      : List.of(column),
                  "fkey");
          case Constraint.PrimaryKey _ -> joinName(table, List.of(), "pkey");
          case Constraint.Check _ ->
              joinName(table, column.isEmpty() ? List.of() : List.of(column), "check");
          default -> "";
        });
  }

  private static String joinName(String table, List<String> columns, String kind) {
    return (table
            + '_'
            + columns.stream().map(column -> column + '_').collect(Collectors.joining())
            + kind)
        .toLowerCase(Locale.ROOT);
  }
}
