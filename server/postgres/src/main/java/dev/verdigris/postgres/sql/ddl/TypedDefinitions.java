package dev.verdigris.postgres.sql.ddl;

import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.sql.command.PostgresCommand.Script;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.pipeline.Pipeline;
import dev.verdigris.postgres.sql.pipeline.Tags;
import dev.verdigris.postgres.sql.schema.ColumnTypes;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.schema.SearchPaths;
import dev.verdigris.postgres.sql.schema.Sequences;
import dev.verdigris.postgres.sql.schema.TableConstraints;
import dev.verdigris.postgres.sql.schema.UserTypes;
import dev.verdigris.postgres.sql.translator.TranslationContext;
import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Binary;
import dev.verdigris.sql.Expression.BinaryOperator;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.HiddenKey;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.Update;
import dev.verdigris.sql.parser.PostgresScript;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Gives table and index definitions their meaning in the `postgres` dialect: resolves column types,
/// and converts defaults and expressions to stored forms. `DdlTranslator` translates the result.
public final class TypedDefinitions {
  private static final Pattern SERIAL = Pattern.compile("(?i)(?:big|small)?serial[248]?");
  private static final Pattern NARROW_SERIAL = Pattern.compile("(?i)smallserial|serial[24]?");

  private final TranslationContext context;
  private final Schema schema;
  private final StoredValues values;

  /// The declared types of the table's columns, by name in lowercase.
  private final Map<String, String> declarations = new HashMap<>();

  private final StoredExpressions expressions;
  private final List<PostgresCommand> before = new ArrayList<>();
  private final List<PostgresCommand> after = new ArrayList<>();

  /// Whether the table is `STRICT`, and so can have only SQLite's types.
  private boolean isStrict;

  private TypedDefinitions(TranslationContext context, UnaryOperator<String> evaluator) {
    this.context = context;
    this.schema = context.schema();
    this.values = new StoredValues(context, evaluator);
    this.expressions = new StoredExpressions(declarations, values, schema);
  }

  /// Returns the script for a statement, or null if it does not define a table or an index, or
  /// drop a table.
  public static @Nullable Script of(
      Command command, boolean postgresOnly, TranslationContext context) {
    Script drop = DropTables.of(command, context);
    if (drop != null) {
      return drop;
    }
    boolean isDefinition =
        command instanceof CreateTable table && table.select() == null
            || command instanceof AlterTable
            || command instanceof Command.CreateIndex;
    return !isDefinition
        ? null
        : new Script(
            Tags.of(command),
            evaluator -> new TypedDefinitions(context, evaluator).plan(command, postgresOnly));
  }

  private List<PostgresCommand> plan(Command command, boolean postgresOnly) {
    Command typed =
        switch (command) {
          case CreateTable table -> withKey(table(table), schema);
          case AlterTable alter -> alter(alter);
          case Command.CreateIndex index -> index(index);
          default -> command;
        };
    var steps = new ArrayList<>(before);
    steps.add(Pipeline.run(typed, postgresOnly || !typed.equals(command), context));
    steps.addAll(after);
    return steps;
  }

  private void load(Name table) {
    CreateTable definition = schema.definition(table.text());
    if (definition != null) {
      isStrict = definition.strict();
      definition
          .columns()
          .forEach(
              column -> declarations.put(column.name().folded(), ColumnTypes.declaration(column)));
    }
  }

  private CreateTable table(CreateTable table) {
    ObjectStatements.requireSchemaOf(table.name().text(), schema);
    isStrict = table.strict();
    table.columns().forEach(this::declare);
    List<Name> key = TableConstraints.primaryKey(table);
    return table.withElements(
        table.columns().stream()
            .map(column ->
                column(table.name(), column, key.size() == 1 && key.getFirst().is(column.name())))
            .toList(),
        table.constraints().stream().map(constraint -> constraint(constraint, "")).toList());
  }

  /// Lets a table without a primary key replicate. A dump adds the keys after the rows, so its
  /// tables stay local until then, which avoids sending their rows twice.
  static CreateTable withKey(CreateTable table, Schema schema) {
    return TableConstraints.primaryKey(table).isEmpty() && !SearchPaths.isEmpty(schema.searchPath())
        ? HiddenKey.addTo(table)
        : table;
  }

  /// Rejects a generated column unless its values can satisfy its type and sequence options.
  ///
  /// @param clause the `GENERATED … AS IDENTITY` clause; empty if there is none
  private void checkSequence(Name table, Name column, String type, String clause) {

    SequenceOptions options = SequenceOptions.ofIdentity(clause);
    boolean isNarrow = type.startsWith("pg_int");
    options.requireSatisfiableByColumn(isNarrow);
    String name = options.name;
    if (name != null
        && !name.equalsIgnoreCase(Sequences.nameOf(table.text(), column.text()))
        && !schema.hasObject(Sequences.table(name))) {
      after.add(Run.of("CREATE TABLE", Sequences.definition(name, 1, isNarrow)));
    }
  }

  private void declare(ColumnDefinition column) {
    declarations.put(column.name().folded(), declaration(column.type()));
  }

  private String declaration(String written) {
    return isStrict || SERIAL.matcher(written).matches()
        ? written
        : ColumnTypes.stored(written, schema);
  }

  private ColumnDefinition column(Name table, ColumnDefinition column, boolean isKey) {
    String type = declaration(column.type());
    var constraints =
        new ArrayList<>(
            column.constraints().stream().map(constraint -> constraint(constraint, type)).toList());
    GeneratedDefault.Kind kind = generation(column, isKey);
    if (kind == null) {
      return new ColumnDefinition(column.name(), type, constraints, column.span());
    }
    if (kind == GeneratedDefault.Kind.NONE) {
      constraints.add(new Constraint.Identity(Span.SYNTHETIC));
    } else {
      String clause =
          column.constraints().stream()
              .filter(Constraint.Identity.class::isInstance)
              .map(identity -> identity.span().text())
              .findFirst()
              .orElse("");
      checkSequence(table, column.name(), type, clause);
    }
    constraints.add(kind.marker());
    if (isKey && (NARROW_SERIAL.matcher(type).matches() || type.startsWith("pg_int"))) {
      constraints.add(GeneratedDefault.INT4_MARKER);
    }
    // The values of a generated column that is not the key need 64 bits.
    return new ColumnDefinition(column.name(), column.type(), constraints, column.span());
  }

  /// Returns how a column's omitted values are generated, or null if they are not.
  private static GeneratedDefault.@Nullable Kind generation(
      ColumnDefinition column, boolean isKey) {
    for (Constraint constraint : column.constraints()) {
      if (constraint instanceof Constraint.Identity identity) {
        return identity.span().text().toUpperCase(Locale.ROOT).contains("ALWAYS")
            ? GeneratedDefault.Kind.IDENTITY_ALWAYS
            : GeneratedDefault.Kind.IDENTITY_BY_DEFAULT;
      }
    }
    if (SERIAL.matcher(column.type()).matches()
        || column.constraints().stream().anyMatch(GeneratedDefault::is)) {
      return GeneratedDefault.Kind.SERIAL;
    }
    return isKey && column.type().equalsIgnoreCase("INTEGER") ? GeneratedDefault.Kind.NONE : null;
  }

  /// @param type the declared type of the column; empty for a table constraint
  private Constraint constraint(Constraint constraint, String type) {
    return switch (constraint) {
      case Constraint.Default(var value, var span) when !GeneratedDefault.is(constraint) ->
          new Constraint.Default(values.defaultValue(value, type), span);
      case Constraint.Check(var condition, var conflict, var span) ->
          new Constraint.Check(expressions.expression(condition), conflict, span);
      case Constraint.Generated(var value, var stored, var span) ->
          new Constraint.Generated(expressions.generated(value, type), stored, span);
      default -> constraint;
    };
  }

  private Command index(Command.CreateIndex index) {
    load(index.table());
    Expression where = index.where();
    return new Command.CreateIndex(
        index.unique(),
        index.ifNotExists(),
        index.schema(),
        index.name(),
        index.table(),
        index.columns(),
        where == null ? null : expressions.expression(where),
        index.span());
  }

  private AlterTable alter(AlterTable alter) {
    load(alter.table());
    CreateTable current = schema.definition(alter.table().text());

    var changes = new ArrayList<AlterTable.Change>();
    for (AlterTable.Change change : alter.changes()) {
      switch (change) {
        case AlterTable.AddColumn add -> {
          declare(add.column());
          boolean isKey = add.column().has(Constraint.PrimaryKey.class);
          changes.add(
              new AlterTable.AddColumn(
                  add.ifNotExists(), column(alter.table(), add.column(), isKey), add.span()));
        }
        case AlterTable.AddConstraint add ->
            changes.add(
                new AlterTable.AddConstraint(
                    add.constraints().stream().map(each -> constraint(each, "")).toList(),
                    add.span()));
        case AlterTable.SetDefault set
            when set.value() != null && GeneratedDefault.is(set.value()) ->
            setGenerated(alter.table(), set, set.value().span().text(), changes);
        case AlterTable.SetIdentity set
            when current != null && !isIdentity(current, set.column()) ->
            throw new UnsupportedSqlException(
                "55000", "column \"" + set.column().text() + "\" is not an identity column");
        case AlterTable.SetDefault set when set.value() != null -> {
          String type = declarations.getOrDefault(set.column().folded(), "");
          changes.add(
              new AlterTable.SetDefault(
                  set.column(), (Constraint.Default) constraint(set.value(), type), set.span()));
        }
        case AlterTable.SetType set -> setType(alter, set, changes);
        case AlterTable.DropColumn drop -> {
          before.addAll(DropTables.viewsOfColumn(alter.table(), drop, schema));
          changes.add(drop);
        }
        case AlterTable.RenameTo rename -> {
          String table = alter.table().text();
          String qualifier = table.substring(0, table.indexOf('.') + 1);
          changes.add(
              qualifier.isEmpty()
                  ? rename
                  : new AlterTable.RenameTo(
                      Name.of(qualifier + TableConstraints.text(rename.name())), rename.span()));
        }
        default -> changes.add(change);
      }
    }
    return new AlterTable(alter.ifExists(), alter.schema(), alter.table(), changes, alter.span());
  }

  private static boolean isIdentity(CreateTable table, Name name) {
    ColumnDefinition column = table.column(name);
    GeneratedDefault.Kind kind = column == null ? null : GeneratedDefault.kind(column);
    return kind == GeneratedDefault.Kind.IDENTITY_ALWAYS
        || kind == GeneratedDefault.Kind.IDENTITY_BY_DEFAULT;
  }

  /// @param written `DEFAULT nextval(…)` or `GENERATED … AS IDENTITY`, as the client wrote it
  private void setGenerated(
      Name table, AlterTable.SetDefault set, String written, List<AlterTable.Change> changes) {
    var clause = new PostgresScript(written);
    boolean isIdentity = clause.accept("GENERATED");
    String type = declarations.getOrDefault(set.column().folded(), "");
    checkSequence(table, set.column(), type, isIdentity ? written : "");
    if (type.equals("pg_int2")) { // 16 bits are too few to divide among nodes
      changes.add(new AlterTable.SetType(set.column(), "pg_int4", null, set.span()));
    }
    changes.add(set);
    if (isIdentity) {
      changes.add(new AlterTable.SetIdentity(set.column(), clause.is("ALWAYS"), set.span()));
    }
  }

  /// Changes a column's type, and converts its values and its default.
  private void setType(AlterTable alter, AlterTable.SetType set, List<AlterTable.Change> changes) {
    Name table = alter.table();
    String type = declaration(set.type());
    String previous = declarations.put(set.column().folded(), type);
    changes.add(new AlterTable.SetType(set.column(), type, null, set.span()));
    List<Schema.Column> columns = schema.columns(table.text());
    CreateTable definition = schema.definition(table.text());
    if (previous == null || columns == null || definition == null) {
      return; // the executor reports the missing table or column
    }
    ColumnDefinition old = definition.column(set.column());
    List<Constraint> constraints = old == null ? List.of() : old.constraints();
    if (constraints.stream().anyMatch(Constraint.Generated.class::isInstance)) {
      return;
    }
    var column = new Expression.Column(null, null, set.column());
    Expression converted =
        values.assigned(set.using() == null ? column : set.using(), type, table, columns);
    // A TEXT column keeps every value intact, so the values are converted while it has that type.
    boolean wasText =
        ColumnTypes.of(previous, schema).isString() || UserTypes.ofDeclaration(previous) != null;
    Update update =
        Update.of(
            table, set.column(), converted, new Binary(column, BinaryOperator.IS_NOT, converted));
    (wasText ? before : after).add(Run.of("UPDATE", update.sql()));

    boolean replacesDefault =
        alter.changes().stream()
            .anyMatch(change ->
                change instanceof AlterTable.SetDefault other && other.column().is(set.column()));
    for (Constraint constraint : constraints) {
      if (!replacesDefault
          && constraint instanceof Constraint.Default(var value, var span)
          && !value.isNull()
          && StoredValues.isConstant(value)) {
        Expression assigned = values.assigned(column, type, table, columns);
        changes.add(
            new AlterTable.SetDefault(
                set.column(),
                new Constraint.Default(values.evaluate(assigned, value), span),
                set.span()));
      }
    }
  }
}
