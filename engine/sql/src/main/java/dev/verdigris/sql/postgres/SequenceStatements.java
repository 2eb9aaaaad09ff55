package dev.verdigris.sql.postgres;

import dev.verdigris.sql.Name;
import dev.verdigris.sql.parser.PostgresScript;
import dev.verdigris.sql.postgres.PostgresCommand.NoOp;
import dev.verdigris.sql.postgres.PostgresCommand.Run;
import dev.verdigris.sql.postgres.PostgresCommand.Script;
import dev.verdigris.sql.postgres.PostgresCommand.Unsupported;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses `CREATE`, `ALTER` and `DROP SEQUENCE` in the `postgres` dialect.
///
/// Only a free-standing sequence is [stored][Sequences]. A column generates its own values, so
/// statements for the sequence that it owns have no effect, as dumps and migrations require.
final class SequenceStatements {
  /// The largest increment whose product with a 53-bit generated key fits in `bigint`.
  private static final int INCREMENT_MAX = 1024;

  private static final String NOT_STORED =
      "the sequence is not stored, because it is owned by a column, limits its range, or has an"
          + " increment outside 1 to "
          + INCREMENT_MAX
          + "; nodes still generate the values of columns whose DEFAULT is nextval()";

  private final PostgresScript script;
  private final Schema schema;

  private SequenceStatements(PostgresScript script, Schema schema) {
    this.script = script;
    this.schema = schema;
  }

  /// @return null, without consuming any token, if the next statement is of another kind
  static @Nullable PostgresCommand command(PostgresScript script, TranslationContext context) {
    if (context.dialect() != Dialect.POSTGRES || context.schema() == null) {
      return null;
    }
    var statements = new SequenceStatements(script, context.schema());
    if (script.accept("CREATE", "SEQUENCE")) {
      return statements.create();
    }
    if (script.accept("ALTER", "SEQUENCE")) {
      return statements.alter();
    }
    return script.accept("DROP", "SEQUENCE") ? statements.drop() : null;
  }

  /// @param increment null if it is unspecified
  /// @param isStorable whether generated keys can satisfy the options
  private record Options(@Nullable Integer increment, boolean isStorable, boolean isOwned) {}

  private Options options() {
    Integer increment = null;
    boolean isStorable = true;
    boolean isOwned = false;
    while (!script.atEnd()) {
      if (script.accept("INCREMENT")) {
        script.accept("BY");
        String value = script.value();
        increment = value.matches("\\d{1,4}") ? Integer.parseInt(value) : 0;
        isStorable &= increment > 0 && increment <= INCREMENT_MAX;
      } else if (script.accept("MAXVALUE")) {
        isStorable &= script.value().equals(Long.toString(Long.MAX_VALUE));
      } else if (script.accept("AS")) {
        isStorable &= Set.of("bigint", "int8").contains(script.name());
      } else if (script.accept("OWNED", "BY")) {
        isOwned = !script.accept("NONE");
      } else {
        script.skip(script.is("NO") ? 2 : 1);
      }
    }
    return new Options(increment, isStorable && !isOwned, isOwned);
  }

  private PostgresCommand create() {
    boolean ifNotExists = script.accept("IF", "NOT", "EXISTS");
    String name = script.qualifiedName();
    Options options = options();
    if (!options.isStorable) {
      return new NoOp("CREATE SEQUENCE", NOT_STORED);
    }
    int increment = options.increment == null ? 1 : options.increment;
    return new Script(
        "CREATE SEQUENCE",
        _ -> {
          ObjectStatements.requireSchemaOf(name, schema);
          if (!isStored(name)) {
            return List.of(Run.of("CREATE TABLE", Sequences.definition(name, increment)));
          }
          String reason = "relation \"" + name + "\" already exists";
          return List.of(
              ifNotExists ? new NoOp("", reason + ", skipping") : new Unsupported(reason, "42P07"));
        });
  }

  private PostgresCommand alter() {
    script.accept("IF", "EXISTS");
    String name = script.qualifiedName();
    boolean renames = script.is("RENAME") || script.is("SET", "SCHEMA");
    Options options = options();
    return new Script(
        "ALTER SEQUENCE",
        _ -> {
          if (!isStored(name)) {
            return List.of();
          }
          if (options.isOwned) {
            return List.of(dropTable(name));
          }
          if (renames || options.increment != null || !options.isStorable) {
            throw new UnsupportedSqlException(
                "ALTER SEQUENCE cannot change the name, increment or range; create a new sequence");
          }
          return List.of(new NoOp("", "generated values are never reused, so they do not restart"));
        });
  }

  private PostgresCommand drop() {
    script.accept("IF", "EXISTS");
    var names = new ArrayList<String>();
    do {
      names.add(script.qualifiedName());
    } while (script.accept(","));
    boolean _ = script.accept("CASCADE") || script.accept("RESTRICT");
    return new Script(
        "DROP SEQUENCE",
        _ -> names.stream().filter(this::isStored).map(SequenceStatements::dropTable).toList());
  }

  private boolean isStored(String name) {
    return schema.hasObject(Sequences.table(name));
  }

  private static PostgresCommand dropTable(String name) {
    return Run.of("DROP TABLE", "DROP TABLE " + Name.inQuotes(Sequences.table(name)).sql());
  }
}
