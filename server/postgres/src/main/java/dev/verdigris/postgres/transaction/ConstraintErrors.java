package dev.verdigris.postgres.transaction;

import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.error.PgException.Violation;
import dev.verdigris.postgres.rows.Parameters;
import dev.verdigris.postgres.sql.schema.TableConstraints;
import dev.verdigris.postgres.sql.schema.TableConstraints.Entry;
import dev.verdigris.postgres.sql.schema.UserTypes;
import dev.verdigris.postgres.types.Value;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Delete;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Call;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Insert;
import dev.verdigris.sql.Join;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.OrderTerm;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.Update;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.TransactionRolledBackException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Adds the table, column, constraint and offending key to the error for a constraint violation.
///
/// SQLite reports no values, and for a foreign key not even the table. They are found by running a
/// variant of the failed statement in a savepoint that is rolled back. Runs on the writer thread.
public final class ConstraintErrors {
  /// The maximum number of a statement's rows that are searched for the offending key.
  private static final int ROWS_MAX = 1_000;

  private static final String SAVEPOINT = "the diagnosis of a violation";
  private static final String REPORT_FUNCTION = "report_duplicate_key";
  private static final int ANY_ARGUMENT_COUNT = -1;
  private static final ScopedValue<List<String>> REPORTED = ScopedValue.newInstance();

  private final LocalSession session;
  private final String sql;
  private final List<Value> parameters;
  private final PgException error;

  /// What follows the colon in SQLite's message, such as `guest.email`.
  private final String subject;

  private ConstraintErrors(
      LocalSession session, String sql, List<Value> parameters, PgException error) {
    this.session = session;
    this.sql = sql;
    this.parameters = parameters;
    this.error = error;
    this.subject = error.message().substring(error.message().indexOf(": ") + 1).strip();
  }

  public static void register(Connection writer) {
    writer.createFunction(
        REPORT_FUNCTION,
        ANY_ARGUMENT_COUNT,
        Set.of(FunctionFlag.DIRECTONLY),
        (arguments, result) -> {
          for (int i = 0; REPORTED.isBound() && i < arguments.count(); i++) {
            REPORTED.get().add(String.valueOf(arguments.textAt(i)));
          }
          result.setError("duplicate key"); // ends the statement
        });
  }

  /// Returns the error with its details, or unchanged if it is not a constraint violation.
  ///
  /// @param sql the statement that failed, which must be closed
  static PgException describe(
      PgException error, LocalSession session, String sql, List<Value> parameters) {
    if (!error.sqlState().startsWith("23")) {
      return error;
    }
    try {
      return new ConstraintErrors(session, sql, parameters, error).describe();
    } catch (SqliteException | MalformedSqlException | TransactionRolledBackException _) {
      return error; // the details are optional
    }
  }

  private PgException describe() {
    Command command = Sql.parse(sql);
    Source.Table target =
        switch (command) {
          case Insert insert -> insert.table();
          case Update update -> update.table();
          case Delete delete -> delete.table();
          default -> null;
        };
    CreateTable table = target == null ? null : table(target.name().text());
    if (table == null) {
      return error;
    }
    return switch (error.sqlState()) {
      case "23502" -> notNull(table);
      case "23503" -> foreignKey(table, command);
      case "23505" -> unique(table, command);
      case "23514" -> check(table);
      default -> error;
    };
  }

  private @Nullable CreateTable table(String name) {
    return definitions("type = 'table' AND name = ?1 COLLATE NOCASE", name, CreateTable.class)
        .stream()
        .findFirst()
        .orElse(null);
  }

  private <T extends Command> List<T> definitions(
      String condition, String argument, Class<T> kind) {
    return rows(
            "SELECT sql FROM sqlite_schema WHERE sql NOT NULL AND " + condition,
            List.of(Value.Text.of(argument)))
        .stream()
        .map(row -> Sql.parse(row.getFirst().toString()))
        .filter(kind::isInstance)
        .map(kind::cast)
        .toList();
  }

  private List<List<Value>> rows(String query, List<Value> arguments) {
    var rows = new ArrayList<List<Value>>();
    try (Statement statement = session.prepare(query)) {
      Parameters.bind(statement, arguments);
      while (rows.size() < ROWS_MAX && statement.step()) {
        var row = new ArrayList<Value>();
        for (int i = 0; i < statement.columnCount(); i++) {
          row.add(Parameters.read(statement, i));
        }
        rows.add(row);
      }
    }
    return rows;
  }

  private static String name(CreateTable table) {
    return UserTypes.unqualified(TableConstraints.text(table.name()));
  }

  private PgException violation(
      CreateTable table,
      @Nullable String column,
      @Nullable String constraint,
      String message,
      @Nullable String detail) {
    String stored = table.name().text();
    String schema = stored.contains(".") ? stored.substring(0, stored.indexOf('.')) : "public";
    return error.withViolation(
        new Violation(message, detail, schema, name(table), column, constraint));
  }

  /// Returns whether SQLite's message lists exactly these columns.
  private boolean isSubject(CreateTable table, List<Name> columns) {
    return subject.equalsIgnoreCase(
        columns.stream()
            .map(column -> table.name().text() + '.' + column.text())
            .collect(Collectors.joining(", ")));
  }

  private PgException notNull(CreateTable table) {
    for (ColumnDefinition column : table.columns()) {
      if (isSubject(table, List.of(column.name()))) {
        String name = TableConstraints.text(column.name());
        return violation(
            table,
            name,
            null,
            "null value in column \"%s\" of relation \"%s\" violates not-null constraint"
                .formatted(name, name(table)),
            null);
      }
    }
    return error;
  }

  private PgException check(CreateTable table) {
    for (Entry entry : TableConstraints.of(table)) {
      // SQLite gives the first table constraint the last name in the last column, such as a marker.
      if (entry.constraint() instanceof Constraint.Check check
          && (subject.equalsIgnoreCase(entry.name())
              || isText(check)
              || subject.startsWith("__vg_") && table.constraints().indexOf(check) == 0)) {
        return violation(
            table,
            null,
            entry.name(),
            "new row for relation \"%s\" violates check constraint \"%s\""
                .formatted(name(table), entry.name()),
            null);
      }
    }
    return error;
  }

  /// Returns whether SQLite's message quotes this constraint.
  private boolean isText(Constraint.Check check) {
    String text = check.span().text();
    return subject.equals(text.substring(text.indexOf('(') + 1, text.lastIndexOf(')')).strip());
  }

  private PgException unique(CreateTable table, Command command) {
    for (Entry entry : TableConstraints.of(table)) {
      boolean isUnique =
          entry.constraint() instanceof Constraint.Unique
              || entry.constraint() instanceof Constraint.PrimaryKey;
      if (isUnique && isSubject(table, entry.columns())) {
        return duplicate(table, command, entry.name(), entry.columns(), null);
      }
    }
    for (var index :
        definitions(
            "type = 'index' AND tbl_name = ?1", table.name().text(), Command.CreateIndex.class)) {
      List<Name> columns =
          index.columns().stream()
              .map(term ->
                  term.expression() instanceof Expression.Collate collate
                      ? collate.left()
                      : term.expression())
              .map(term ->
                  term instanceof Expression.Column column ? column.name() : Name.of(term.sql()))
              .toList();
      if (subject.equals(
          "index '" + index.name().text().replace("'", "''") + "'")) { // on an expression
        return duplicate(table, index, TableConstraints.text(index.name()), columns, null);
      }
      if (index.unique() && isSubject(table, columns)) {
        return duplicate(
            table, command, TableConstraints.text(index.name()), columns, index.where());
      }
    }
    return error;
  }

  /// @param where the condition of a partial index, or null
  private PgException duplicate(
      CreateTable table,
      Command command,
      String constraint,
      List<Name> columns,
      @Nullable Expression where) {
    List<?> key =
        switch (command) {
          case Insert insert -> insertedDuplicate(insert, columns, where);
          case Update update -> updatedDuplicate(update, columns);
          default -> List.of();
        };
    return violation(
        table,
        null,
        constraint,
        "duplicate key value violates unique constraint \"" + constraint + '"',
        key.isEmpty() ? null : key(columns, key) + " already exists.");
  }

  private static String key(List<Name> columns, List<?> values) {
    return "Key (%s)=(%s)"
        .formatted(
            columns.stream()
                .map(TableConstraints::text)
                .map(ConstraintErrors::identifier)
                .collect(Collectors.joining(", ")),
            values.stream().map(String::valueOf).collect(Collectors.joining(", ")));
  }

  private static String identifier(String name) {
    return name.matches("[a-z_][a-z0-9_]*") ? name : Name.inQuotes(name).sql();
  }

  private static Expression column(Name name) {
    return new Expression.Column(null, null, name);
  }

  /// Repeats the statement with an `ON CONFLICT` clause that reports the first duplicate.
  private List<String> insertedDuplicate(
      Insert insert, List<Name> columns, @Nullable Expression where) {
    Select rows = insert.rows();
    if (rows == null) {
      return List.of();
    }
    if (rows.arms().isEmpty()
        && rows.core() instanceof Select.Plain plain
        && plain.where() == null) {
      rows = rows.withCore(plain.withWhere(Literal.integer(1))); // or ON would belong to a join
    }
    var upserts = new ArrayList<>(insert.upserts());
    upserts.add(
        new Insert.Upsert(
            columns.stream().map(name -> new OrderTerm(column(name))).toList(),
            where,
            List.of(
                new Update.Assignment(
                    List.of(columns.getFirst()), column(columns.getFirst()), Span.SYNTHETIC)),
            new Call(
                Name.of(REPORT_FUNCTION),
                columns.stream()
                    .<Expression>map(name -> Expression.column(Name.of("excluded"), name))
                    .toList()),
            Span.SYNTHETIC));
    var reporting =
        new Insert(
            insert.with(),
            null,
            insert.table(),
            insert.columns(),
            rows,
            upserts,
            List.of(),
            Span.SYNTHETIC);
    var key = new ArrayList<String>();
    try {
      ScopedValue.where(REPORTED, key)
          .run(() -> rolledBack(() -> rows(reporting.sql(), parameters)));
    } catch (SqliteException _) {
      // The function has ended the statement.
    }
    return key;
  }

  /// Returns the first new key that another row has, or that the statement assigns twice.
  private List<Value> updatedDuplicate(Update update, List<Name> columns) {
    var selected = new ArrayList<ResultColumn>();
    for (Name name : columns) {
      Expression value = Expression.column(update.table().exposedName(), name);
      for (Update.Assignment set : update.assignments()) {
        value =
            set.columns().size() == 1 && set.columns().getFirst().is(name) ? set.value() : value;
      }
      selected.add(new ResultColumn.Single(value, null));
    }
    columns.forEach(name ->
        selected.add(
            new ResultColumn.Single(Expression.column(update.table().exposedName(), name), null)));
    From from = new From(update.table());
    if (update.from() != null) {
      from =
          from.withJoins(
              List.of(
                  new Join(
                      Join.Kind.INNER,
                      new Source.Group(update.from(), null, Span.SYNTHETIC),
                      null)));
    }
    Select query =
        new Select(new Select.Plain(selected, from, update.where())).withWith(update.with());
    var assigned = new HashSet<List<Value>>();
    for (List<Value> row : rows(query.sql(), parameters)) {
      List<Value> key = row.subList(0, columns.size());
      boolean changes = !key.equals(row.subList(columns.size(), row.size()));
      if (changes
          && !key.contains(Value.Null.NULL)
          && (!assigned.add(key) || exists(update.table().name(), columns, key))) {
        return key;
      }
    }
    return List.of();
  }

  private boolean exists(Name table, List<Name> columns, List<Value> key) {
    String condition =
        columns.stream().map(column -> column.sql() + " = ?").collect(Collectors.joining(" AND "));
    return !rows("SELECT 1 FROM " + table.sql() + " WHERE " + condition + " LIMIT 1", key)
        .isEmpty();
  }

  private void rolledBack(Runnable work) {
    session.savepoint(SAVEPOINT);
    try {
      work.run();
    } finally {
      session.rollbackTo(SAVEPOINT);
      session.release(SAVEPOINT);
    }
  }

  /// Repeats the statement without foreign keys, and looks for a key that has lost its counterpart.
  private PgException foreignKey(CreateTable table, Command command) {
    var found = new ArrayList<PgException>();
    List<CreateTable> children = command instanceof Delete ? children(table) : List.of(table);
    for (CreateTable child : children) {
      for (Entry entry : TableConstraints.of(child)) {
        if (found.isEmpty() && entry.constraint() instanceof Constraint.ForeignKey key) {
          CreateTable parent = table(key.table().text());
          if (parent != null
              && (!(command instanceof Delete)
                  || key.table().is(table.name()) && restricts(key, "DELETE"))) {
            List<Name> referenced =
                key.keys().isEmpty() ? TableConstraints.primaryKey(parent) : key.keys();
            session.withoutForeignKeys(() ->
                rolledBack(() -> found.addAll(orphan(command, child, entry, parent, referenced))));
          }
        }
      }
    }
    if (found.isEmpty() && command instanceof Update) {
      for (CreateTable child : children(table)) {
        TableConstraints.of(child).forEach(entry -> found.addAll(abandoned(table, child, entry)));
      }
    }
    return found.isEmpty() ? error : found.getFirst();
  }

  private List<CreateTable> children(CreateTable parent) {
    return definitions(
        "type = 'table' AND EXISTS (SELECT 1 FROM pragma_foreign_key_list(sqlite_schema.name)"
            + " WHERE \"table\" = ?1 COLLATE NOCASE)",
        parent.name().text(),
        CreateTable.class);
  }

  /// Returns the error for the first referenced key that the failed `UPDATE` changes, if any.
  private List<PgException> abandoned(CreateTable parent, CreateTable child, Entry entry) {
    if (!(entry.constraint() instanceof Constraint.ForeignKey key)
        || !key.table().is(parent.name())
        || !restricts(key, "UPDATE")) {
      return List.of();
    }
    List<Name> referenced = key.keys().isEmpty() ? TableConstraints.primaryKey(parent) : key.keys();
    String columns = entry.columns().stream().map(Name::sql).collect(Collectors.joining(", "));
    String keys = referenced.stream().map(Name::sql).collect(Collectors.joining(", "));
    String orphans =
        "SELECT %s FROM %s EXCEPT SELECT %s FROM %s"
            .formatted(columns, child.name().sql(), keys, parent.name().sql());
    var added = new ArrayList<List<Value>>();
    session.withoutForeignKeys(() ->
        rolledBack(() -> {
          rows(sql, parameters);
          added.addAll(rows(orphans, List.of()));
        }));
    added.removeAll(rows(orphans, List.of())); // Merges can leave orphans.
    return added.stream()
        .limit(1)
        .map(row -> stillReferenced(parent, child, entry, referenced, row))
        .toList();
  }

  private PgException stillReferenced(
      CreateTable parent, CreateTable child, Entry entry, List<Name> referenced, List<Value> key) {
    return violation(
        child,
        null,
        entry.name(),
        "update or delete on table \"%s\" violates foreign key constraint \"%s\" on table \"%s\""
            .formatted(name(parent), entry.name(), name(child)),
        key(referenced, key) + " is still referenced from table \"" + name(child) + "\".");
  }

  private static boolean restricts(Constraint.ForeignKey key, String event) {
    return key.rules().stream()
        .noneMatch(rule ->
            rule.startsWith("ON " + event + " CASCADE") || rule.startsWith("ON " + event + " SET"));
  }

  /// Returns the error for the first row that violates one foreign key, if any does.
  private List<PgException> orphan(
      Command command, CreateTable child, Entry entry, CreateTable parent, List<Name> referenced) {
    boolean deletes = command instanceof Delete;
    List<Name> columns = deletes ? referenced : entry.columns();
    for (List<Value> key : rows(returning(command, columns).sql(), parameters)) {
      if (key.contains(Value.Null.NULL)
          || exists(parent.name(), referenced, key)
          || deletes && !exists(child.name(), entry.columns(), key)) {
        continue;
      }
      if (deletes) {
        return List.of(stillReferenced(parent, child, entry, referenced, key));
      }
      String message =
          "insert or update on table \"%s\" violates foreign key constraint \"%s\""
              .formatted(name(child), entry.name());
      String detail = key(columns, key) + " is not present in table \"" + name(parent) + "\".";
      return List.of(violation(child, null, entry.name(), message, detail));
    }
    return List.of();
  }

  private static Command returning(Command command, List<Name> names) {
    List<ResultColumn> columns =
        names.stream()
            .<ResultColumn>map(name -> new ResultColumn.Single(column(name), null))
            .toList();
    return switch (command) {
      case Insert it -> it.withReturning(columns);
      case Update it -> it.withReturning(columns);
      case Delete it -> it.withReturning(columns);
      default -> command;
    };
  }
}
