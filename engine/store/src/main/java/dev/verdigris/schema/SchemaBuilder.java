package dev.verdigris.schema;

import dev.verdigris.schema.SchemaRefused.Code;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.CreateTrigger;
import dev.verdigris.sql.MalformedSql;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Script;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.sqlite.UnicodeSpaceHint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// A schema on its way from text to a [ParsedSchema]: SQLite builds what the statements describe, in
/// an empty database that is thrown away.
final class SchemaBuilder implements AutoCloseable {
  private final Connection scratch = Connection.openMemory();
  private final Map<String, SourceLocation> tables = new TreeMap<>();
  private final List<IndexDrop> indexDrops = new ArrayList<>();

  private record IndexDrop(String index, SourceLocation place) {}

  /// @param places of the tables, by name
  record Drawn(ParsedSchema blueprint, Map<String, SourceLocation> places) {}

  private SchemaBuilder() {}

  /// @throws SchemaRefused if there is anything but replicable tables and their indexes
  static Drawn draw(List<SchemaText> texts) {
    try (var draft = new SchemaBuilder()) {
      texts.forEach(draft::read);
      draft.indexDrops.forEach(draft::requireNoSuchIndex);
      ParsedSchema drawn = ParsedSchema.of(draft.scratch);
      for (ParsedSchema.Table table : drawn.tables().values()) {
        SourceLocation place = draft.tables.get(table.name());
        try {
          TableRules.check(draft.scratch, table);
        } catch (SchemaRefused refused) {
          throw refused.at(place);
        }
      }
      return new Drawn(drawn, draft.tables);
    }
  }

  private void read(SchemaText text) {
    Script script;
    try {
      script = new Script(text.sql());
    } catch (MalformedSql e) {
      throw new SchemaRefused(Code.SYNTAX, e.message(), SourceLocation.of(text, 0, text.sql()));
    }
    while (script.hasNext()) {
      SourceLocation place = SourceLocation.of(text, script.offset(), script.statement());
      try {
        run(script.next(), place);
      } catch (MalformedSql e) {
        throw new SchemaRefused(Code.SYNTAX, e.message(), place);
      } catch (SchemaRefused refused) {
        throw refused.at(place);
      }
    }
  }

  private void run(Command command, SourceLocation place) {
    if (command instanceof Command.Drop drop && drop.what() == Command.Drop.What.INDEX) {
      dropIndex(drop, place);
    } else if (command instanceof CreateTable create && create.temporary()) {
      throw new SchemaRefused(
          Code.UNSUPPORTED_STATEMENT,
          "temporary tables are not " + "supported: " + place.statement());
    } else if (command instanceof CreateTable create && create.select() == null
        || command instanceof Command.CreateIndex) {
      create(command, place);
    } else {
      boolean isOfNode = command instanceof Command.CreateView || command instanceof CreateTrigger;
      throw new SchemaRefused(
          Code.UNSUPPORTED_STATEMENT,
          "unsupported command: "
              + place.statement()
              + "; a schema consists of CREATE TABLE and CREATE INDEX"
              + (isOfNode
                  ? ". Views and triggers are made by a transaction, on each node "
                      + "that shall have them"
                  : ""));
    }
  }

  /// Creates a table or an index. `IF NOT EXISTS` is not about the node's database, but about
  /// this schema: it may be said twice, in the same way.
  private void create(Command command, SourceLocation place) {
    String sql = command.span().text();
    long before = schemaVersion();
    try {
      if (command instanceof CreateTable create) {
        create.columns().forEach(SchemaBuilder::requireOrdinaryBlanks);
        TableRules.create(scratch, sql);
      } else {
        scratch.exec(sql);
      }
    } catch (SqliteException e) {
      throw explained(e, command);
    }
    if (command instanceof CreateTable) {
      if (schemaVersion() == before) {
        requireSame(sql, place);
      } else {
        tables.put(newestTable(), place);
      }
    } else if (command instanceof Command.CreateIndex create && create.unique()) {
      TableRules.checkUniqueKeys(scratch, create.table().text());
    }
  }

  /// Else the column would get a name that nobody can type, and the one that is meant would go.
  private static void requireOrdinaryBlanks(ColumnDefinition column) {
    boolean isQuoted = column.name().quotes() != Name.Quotes.NONE;
    String advice = UnicodeSpaceHint.advice((isQuoted ? "" : column.name().text()) + column.type());
    if (!advice.isEmpty()) {
      throw new SchemaRefused(
          Code.SYNTAX,
          "column '"
              + column.name().text().strip()
              + "': "
              + advice
              + ", or put the name in quotes if it is meant");
    }
  }

  private void requireSame(String sql, SourceLocation place) {
    try (Connection other = Connection.openMemory()) {
      TableRules.create(other, sql);
      ParsedSchema.of(other)
          .tables()
          .forEach(
              (name, table) -> {
                ParsedSchema.Table first =
                    ParsedSchema.of(scratch, name::equals).tables().get(name);
                if (first == null || !first.hasShapeOf(table)) {
                  throw new SchemaRefused(
                      Code.DEFINED_TWICE,
                      "table '"
                          + name
                          + "' is defined "
                          + "otherwise at "
                          + tables.get(name)
                          + "; remove one of the two",
                      place);
                }
              });
    }
  }

  /// Another one after each statement that has made something.
  private long schemaVersion() {
    try (Statement row = scratch.prepare("PRAGMA schema_version")) {
      row.step();
      return row.columnLong(0);
    }
  }

  private String newestTable() {
    try (Statement row =
        scratch.prepare(
            "SELECT name FROM sqlite_schema WHERE type = 'table' "
                + "AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\' ORDER BY rowid DESC LIMIT 1")) {
      row.step();
      return Objects.requireNonNull(row.columnText(0));
    }
  }

  private static SchemaRefused explained(SqliteException e, Command command) {
    if (command instanceof Command.CreateIndex && e.message().contains("no such table")) {
      return new SchemaRefused(
          Code.SYNTAX,
          "missing table for index: "
              + e.message()
              + "; define the table in the same schema, before the index");
    }
    if (e.message().contains("already exists")) {
      return new SchemaRefused(
          Code.DEFINED_TWICE, e.message() + " in this schema; remove one of the two definitions");
    }
    return new SchemaRefused(Code.SYNTAX, e.message());
  }

  /// That an index is not in the schema drops it; saying so does no harm.
  private void dropIndex(Command.Drop drop, SourceLocation place) {
    if (!drop.ifExists()) {
      throw new SchemaRefused(
          Code.UNSUPPORTED_STATEMENT,
          "DROP INDEX without IF EXISTS is "
              + "not supported; use 'DROP INDEX IF EXISTS', or only remove the index");
    }
    indexDrops.add(new IndexDrop(drop.name().text(), place));
  }

  private void requireNoSuchIndex(IndexDrop drop) {
    try (Statement row =
        scratch.prepare(
            "SELECT name FROM sqlite_schema "
                + "WHERE type = 'index' AND name = ? COLLATE NOCASE")) {
      if (row.bindText(1, drop.index()).step()) {
        throw new SchemaRefused(
            Code.INDEX_MADE_AND_DROPPED,
            "DROP INDEX conflicts with a "
                + "CREATE INDEX in the same schema for '"
                + row.columnText(0)
                + "' (would cause create/destroy loop); remove one of the two",
            drop.place());
      }
    }
  }

  @Override
  public void close() {
    scratch.close();
  }
}
