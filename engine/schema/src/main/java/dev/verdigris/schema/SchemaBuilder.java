package dev.verdigris.schema;

import dev.verdigris.schema.SchemaException.Code;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.CreateTrigger;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.parser.Script;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.UnicodeSpaceHint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Turns schema text into a [ParsedSchema] by running its statements in an empty scratch database.
final class SchemaBuilder implements AutoCloseable {
  private final Connection scratch = Connection.openMemory();
  private final Map<String, SourceLocation> tables = new TreeMap<>();
  private final List<IndexDrop> indexDrops = new ArrayList<>();

  private record IndexDrop(String index, SourceLocation location) {}

  /// A validated schema.
  ///
  /// @param locations where each table is defined, by name
  record Result(ParsedSchema schema, Map<String, SourceLocation> locations) {}

  private SchemaBuilder() {}

  /// Builds and validates a schema.
  ///
  /// @throws SchemaException if it contains anything other than replicable tables and their indexes
  static Result build(List<SchemaText> texts) {
    try (var builder = new SchemaBuilder()) {
      texts.forEach(builder::read);
      builder.indexDrops.forEach(builder::requireNoSuchIndex);
      ParsedSchema parsed = ParsedSchema.of(builder.scratch);
      for (ParsedSchema.Table table : parsed.tables().values()) {
        SourceLocation location = builder.tables.get(table.name());
        try {
          TableRules.check(builder.scratch, table);
        } catch (SchemaException failure) {
          throw failure.at(location);
        }
      }
      return new Result(parsed, builder.tables);
    }
  }

  private void read(SchemaText text) {
    Script script;
    try {
      script = new Script(text.sql());
    } catch (MalformedSqlException e) {
      throw new SchemaException(Code.SYNTAX, e.message(), SourceLocation.of(text, 0, text.sql()));
    }
    while (script.hasNext()) {
      SourceLocation location = SourceLocation.of(text, script.offset(), script.statement());
      try {
        run(script.next(), location);
      } catch (MalformedSqlException e) {
        throw new SchemaException(Code.SYNTAX, e.message(), location);
      } catch (SchemaException failure) {
        throw failure.at(location);
      }
    }
  }

  private void run(Command command, SourceLocation location) {
    if (command instanceof Command.Drop drop
        && drop.objectType() == Command.Drop.ObjectType.INDEX) {
      dropIndex(drop, location);
    } else if (command instanceof CreateTable create && create.temporary()) {
      throw new SchemaException(
          Code.UNSUPPORTED_STATEMENT,
          "temporary tables are not " + "supported: " + location.statement());
    } else if (command instanceof CreateTable create && create.select() == null
        || command instanceof Command.CreateIndex) {
      create(command, location);
    } else {
      boolean isViewOrTrigger =
          command instanceof Command.CreateView || command instanceof CreateTrigger;
      throw new SchemaException(
          Code.UNSUPPORTED_STATEMENT,
          "unsupported command: "
              + location.statement()
              + "; a schema consists of CREATE TABLE and CREATE INDEX"
              + (isViewOrTrigger
                  ? ". Create views and triggers in a transaction on each node that needs them"
                  : ""));
    }
  }

  /// Creates a table or index. `IF NOT EXISTS` refers to this schema, not to the node's database:
  /// it allows repeating an identical definition.
  private void create(Command command, SourceLocation location) {
    String sql = command.span().text();
    long before = schemaVersion();
    try {
      if (command instanceof CreateTable create) {
        create.columns().forEach(SchemaBuilder::rejectUnicodeSpaces);
        TableRules.create(scratch, sql);
      } else {
        scratch.exec(sql);
      }
    } catch (SqliteException e) {
      throw explain(e, command);
    }
    if (command instanceof CreateTable) {
      if (schemaVersion() == before) {
        requireSame(sql, location);
      } else {
        tables.put(newestTable(), location);
      }
    } else if (command instanceof Command.CreateIndex create && create.unique()) {
      TableRules.checkUniqueKeys(scratch, create.table().text());
    }
  }

  /// Rejects Unicode spaces, which would give the column a name that cannot be typed and remove the
  /// intended column.
  private static void rejectUnicodeSpaces(ColumnDefinition column) {
    boolean isQuoted = column.name().quotes() != Name.Quotes.NONE;
    String advice = UnicodeSpaceHint.advice((isQuoted ? "" : column.name().text()) + column.type());
    if (!advice.isEmpty()) {
      throw new SchemaException(
          Code.SYNTAX,
          "column '"
              + column.name().text().strip()
              + "': "
              + advice
              + ", or quote the name if this is intended");
    }
  }

  private void requireSame(String sql, SourceLocation location) {
    try (Connection other = Connection.openMemory()) {
      TableRules.create(other, sql);
      ParsedSchema.of(other)
          .tables()
          .forEach((name, table) -> {
            ParsedSchema.Table first = ParsedSchema.of(scratch, name::equals).tables().get(name);
            if (first == null || !first.hasSameDefinitionAs(table)) {
              throw new SchemaException(
                  Code.DEFINED_TWICE,
                  "table '"
                      + name
                      + "' is defined differently at "
                      + tables.get(name)
                      + "; remove one of the two",
                  location);
            }
          });
    }
  }

  /// Returns a number that changes whenever a statement creates something.
  private long schemaVersion() {
    return scratch.query("PRAGMA schema_version").number();
  }

  private String newestTable() {
    String query =
        "SELECT name FROM sqlite_schema WHERE type = 'table' "
            + "AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\' ORDER BY rowid DESC LIMIT 1";
    return scratch.query(query).one(row -> row.requireText(0));
  }

  private static SchemaException explain(SqliteException e, Command command) {
    if (command instanceof Command.CreateIndex && e.message().contains("no such table")) {
      return new SchemaException(
          Code.SYNTAX,
          "missing table for index: "
              + e.message()
              + "; define the table in the same schema, before the index");
    }
    if (e.message().contains("already exists")) {
      return new SchemaException(
          Code.DEFINED_TWICE, e.message() + " in this schema; remove one of the two definitions");
    }
    return new SchemaException(Code.SYNTAX, e.message());
  }

  /// Accepts `DROP INDEX IF EXISTS`, which is redundant but harmless: omitting an index already
  /// drops it.
  private void dropIndex(Command.Drop drop, SourceLocation location) {
    if (!drop.ifExists()) {
      throw new SchemaException(
          Code.UNSUPPORTED_STATEMENT,
          "DROP INDEX without IF EXISTS is not supported; use 'DROP INDEX IF EXISTS', or just"
              + " remove the index from the schema");
    }
    indexDrops.add(new IndexDrop(drop.name().text(), location));
  }

  private void requireNoSuchIndex(IndexDrop drop) {
    String query =
        "SELECT name FROM sqlite_schema WHERE type = 'index' AND name = ? COLLATE NOCASE";
    String index = scratch.query(query, drop.index()).text();
    if (index != null) {
      throw new SchemaException(
          Code.INDEX_MADE_AND_DROPPED,
          "DROP INDEX conflicts with a "
              + "CREATE INDEX in the same schema for '"
              + index
              + "' (would cause create/destroy loop); remove one of the two",
          drop.location());
    }
  }

  @Override
  public void close() {
    scratch.close();
  }
}
