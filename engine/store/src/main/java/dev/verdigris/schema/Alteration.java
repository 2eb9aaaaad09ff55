package dev.verdigris.schema;

import dev.verdigris.crr.tables.ImplicitDefault;
import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.Sql;
import dev.verdigris.sqlite.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What `ALTER TABLE` makes of a table, in a database without rows that is thrown away.
///
/// SQLite itself adds, drops and renames columns. For all else, of which PostgreSQL's clients want
/// more than it can do, the table is made anew as it is to be.
final class Alteration {
  private final Connection scratch;
  private final String table;
  private final boolean isReplicated;

  private Alteration(Connection scratch, String table, boolean isReplicated) {
    this.scratch = scratch;
    this.table = table;
    this.isReplicated = isReplicated;
  }

  /// @param isReplicated whether peers know its rows by its key, and have not written all that
  ///     they show
  /// @throws dev.verdigris.sqlite.SqliteException if SQLite cannot make it so, or there is no
  ///     such column or constraint
  /// @throws SchemaRefused if it takes away the key of a replicated table
  static void run(Connection scratch, String table, boolean isReplicated, AlterTable alter) {
    alter.changes().forEach(new Alteration(scratch, table, isReplicated)::run);
  }

  private void run(AlterTable.Change change) {
    switch (change) {
      case AlterTable.RenameTo _, AlterTable.RenameColumn _ -> askSqlite(change);
      case AlterTable.AddColumn add
          when add.column().constraints().stream()
              .anyMatch(Constraint.PrimaryKey.class::isInstance) ->
          remake(
              before ->
                  with(
                      before,
                      Stream.concat(before.columns().stream(), Stream.of(add.column())).toList(),
                      before.constraints()));
      case AlterTable.AddColumn add -> {
        if (!add.ifNotExists() || !has(add.column().name())) {
          askSqlite(new AlterTable.AddColumn(false, add.column(), add.span()));
        }
      }
      case AlterTable.DropColumn drop -> {
        if (!drop.ifExists() || has(drop.column())) {
          askSqlite(new AlterTable.DropColumn(false, drop.column(), drop.span()));
        }
      }
      case AlterTable.AddConstraint add ->
          remake(
              before ->
                  with(
                      before,
                      before.columns(),
                      Stream.concat(before.constraints().stream(), add.constraints().stream())
                          .toList()));
      case AlterTable.DropConstraint drop -> {
        CreateTable before = definition();
        CreateTable after = called(before, drop.name(), null);
        boolean dropsKey = isReplicated && hasKey(before) && !hasKey(after);
        if (dropsKey && !drop.ifExists()) {
          throw new SchemaRefused(
              SchemaRefused.Code.UNSUPPORTED_STATEMENT,
              "nodes know"
                  + " the rows of table '"
                  + table
                  + "' by its primary key, which"
                  + " cannot be dropped: create a table of another name, and INSERT"
                  + " INTO it SELECT the rows");
        }
        if (!after.equals(before) && !dropsKey) {
          remake(_ -> after);
        } else if (!drop.ifExists()) {
          askSqlite(drop); // it says what is wrong
        }
      }
      case AlterTable.RenameConstraint rename -> {
        CreateTable before = definition();
        CreateTable after = called(before, rename.constraint(), rename.name());
        if (after.equals(before)) { // SQLite says what is wrong
          askSqlite(new AlterTable.DropConstraint(false, rename.constraint(), rename.span()));
        }
        remake(_ -> after);
      }
      case AlterTable.SetNotNull set ->
          alter(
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
          alter(
              set.column(),
              column -> {
                ColumnDefinition plain =
                    with(
                        column,
                        column.type(),
                        without(column.constraints(), Constraint.Default.class));
                return set.value() == null
                    ? plain
                    : with(
                        plain,
                        GeneratedDefault.is(set.value())
                            ? GeneratedDefault.of(Name.of(table))
                            : set.value());
              });
      case AlterTable.SetType set ->
          alter(set.column(), column -> with(column, set.type(), column.constraints()));
    }
  }

  private void askSqlite(AlterTable.Change change) {
    scratch.exec(new AlterTable(false, null, Name.of(table), List.of(change), Span.MADE).sql());
  }

  private CreateTable definition() {
    return (CreateTable) Sql.parse(drawn().sql());
  }

  private ParsedSchema.Table drawn() {
    return Objects.requireNonNull(ParsedSchema.of(scratch, table::equals).tables().get(table));
  }

  private boolean has(Name column) {
    return definition().columns().stream().anyMatch(other -> other.name().is(column));
  }

  private void remake(UnaryOperator<CreateTable> change) {
    Map<String, String> indexes = drawn().indexes();
    CreateTable before = definition();
    String after = withPickedKey(change.apply(before), hasKey(before)).sql();
    scratch.exec("DROP TABLE " + Name.of(table).sql());
    scratch.exec(after);
    indexes.values().forEach(scratch::exec);
  }

  private void alter(Name name, UnaryOperator<ColumnDefinition> change) {
    if (!has(name)) {
      askSqlite(new AlterTable.DropColumn(false, name, Span.MADE)); // it says what is wrong
    }
    remake(
        before ->
            with(
                before,
                before.columns().stream()
                    .map(
                        column ->
                            column.name().is(name) ? changed(column, change.apply(column)) : column)
                    .toList(),
                before.constraints()));
  }

  private ColumnDefinition changed(ColumnDefinition before, ColumnDefinition after) {
    return isReplicated ? ImplicitDefault.preserve(before, after) : after;
  }

  static boolean hasKey(CreateTable table) {
    return Stream.concat(
            table.constraints().stream(),
            table.columns().stream().flatMap(column -> column.constraints().stream()))
        .anyMatch(Constraint.PrimaryKey.class::isInstance);
  }

  /// Of a key that is one `INTEGER` nodes pick the values that are left out, without a default.
  ///
  /// @param isKnown whether the key was that of the table before
  private static CreateTable withPickedKey(CreateTable table, boolean isKnown) {
    List<Name> keys =
        table.constraints().stream()
            .filter(Constraint.PrimaryKey.class::isInstance)
            .flatMap(key -> ((Constraint.PrimaryKey) key).columns().stream())
            .map(
                term ->
                    Name.of(
                        term.expression() instanceof Expression.Column column
                            ? column.name().text()
                            : ""))
            .toList();
    return with(
        table,
        table.columns().stream()
            .map(
                column -> {
                  boolean isKey =
                      keys.size() == 1 && keys.getFirst().is(column.name())
                          || column.constraints().stream()
                              .anyMatch(Constraint.PrimaryKey.class::isInstance);
                  if (!isKey || column.constraints().stream().noneMatch(GeneratedDefault::is)) {
                    return column;
                  }
                  List<Constraint> others = without(column.constraints(), Constraint.Default.class);
                  return isKnown && column.type().equalsIgnoreCase("INTEGER")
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

  private static ColumnDefinition with(ColumnDefinition column, Constraint more) {
    return with(
        column,
        column.type(),
        Stream.concat(column.constraints().stream(), Stream.of(more)).toList());
  }

  private static CreateTable with(
      CreateTable table, List<ColumnDefinition> columns, List<Constraint> constraints) {
    return new CreateTable(
        false,
        false,
        null,
        table.name(),
        columns,
        constraints,
        table.withoutRowid(),
        table.strict(),
        null,
        Span.MADE);
  }

  /// Without the constraints of one kind and what they are called.
  private static List<Constraint> without(
      List<Constraint> constraints, Class<? extends Constraint> kind) {
    var left = new ArrayList<Constraint>();
    for (Constraint constraint : constraints) {
      if (!kind.isInstance(constraint)) {
        left.add(constraint);
      } else if (!left.isEmpty() && left.getLast() instanceof Constraint.Called) {
        left.removeLast();
      }
    }
    return left;
  }

  /// With another name for a constraint.
  ///
  /// @param now null if the constraint is to go
  private static CreateTable called(CreateTable table, Name constraint, @Nullable Name now) {
    String name = table.name().text();
    return with(
        table,
        table.columns().stream()
            .map(
                column ->
                    with(
                        column,
                        column.type(),
                        called(column.constraints(), constraint, now, name, column.name().text())))
            .toList(),
        called(table.constraints(), constraint, now, name, ""));
  }

  /// @param column the one whose constraints these are; empty for those of the table
  private static List<Constraint> called(
      List<Constraint> constraints, Name name, @Nullable Name now, String table, String column) {
    var left = new ArrayList<Constraint>();
    for (int i = 0; i < constraints.size(); i++) {
      Constraint constraint = constraints.get(i);
      boolean isNamed =
          constraint instanceof Constraint.Called called
              && called.name().is(name)
              && i + 1 < constraints.size();
      boolean isUnnamed = i == 0 || !(constraints.get(i - 1) instanceof Constraint.Called);
      if (!isNamed && !(isUnnamed && name.is(impliedName(constraint, table, column)))) {
        left.add(constraint);
      } else if (now != null) {
        left.add(new Constraint.Called(now, Span.MADE));
        left.addAll(isNamed ? List.of() : List.of(constraint));
      } else {
        i += isNamed ? 1 : 0;
        boolean isDeferred =
            i + 1 < constraints.size() && constraints.get(i + 1) instanceof Constraint.Deferrable;
        i += isDeferred ? 1 : 0;
      }
    }
    return left;
  }

  /// What PostgreSQL calls a constraint that has no name.
  private static Name impliedName(Constraint constraint, String table, String column) {
    return Name.of(
        switch (constraint) {
          case Constraint.Unique unique ->
              named(
                  table,
                  column.isEmpty()
                      ? unique.columns().stream().map(OrderTerm::sql).toList()
                      : List.of(column),
                  "key");
          case Constraint.Reference reference ->
              named(
                  table,
                  column.isEmpty()
                      ? reference.columns().stream().map(Name::text).toList()
                      : List.of(column),
                  "fkey");
          case Constraint.PrimaryKey _ -> named(table, List.of(), "pkey");
          case Constraint.Check _ ->
              named(table, column.isEmpty() ? List.of() : List.of(column), "check");
          default -> "";
        });
  }

  private static String named(String table, List<String> columns, String kind) {
    return (table
            + '_'
            + columns.stream().map(column -> column + '_').collect(Collectors.joining())
            + kind)
        .toLowerCase(Locale.ROOT);
  }
}
