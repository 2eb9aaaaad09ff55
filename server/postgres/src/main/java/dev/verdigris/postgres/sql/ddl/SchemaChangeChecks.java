package dev.verdigris.postgres.sql.ddl;

import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.sql.command.PostgresCommand.Script;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.pipeline.DefinitionChecks;
import dev.verdigris.postgres.sql.pipeline.RowChecks;
import dev.verdigris.postgres.sql.pipeline.TimeDefaults;
import dev.verdigris.postgres.sql.schema.ColumnTypes;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.schema.SearchPaths;
import dev.verdigris.postgres.sql.schema.Sequence;
import dev.verdigris.postgres.sql.schema.TableConstraints;
import dev.verdigris.postgres.sql.translator.TranslationContext;
import dev.verdigris.postgres.sql.typesystem.SqlType;
import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.sql.typesystem.TypeRules;
import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.Update;
import dev.verdigris.sql.parser.PostgresScript;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Rejects the schema changes that SQLite would accept with another effect than PostgreSQL, and
/// applies new definitions to existing rows as PostgreSQL does.
public final class SchemaChangeChecks {
  private static final Pattern NOT_VALID = Pattern.compile("(?i)\\bNOT\\s++VALID$");
  private static final Pattern MATCH_FULL = Pattern.compile("(?i)\\bMATCH\\s++FULL\\b");
  private static final Pattern SEQUENCE = Pattern.compile("(?i)\\bnextval[\\s(]++'([^']++)'");

  private final TranslationContext context;
  private final Schema schema;

  private SchemaChangeChecks(TranslationContext context) {
    this.context = context;
    this.schema = context.schema();
  }

  /// Adds the checks to the script of a statement that defines a table or an index.
  public static Script addTo(Script script, Command written, TranslationContext context) {
    var checks = new SchemaChangeChecks(context);
    boolean skipsValidation =
        written instanceof AlterTable alter
            && alter.changes().stream()
                .anyMatch(change -> isNotValid(change) && foreignKeys(change).isEmpty());
    return new Script(
        script.tag(),
        evaluator -> {
          checks.requireSupported(written);
          var steps = new ArrayList<>(script.planner().steps(evaluator));
          for (PostgresCommand step : List.copyOf(steps)) {
            if (step instanceof Run run
                && (run.tag().equals("ALTER TABLE") || run.tag().equals("CREATE INDEX"))) {
              steps.addAll(checks.forExistingRows(new PostgresScript(run.sql()).command()));
            }
          }
          if (written instanceof AlterTable alter) {
            steps.addAll(checks.orphanChecks(alter));
          }
          return steps;
        },
        skipsValidation
            ? "NOT VALID is not supported if existing rows violate a CHECK constraint, because all"
                + " nodes enforce it for all rows; correct the rows first"
            : null);
  }

  private static boolean isNotValid(AlterTable.Change change) {
    return NOT_VALID.matcher(change.span().text()).find();
  }

  private static List<Constraint.ForeignKey> foreignKeys(AlterTable.Change change) {
    List<Constraint> added =
        switch (change) {
          case AlterTable.AddConstraint add -> add.constraints();
          case AlterTable.AddColumn add -> add.column().constraints();
          default -> List.of();
        };
    return added.stream()
        .filter(Constraint.ForeignKey.class::isInstance)
        .map(Constraint.ForeignKey.class::cast)
        .toList();
  }

  /// Other clients can add a foreign key despite orphans, which then become conflicts.
  private List<PostgresCommand> orphanChecks(AlterTable alter) {
    var queries = new ArrayList<PostgresCommand>();
    for (AlterTable.Change change : alter.changes()) {
      if (!isNotValid(change) && schema.hasObject(alter.table().text())) {
        for (Constraint.ForeignKey key : foreignKeys(change)) {
          List<Name> columns =
              change instanceof AlterTable.AddColumn add
                  ? List.of(add.column().name())
                  : key.columns();
          queries.addAll(orphanCheck(alter.table(), columns, key));
        }
      }
    }
    return queries;
  }

  /// Returns the query that fails if a row has no parent, or none if the parent's key is unknown.
  private List<PostgresCommand> orphanCheck(
      Name child, List<Name> columns, Constraint.ForeignKey key) {
    CreateTable parent = schema.definition(key.table().text());
    List<Name> keys =
        parent == null
            ? List.of()
            : key.keys().isEmpty() ? TableConstraints.primaryKey(parent) : key.keys();
    if (keys.size() != columns.size()) {
      return List.of();
    }
    var isComplete = new StringJoiner(" AND ");
    var isParent = new StringJoiner(" AND ");
    for (int i = 0; i < keys.size(); i++) {
      isComplete.add("child." + columns.get(i).sql() + " IS NOT NULL");
      isParent.add("parent." + keys.get(i).sql() + " = child." + columns.get(i).sql());
    }
    String message =
        "a row of table \"%s\" violates the foreign key to \"%s\"; correct the rows, or add the key with NOT VALID"
            .formatted(child.text(), key.table().text());
    return List.of(
        Run.of(
            "SELECT",
            "SELECT count(%s) FROM %s AS child WHERE %s AND NOT EXISTS (SELECT 1 FROM %s AS parent WHERE %s)"
                .formatted(
                    RowChecks.fail("23503", message).sql(),
                    child.sql(),
                    isComplete,
                    key.table().sql(),
                    isParent)));
  }

  /// Parses `ALTER TABLE … VALIDATE CONSTRAINT`. Only a foreign key can have rows that violate it.
  ///
  /// @return null, without consuming any token, if the next statement is of another kind
  public static @Nullable PostgresCommand validation(
      PostgresScript script, TranslationContext context) {
    int name = script.is(2, "ONLY") ? 3 : 2;
    if (!script.is("ALTER", "TABLE")
        || !script.is(name + (script.is(name + 1, ".") ? 3 : 1), "VALIDATE", "CONSTRAINT")) {
      return null;
    }
    Schema schema = context.schema();
    script.skip(name);
    String table = SearchPaths.readTable(script, schema);
    script.skip(2);
    String constraint = script.name();
    return new Script(
        "ALTER TABLE",
        _ -> {
          CreateTable definition = schema.definition(table);
          if (definition == null) {
            throw UnsupportedSqlException.noRelation(table);
          }
          for (TableConstraints.Entry entry : TableConstraints.of(definition)) {
            if (entry.name().equalsIgnoreCase(constraint)) {
              return entry.constraint() instanceof Constraint.ForeignKey key
                  ? new SchemaChangeChecks(context)
                      .orphanCheck(definition.name(), entry.columns(), key)
                  : List.of();
            }
          }
          throw new UnsupportedSqlException(
              "42704",
              "constraint \"%s\" of relation \"%s\" does not exist".formatted(constraint, table));
        });
  }

  private void requireSupported(Command written) {
    for (Constraint node : written.findAll(Constraint.class)) {
      if (node instanceof Constraint.Default value && GeneratedDefault.is(value)) {
        requireNoIncrement(value);
      } else if (node instanceof Constraint.ForeignKey key
          && key.columns().size() > 1
          && MATCH_FULL.matcher(key.span().text()).find()) {
        throw new UnsupportedSqlException(
            "MATCH FULL is not supported; add a CHECK constraint that the columns are all NULL"
                + " or all set");
      }
    }
    switch (written) {
      case CreateTable table -> {
        for (TableConstraints.Entry entry : TableConstraints.of(table)) {
          if (isKey(entry.constraint())) {
            requireNoIntervals(table, entry.columns());
          }
        }
      }
      case Command.CreateIndex index when index.unique() ->
          requireNoIntervals(schema.definition(index.table().text()), columnsIn(index.columns()));
      case AlterTable alter -> {
        CreateTable table = schema.definition(alter.table().text());
        if (table != null) {
          alter.changes().forEach(change -> requireSupported(change, alter, table));
        } else if (!alter.ifExists()
            && alter.changes().stream().anyMatch(AlterTable.AddConstraint.class::isInstance)) {
          requireRelation(alter.table());
        }
      }
      default -> {}
    }
  }

  private void requireRelation(Name name) {
    if (!schema.hasObject(name.text())) {
      throw UnsupportedSqlException.noRelation(name.text());
    }
  }

  private void requireSupported(AlterTable.Change change, AlterTable alter, CreateTable table) {
    foreignKeys(change).forEach(key -> requireRelation(key.table()));
    switch (change) {
      case AlterTable.AddConstraint add ->
          requireNoIntervals(
              table,
              columnsIn(add.constraints().stream().filter(SchemaChangeChecks::isKey).toList()));
      case AlterTable.AddColumn add
          when add.column().constraints().stream().anyMatch(SchemaChangeChecks::isKey) ->
          requireNoInterval(add.column());
      case AlterTable.SetType set -> {
        ColumnDefinition column = table.column(set.column());
        if (column != null) {
          requireNoDependents(column.name(), alter, table);
          requireAssignableDefault(column, set, alter);
        }
      }
      default -> {}
    }
  }

  /// A column generates its own values, whichever sequence its default names.
  private void requireNoIncrement(Constraint.Default value) {
    Matcher name = SEQUENCE.matcher(value.span().text());
    Sequence sequence =
        name.find()
            ? Sequence.find(new PostgresScript(name.group(1)).qualifiedName(), schema)
            : null;
    if (sequence != null && sequence.increment() != 1) {
      throw new UnsupportedSqlException(
          "a default cannot use the sequence \"%s\", whose increment is %d; call nextval in the INSERT"
              .formatted(sequence.name(), sequence.increment()));
    }
  }

  private static boolean isKey(Constraint constraint) {
    return constraint instanceof Constraint.Unique || constraint instanceof Constraint.PrimaryKey;
  }

  private static List<Name> columnsIn(List<? extends Node> trees) {
    return trees.stream()
        .flatMap(tree -> tree.findAll(Expression.Column.class).stream())
        .map(Expression.Column::name)
        .toList();
  }

  private void requireNoIntervals(@Nullable CreateTable table, List<Name> key) {
    if (table != null) {
      table.columns().stream()
          .filter(column -> key.stream().anyMatch(column.name()::is))
          .forEach(this::requireNoInterval);
    }
  }

  /// Equal intervals such as `1 day` and `24 hours` are stored as different text.
  private void requireNoInterval(ColumnDefinition key) {
    if (ColumnTypes.of(key.type(), schema).is(Kind.INTERVAL)) {
      throw new UnsupportedSqlException(
          "interval column \"%s\" is not supported in a unique key; store the number of seconds instead"
              .formatted(key.name().text()));
    }
  }

  private void requireNoDependents(Name column, AlterTable alter, CreateTable table) {
    for (String view : schema.views()) {
      String sql = schema.view(view);
      if (sql != null && DropTables.readsColumn(sql, table.name(), column)) {
        throw new UnsupportedSqlException(
            "cannot alter type of column \"%s\", which view %s uses; drop the view and create it again afterwards"
                .formatted(column.text(), view));
      }
    }
    for (ColumnDefinition other : table.columns()) {
      boolean isDropped =
          alter.changes().stream()
              .anyMatch(change ->
                  change instanceof AlterTable.DropColumn drop && drop.column().is(other.name()));
      List<Constraint> generated =
          other.constraints().stream().filter(Constraint.Generated.class::isInstance).toList();
      if (!isDropped && columnsIn(generated).stream().anyMatch(column::is)) {
        throw new UnsupportedSqlException(
            "cannot alter type of column \"%s\", which generated column \"%s\" uses; drop that column and add it again afterwards"
                .formatted(column.text(), other.name().text()));
      }
    }
  }

  /// `USING` does not apply to the default.
  private void requireAssignableDefault(
      ColumnDefinition column, AlterTable.SetType set, AlterTable alter) {
    boolean keepsDefault =
        column.constraints().stream()
                .anyMatch(
                    each -> each instanceof Constraint.Default stored && !stored.value().isNull())
            && alter.changes().stream()
                .noneMatch(change ->
                    change instanceof AlterTable.SetDefault drop
                        && drop.value() == null
                        && drop.column().is(column.name()));
    SqlType to = ColumnTypes.named(set.type(), schema);
    if (keepsDefault
        && to != null
        && !TypeRules.isAssignable(ColumnTypes.of(column.type(), schema), to)) {
      throw new UnsupportedSqlException(
          "42804",
          "default for column \"%s\" cannot be cast automatically to type %s; drop the default first"
              .formatted(column.name().text(), to.sqlName()));
    }
  }

  /// @param stored the statement as it is passed to SQLite
  private List<PostgresCommand> forExistingRows(Command stored) {
    var steps = new ArrayList<PostgresCommand>();
    CreateTable table =
        switch (stored) {
          case Command.CreateIndex index -> schema.definition(index.table().text());
          case AlterTable alter -> schema.definition(alter.table().text());
          default -> null;
        };
    if (table != null
        && stored instanceof Command.CreateIndex index
        && !schema.hasObject(index.name().text())) {
      steps.addAll(new DefinitionChecks(table, context).ofExistingRows(index));
    } else if (table != null && stored instanceof AlterTable alter) {
      var checks = new DefinitionChecks(table, context);
      for (AlterTable.Change change : alter.changes()) {
        if (change instanceof AlterTable.AddConstraint) {
          steps.addAll(checks.ofExistingRows(change));
        } else if (change instanceof AlterTable.AddColumn add
            && table.column(add.column().name()) == null) {
          steps.addAll(localTimes(table.name(), add.column()));
          steps.addAll(checks.ofExistingRows(add.column()));
        }
      }
    }
    return steps;
  }

  /// SQLite fills a new column whose default is the current time in UTC.
  private List<PostgresCommand> localTimes(Name table, ColumnDefinition column) {
    Expression time = TimeDefaults.valueOf(column);
    if (time == null || context.timeZone().equals("UTC")) {
      return List.of();
    }
    Expression value =
        new StoredValues(context, constant -> constant)
            .assigned(time, column.type(), table, List.of());
    return List.of(Run.of("UPDATE", Update.of(table, column.name(), value, null).sql()));
  }
}
