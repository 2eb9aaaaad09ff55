package dev.verdigris.postgres.sql.ddl;

import dev.verdigris.postgres.sql.command.Locking;
import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.command.PostgresCommand.NoOp;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.sql.command.PostgresCommand.Script;
import dev.verdigris.postgres.sql.command.PostgresCommand.Unsupported;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.schema.Sequence;
import dev.verdigris.postgres.sql.schema.Sequences;
import dev.verdigris.postgres.sql.translator.TranslationContext;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.parser.PostgresScript;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses `CREATE`, `ALTER` and `DROP SEQUENCE` in the `postgres` dialect, and the `ALTER TABLE`
/// statements that change the [Sequence] of an identity column.
public final class SequenceStatements {
  private static final Set<String> OPTIONS =
      Set.of("INCREMENT", "START", "MINVALUE", "MAXVALUE", "CACHE", "CYCLE", "NO");

  private final PostgresScript script;
  private final Schema schema;

  private SequenceStatements(PostgresScript script, Schema schema) {
    this.script = script;
    this.schema = schema;
  }

  /// @return null, without consuming any token, if the next statement is of another kind
  public static @Nullable PostgresCommand command(
      PostgresScript script, TranslationContext context) {
    if (!context.isPostgres()) {
      return null;
    }
    var statements = new SequenceStatements(script, context.schema());
    if (script.accept("CREATE", "SEQUENCE")) {
      return statements.create();
    }
    if (script.accept("ALTER", "SEQUENCE")) {
      return statements.alter();
    }
    if (script.is("ALTER", "TABLE")) {
      return statements.alterIdentity();
    }
    return script.accept("DROP", "SEQUENCE") ? statements.drop() : null;
  }

  private PostgresCommand create() {
    boolean ifNotExists = script.accept("IF", "NOT", "EXISTS");
    String name = script.qualifiedName();
    SequenceOptions options = SequenceOptions.read(script);
    long increment = Objects.requireNonNullElse(options.increment, 1L);
    boolean isNarrow = options.needsNarrowValues();
    options.requireSatisfiable(isNarrow, increment);
    return new Script(
        "CREATE SEQUENCE",
        _ -> {
          ObjectStatements.requireSchemaOf(name, schema);
          Sequence existing = Sequence.find(name, schema);
          if (existing != null && (existing.column() == null || existing.isInUse())
              || schema.hasObject(name)) {
            String reason = "relation \"" + name + "\" already exists";
            return List.of(
                ifNotExists
                    ? new NoOp("", reason + ", skipping")
                    : new Unsupported(reason, "42P07"));
          }
          return isOwnedUnderItsName(name, increment, options)
              ? List.of()
              : List.of(Run.of("CREATE TABLE", Sequences.definition(name, increment, isNarrow)));
        });
  }

  /// Returns whether the options make this the sequence that a column has anyway.
  private boolean isOwnedUnderItsName(String name, long increment, SequenceOptions options) {
    String owner = options.owner;
    if (owner == null) {
      return false;
    }
    int dot = owner.lastIndexOf('.');
    Sequence own =
        Sequence.ofColumn(owner.substring(0, Math.max(0, dot)), owner.substring(dot + 1), schema);
    return increment == 1 && own.name().equalsIgnoreCase(name);
  }

  private PostgresCommand alter() {
    boolean ifExists = script.accept("IF", "EXISTS");
    String name = script.qualifiedName();
    PostgresCommand.Planner change = change(name);
    return new Script(
        "ALTER SEQUENCE",
        evaluator ->
            ifExists && Sequence.find(name, schema) == null
                ? List.of(new NoOp("", "relation \"" + name + "\" does not exist, skipping"))
                : change.steps(evaluator));
  }

  private PostgresCommand.Planner change(String name) {
    if (script.accept("OWNER", "TO")) {
      script.rest();
      return _ -> {
        Sequence.require(name, schema);
        return List.of(new NoOp("", "permissions are defined in the node configuration"));
      };
    }
    if (script.accept("RENAME", "TO")) {
      String renamed = name.substring(0, name.indexOf('.') + 1) + script.name();
      return _ -> rename(name, renamed);
    }
    if (script.is("SET", "SCHEMA")) {
      throw new UnsupportedSqlException(
          "ALTER SEQUENCE ... SET SCHEMA is not supported; create a new sequence");
    }
    SequenceOptions options = SequenceOptions.read(script);
    return _ -> alter(Sequence.require(name, schema), options);
  }

  /// A column's sequence follows the names of its table and column, so a tool that renames them
  /// and then the sequence finds that already done.
  private List<PostgresCommand> rename(String name, String renamed) {
    Sequence target = Sequence.find(renamed, schema);
    if (Sequence.find(name, schema) == null && target != null && target.isInUse()) {
      return List.of();
    }
    Sequence sequence = Sequence.require(name, schema);
    if (sequence.column() != null) {
      return List.of(
          new NoOp("", "the sequence of a column is always named after its table and column"));
    }
    String definition = Sequences.definition(renamed, sequence.increment(), sequence.isNarrow());
    return target != null && target.isInUse()
        ? List.of(dropTable(sequence))
        : List.of(Run.of("CREATE TABLE", definition), dropTable(sequence));
  }

  private List<PostgresCommand> alter(Sequence sequence, SequenceOptions options) {
    if (sequence.column() != null) {
      options.requireSatisfiableByColumn(sequence.isNarrow() || options.needsNarrowValues());
    } else if (options.increment != null && options.increment != sequence.increment()
        || options.isNarrow != null && options.isNarrow != sequence.isNarrow()) {
      throw new UnsupportedSqlException(
          "ALTER SEQUENCE cannot change the increment or type; create a new sequence");
    } else {
      options.requireSatisfiable(sequence.isNarrow(), sequence.increment());
    }
    var steps = new ArrayList<PostgresCommand>();
    if (options.restart != null) {
      steps.add(restart(sequence, options.restart));
      steps.add(
          new NoOp("", "later values are at least " + options.restart + ", but not consecutive"));
    }
    if (isOwnedUnderItsName(sequence.name(), sequence.increment(), options)
        && sequence.column() == null) {
      steps.add(dropTable(sequence));
    }
    return steps;
  }

  private static Run restart(Sequence sequence, long value) {
    String sql =
        "SELECT %s(%s, %d)"
            .formatted(
                GeneratedDefault.FUNCTION,
                Literal.text(sequence.table()).sql(),
                value / sequence.increment());
    return Run.of("SELECT", sql).with(new Locking.Acquires(List.of()));
  }

  /// Parses `ALTER TABLE t ALTER COLUMN c` with `RESTART` or `SET` and a sequence option.
  private @Nullable PostgresCommand alterIdentity() {
    int name = script.is(2, "ONLY") ? 3 : 2;
    int alter = name + (script.is(name + 1, ".") ? 3 : 1);
    int change = alter + (script.is(alter + 1, "COLUMN") ? 3 : 2);
    boolean changesSequence =
        script.is(change, "RESTART")
            || script.is(change, "SET") && OPTIONS.contains(script.word(change + 1));
    if (!script.is(alter, "ALTER") || !changesSequence) {
      return null;
    }
    script.skip(name);
    String table = script.qualifiedName();
    script.skip(change - alter - 1);
    String column = script.name();
    SequenceOptions options = SequenceOptions.read(script);
    return new Script("ALTER TABLE", _ -> alter(Sequence.ofColumn(table, column, schema), options));
  }

  private PostgresCommand drop() {
    boolean ifExists = script.accept("IF", "EXISTS");
    List<String> names = script.list(script::qualifiedName);
    boolean cascade = !script.accept("RESTRICT") && script.accept("CASCADE");
    return new Script(
        "DROP SEQUENCE", _ -> names.stream().map(name -> drop(name, ifExists, cascade)).toList());
  }

  private PostgresCommand drop(String name, boolean ifExists, boolean cascade) {
    Sequence sequence = Sequence.find(name, schema);
    if (sequence == null) {
      String reason = "sequence \"" + name + "\" does not exist";
      return ifExists ? new NoOp("", reason + ", skipping") : new Unsupported(reason, "42P01");
    }
    ColumnDefinition column = sequence.column();
    if (column == null) {
      return dropTable(sequence);
    }
    if (!sequence.isInUse()) {
      return new NoOp("");
    }
    if (!cascade || GeneratedDefault.kind(column) != GeneratedDefault.Kind.SERIAL) {
      return new Unsupported(
          "cannot drop sequence %s because column %s of table %s requires it; drop its default or identity first"
              .formatted(name, column.name().text(), sequence.table()),
          "2BP01");
    }
    return Run.of(
        "ALTER TABLE",
        "ALTER TABLE %s ALTER COLUMN %s DROP DEFAULT"
            .formatted(Name.inQuotes(sequence.table()).sql(), column.name().sql()));
  }

  private static PostgresCommand dropTable(Sequence sequence) {
    return Run.of("DROP TABLE", "DROP TABLE " + Name.inQuotes(sequence.table()).sql());
  }
}
