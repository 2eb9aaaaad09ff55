package dev.verdigris.postgres.sql.ddl;

import dev.verdigris.postgres.sql.command.Locking;
import dev.verdigris.postgres.sql.command.Locking.Policy;
import dev.verdigris.postgres.sql.command.Locking.Strength;
import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.command.PostgresCommand.NoOp;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.sql.command.PostgresCommand.Script;
import dev.verdigris.postgres.sql.command.PostgresCommand.Unsupported;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.pipeline.LockingClauses;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.schema.SearchPaths;
import dev.verdigris.postgres.sql.schema.Sequences;
import dev.verdigris.postgres.sql.schema.TableConstraints;
import dev.verdigris.postgres.sql.schema.UserTypes;
import dev.verdigris.postgres.sql.schema.UserTypes.Label;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.parser.PostgresScript;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses the statements for enums and schemas, and `TRUNCATE` and `LOCK`. Each becomes a
/// [Script], because what it does depends on the schema at the time of its execution.
public final class ObjectStatements {
  private static final int LABEL_BYTES_MAX = 63;
  private static final BigDecimal HALF = new BigDecimal("0.5");

  /// The block with which Sequelize and Drizzle create an enum unless it exists.
  private static final Pattern CREATE_TYPE_BLOCK =
      Pattern.compile(
          "(?is)\\s*+BEGIN\\s++(CREATE\\s++TYPE\\b.*);\\s*+EXCEPTION\\s++WHEN\\s++duplicate_object\\s++THEN\\s++NULL\\s*+;\\s*+END\\s*+;?\\s*+");

  /// The table lock modes that do not conflict with writes.
  private static final Set<String> WEAK_MODES =
      Set.of("ACCESS SHARE", "ROW SHARE", "ROW EXCLUSIVE", "SHARE UPDATE EXCLUSIVE");

  private final PostgresScript script;
  private final Schema schema;

  public ObjectStatements(PostgresScript script, Schema schema) {
    this.script = script;
    this.schema = schema;
  }

  /// @return null, without consuming any token, if the next statement is of another kind
  public @Nullable PostgresCommand command() {
    return switch (script.word(0)) {
      case "TRUNCATE" -> truncate();
      case "LOCK" -> lock();
      case "DO" -> block();
      case "CREATE" ->
          script.accept("CREATE", "TYPE")
              ? createType(false)
              : script.accept("CREATE", "SCHEMA") ? createSchema() : null;
      case "ALTER" -> script.accept("ALTER", "TYPE") ? alterType() : null;
      case "DROP" ->
          script.accept("DROP", "TYPE")
              ? dropType()
              : script.accept("DROP", "SCHEMA") ? dropSchema() : null;
      default -> null;
    };
  }

  private List<String> names() {
    return names(script::qualifiedName);
  }

  private List<String> tableNames() {
    return names(() -> SearchPaths.readTable(script, schema));
  }

  private List<String> names(Supplier<String> reader) {
    var names = new ArrayList<String>();
    do {
      script.accept("ONLY");
      names.add(reader.get());
      script.accept("*");
    } while (script.accept(","));
    return names;
  }

  private boolean cascade() {
    return !script.accept("RESTRICT") && script.accept("CASCADE");
  }

  private static String quoted(String name) {
    return Name.inQuotes(name).sql();
  }

  private static Run createTable(String name, List<Label> labels) {
    var columns = new StringJoiner(", ", " (", ")").add("id INTEGER PRIMARY KEY");
    labels.forEach(label -> columns.add(UserTypes.column(label)));
    return Run.of("CREATE TABLE", "CREATE TABLE " + quoted(name) + columns);
  }

  private static Run dropTable(String name) {
    return Run.of("DROP TABLE", "DROP TABLE " + quoted(name));
  }

  private static List<PostgresCommand> skipped(String reason) {
    return List.of(new NoOp("", reason + ", skipping"));
  }

  // TRUNCATE and LOCK.

  private PostgresCommand truncate() {
    script.skip(1);
    script.accept("TABLE");
    List<String> names = tableNames();
    boolean restarts = script.accept("RESTART", "IDENTITY");
    script.accept("CONTINUE", "IDENTITY");
    boolean cascade = cascade();
    return new Script(
        "TRUNCATE TABLE",
        _ -> {
          var steps = new ArrayList<PostgresCommand>();
          steps.add(new PostgresCommand.Truncate(withChildren(names, cascade, steps)));
          if (restarts) {
            steps.add(
                new NoOp("", "generated keys are never reused, so RESTART IDENTITY has no effect"));
          }
          return steps;
        });
  }

  /// Returns the tables and those that reference them.
  ///
  /// @param notices receives a notice for each added table
  private List<String> withChildren(
      List<String> names, boolean cascade, List<PostgresCommand> notices) {
    var tables =
        new ArrayList<>(names.stream().map(name -> table(name).name().text()).distinct().toList());
    for (int i = 0; i < tables.size(); i++) {
      String parent = tables.get(i);
      for (String child : schema.tables()) {
        if (!tables.contains(child) && references(child, parent)) {
          if (!cascade) {
            throw new UnsupportedSqlException(
                "cannot truncate a table referenced in a foreign key constraint: table \"%s\" references \"%s\"; truncate it at the same time, or use TRUNCATE ... CASCADE"
                    .formatted(child, parent));
          }
          notices.add(new NoOp("", "truncate cascades to table \"" + child + '"'));
          tables.add(child);
        }
      }
    }
    return tables;
  }

  private boolean references(String child, String parent) {
    CreateTable table = schema.definition(child);
    return table != null
        && TableConstraints.of(table).stream()
            .anyMatch(entry ->
                entry.constraint() instanceof Constraint.ForeignKey key && key.table().is(parent));
  }

  private CreateTable table(String name) {
    CreateTable table = schema.definition(name);
    if (table == null) {
      throw schema.hasObject(name)
          ? new UnsupportedSqlException("42809", '"' + name + "\" is not a table")
          : UnsupportedSqlException.noRelation(name);
    }
    return table;
  }

  private PostgresCommand lock() {
    script.skip(1);
    script.accept("TABLE");
    List<String> names = tableNames();
    var mode = new StringJoiner(" ");
    if (script.accept("IN")) {
      while (!script.accept("MODE")) {
        mode.add(script.name().toUpperCase(Locale.ROOT));
      }
    }
    Policy policy = script.accept("NOWAIT") ? Policy.NOWAIT : Policy.WAIT;
    if (WEAK_MODES.contains(mode.toString())) {
      return new NoOp("LOCK TABLE");
    }
    Strength strength = mode.toString().equals("SHARE") ? Strength.SHARE : Strength.UPDATE;
    return new Script(
        "LOCK TABLE",
        _ ->
            names.stream()
                .map(name -> LockingClauses.wholeTable(table(name).name().text(), strength, policy))
                .<PostgresCommand>map(query ->
                    Run.of("SELECT", "SELECT 1").with(new Locking.Acquires(List.of(query))))
                .toList());
  }

  // Enums.

  private PostgresCommand block() {
    script.skip(1);
    Matcher body = CREATE_TYPE_BLOCK.matcher(script.word(0).isEmpty() ? script.value() : "");
    if (body.matches()) {
      var inner = new PostgresScript(body.group(1));
      inner.skip(2);
      PostgresCommand command = new ObjectStatements(inner, schema).createType(true);
      inner.end();
      if (!inner.hasNext()) {
        return command;
      }
    }
    throw new UnsupportedSqlException(
        "procedural languages are not supported; send the statements directly");
  }

  /// @param isBlock whether the statement is in a `DO` block that ignores an existing type
  private PostgresCommand createType(boolean isBlock) {
    String name = script.qualifiedName();
    if (!script.accept("AS", "ENUM")) {
      throw new UnsupportedSqlException(
          "CREATE TYPE supports only enums; use separate columns or jsonb instead of a composite or"
              + " range type");
    }
    var labels = new ArrayList<Label>();
    script.expect("(");
    while (!script.accept(")")) {
      if (!labels.isEmpty()) {
        script.expect(",");
      }
      String text = label();
      if (position(labels, text) >= 0) {
        throw new UnsupportedSqlException(
            "23505", "enum label \"" + text + "\" is listed more than once");
      }
      labels.add(new Label(text, BigDecimal.valueOf(labels.size() + 1L)));
    }
    return new Script(
        isBlock ? "DO" : "CREATE TYPE",
        _ ->
            isBlock && schema.hasObject(UserTypes.enumTable(name))
                ? List.of()
                : List.of(createEnum(name, labels)));
  }

  private Run createEnum(String name, List<Label> labels) {
    requireSchemaOf(name, schema);
    if (schema.hasObject(UserTypes.enumTable(name))) {
      throw new UnsupportedSqlException("42710", "type \"" + name + "\" already exists");
    }
    return createTable(UserTypes.enumTable(name), labels);
  }

  private String label() {
    String text = script.value();
    if (text.getBytes(StandardCharsets.UTF_8).length > LABEL_BYTES_MAX) {
      throw new UnsupportedSqlException(
          "42602",
          "invalid enum label \""
              + text
              + "\": labels must be "
              + LABEL_BYTES_MAX
              + " bytes or less");
    }
    return text;
  }

  private static int position(List<Label> labels, String text) {
    return labels.stream().map(Label::text).toList().indexOf(text);
  }

  private List<Label> labels(String type) {
    CreateTable table = schema.definition(UserTypes.enumTable(type));
    if (table == null) {
      throw new UnsupportedSqlException("42704", "type \"" + type + "\" does not exist");
    }
    return UserTypes.labels(table);
  }

  private PostgresCommand alterType() {
    String type = script.qualifiedName();
    if (script.accept("OWNER", "TO")) {
      script.rest();
      return new NoOp("ALTER TYPE", "permissions are defined in the node configuration");
    }
    if (script.accept("RENAME", "TO")) {
      String name = type.substring(0, type.indexOf('.') + 1) + script.name();
      return new Script("ALTER TYPE", _ -> renameType(type, name));
    }
    if (!script.accept("ADD", "VALUE")) {
      throw new UnsupportedSqlException(
          "ALTER TYPE supports only ADD VALUE and RENAME TO; to rename a value, add the new one and"
              + " update the rows");
    }
    boolean ifNotExists = script.accept("IF", "NOT", "EXISTS");
    String text = label();
    boolean isBefore = script.accept("BEFORE");
    String neighbor = isBefore || script.accept("AFTER") ? script.value() : null;
    return new Script(
        "ALTER TYPE",
        _ -> {
          List<Label> labels = labels(type);
          if (position(labels, text) >= 0) {
            String reason = "enum label \"" + text + "\" already exists";
            return ifNotExists ? skipped(reason) : List.of(new Unsupported(reason, "42710"));
          }
          int index = neighbor == null ? labels.size() - 1 : position(labels, neighbor);
          if (neighbor != null && index < 0) {
            throw new UnsupportedSqlException(
                "22023", '"' + neighbor + "\" is not an existing enum label");
          }
          var label = new Label(text, positionAt(labels, isBefore ? index : index + 1));
          return List.of(
              Run.of(
                  "ALTER TABLE",
                  "ALTER TABLE "
                      + quoted(UserTypes.enumTable(type))
                      + " ADD COLUMN "
                      + UserTypes.column(label)));
        });
  }

  /// Returns the sort position for a label that is inserted at an index.
  private static BigDecimal positionAt(List<Label> labels, int index) {
    BigDecimal low = index == 0 ? BigDecimal.ZERO : labels.get(index - 1).position();
    if (index == labels.size()) {
      return low.add(BigDecimal.ONE);
    }
    BigDecimal high = labels.get(index).position();
    if (low.compareTo(high) == 0) {
      throw new UnsupportedSqlException(
          "cannot add a value between \"%s\" and \"%s\", which different nodes added at the same position; add it before or after both"
              .formatted(labels.get(index - 1).text(), labels.get(index).text()));
    }
    return low.add(high).multiply(HALF);
  }

  private List<PostgresCommand> renameType(String type, String name) {
    var steps = new ArrayList<PostgresCommand>(List.of(createEnum(name, labels(type))));
    for (Use use : uses(type)) {
      steps.add(
          Run.of(
              "ALTER TABLE",
              "ALTER TABLE %s ALTER COLUMN %s TYPE %s%s"
                  .formatted(
                      quoted(use.table()),
                      use.column().name().sql(),
                      UserTypes.declaration(name),
                      use.column().type().endsWith("]") ? "[]" : "")));
    }
    steps.add(dropTable(UserTypes.enumTable(type)));
    return steps;
  }

  /// A column of an enum type.
  private record Use(String table, ColumnDefinition column) {}

  private List<Use> uses(String type) {
    var uses = new ArrayList<Use>();
    for (String name : schema.tables()) {
      CreateTable table = schema.definition(name);
      if (table != null) {
        table.columns().stream()
            .filter(column -> type.equalsIgnoreCase(UserTypes.ofDeclaration(column.type())))
            .forEach(column -> uses.add(new Use(name, column)));
      }
    }
    return uses;
  }

  private PostgresCommand dropType() {
    boolean ifExists = script.accept("IF", "EXISTS");
    List<String> types = names();
    boolean cascade = cascade();
    return new Script(
        "DROP TYPE",
        _ -> types.stream().flatMap(type -> dropType(type, ifExists, cascade).stream()).toList());
  }

  private List<PostgresCommand> dropType(String type, boolean ifExists, boolean cascade) {
    if (!schema.hasObject(UserTypes.enumTable(type))) {
      String reason = "type \"" + type + "\" does not exist";
      return ifExists ? skipped(reason) : List.of(new Unsupported(reason, "42704"));
    }
    var steps = new ArrayList<PostgresCommand>();
    for (Use use : uses(type)) {
      String column = use.column().name().sql();
      if (!cascade) {
        throw new UnsupportedSqlException(
            "2BP01",
            "cannot drop type %s because column %s of table %s depends on it; use DROP TYPE ... CASCADE to drop the column too"
                .formatted(type, column, use.table()));
      }
      steps.add(
          Run.of("ALTER TABLE", "ALTER TABLE " + quoted(use.table()) + " DROP COLUMN " + column));
    }
    steps.add(dropTable(UserTypes.enumTable(type)));
    return steps;
  }

  // Schemas.

  /// Rejects the name of a new table or type if it is in a schema that does not exist.
  static void requireSchemaOf(String name, Schema schema) {
    int dot = name.indexOf('.');
    if (dot > 0 && !schema.hasObject(UserTypes.schemaTable(name.substring(0, dot)))) {
      throw new UnsupportedSqlException(
          "3F000", "schema \"" + name.substring(0, dot) + "\" does not exist");
    }
  }

  private PostgresCommand createSchema() {
    boolean ifNotExists = script.accept("IF", "NOT", "EXISTS");
    script.accept("AUTHORIZATION");
    String name = script.name();
    if (script.accept("AUTHORIZATION")) {
      script.name();
    }
    if (!script.atEnd() || name.contains(".")) {
      throw new UnsupportedSqlException(
          "CREATE SCHEMA supports only a name without dots; create its tables with separate"
              + " statements");
    }
    if (name.equals("public")) {
      return new NoOp("CREATE SCHEMA"); // dumps create it
    }
    return new Script(
        "CREATE SCHEMA",
        _ -> {
          if (!schema.hasObject(UserTypes.schemaTable(name))) {
            return List.of(createTable(UserTypes.schemaTable(name), List.of()));
          }
          String reason = "schema \"" + name + "\" already exists";
          return ifNotExists ? skipped(reason) : List.of(new Unsupported(reason, "42P06"));
        });
  }

  private PostgresCommand dropSchema() {
    boolean ifExists = script.accept("IF", "EXISTS");
    List<String> names = names();
    boolean cascade = cascade();
    if (names.contains("public")) {
      throw new UnsupportedSqlException(
          "the schema public cannot be dropped; drop its tables instead");
    }
    return new Script(
        "DROP SCHEMA",
        _ -> names.stream().flatMap(name -> dropSchema(name, ifExists, cascade).stream()).toList());
  }

  private List<PostgresCommand> dropSchema(String name, boolean ifExists, boolean cascade) {
    if (!schema.hasObject(UserTypes.schemaTable(name))) {
      String reason = "schema \"" + name + "\" does not exist";
      return ifExists ? skipped(reason) : List.of(new Unsupported(reason, "3F000"));
    }
    var tables = new StringJoiner(", ").add(quoted(UserTypes.schemaTable(name)));
    for (String table : schema.tables()) {
      boolean isEnum = UserTypes.isEnumTable(table);
      String member =
          isEnum
              ? UserTypes.enumName(table)
              : Sequences.isSequenceTable(table) ? Sequences.name(table) : table;
      if (!member.startsWith(name + '.')) {
        continue;
      }
      if (!cascade
          || isEnum && !uses(member).stream().allMatch(use -> use.table().startsWith(name + '.'))) {
        throw new UnsupportedSqlException(
            "2BP01",
            "cannot drop schema %s because %s depends on it; drop that first, with CASCADE if necessary"
                .formatted(name, member));
      }
      tables.add(quoted(table));
    }
    return List.of(Run.of("DROP TABLE", "DROP TABLE " + tables + " CASCADE"));
  }
}
