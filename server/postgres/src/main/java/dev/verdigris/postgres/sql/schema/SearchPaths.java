package dev.verdigris.postgres.sql.schema;

import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.parser.PostgresScript;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Unqualified names always refer to the schema `public`. This class rejects the statements for
/// which PostgreSQL would choose another schema, or none, because of the session's `search_path`.
public final class SearchPaths {
  private static final String DEFAULT = Schema.EMPTY.searchPath();
  private static final String PUBLIC = "public";

  private final Schema schema;
  private final List<String> entries;

  public SearchPaths(String searchPath, Schema schema) {
    this.schema = schema;
    this.entries = entries(searchPath);
  }

  private static List<String> entries(String searchPath) {
    return Stream.of(searchPath.split(",", -1))
        .map(entry -> entry.strip().replace("\"", ""))
        .filter(entry -> !entry.isEmpty())
        .toList();
  }

  /// Returns whether the path is empty, as at the start of every script of `pg_dump`.
  public static boolean isEmpty(String searchPath) {
    return entries(searchPath).isEmpty();
  }

  /// Rejects the path if it selects another schema than `public` for new tables.
  public void requirePublicFirst() {
    for (String entry : entries) {
      if (entry.equals(PUBLIC)) {
        return;
      }
      if (schema.hasObject(UserTypes.schemaTable(entry))) {
        throw unsupported(entry);
      }
    }
  }

  private static UnsupportedSqlException unsupported(String name) {
    return new UnsupportedSqlException(
        "search_path cannot select the schema \"%s\"; qualify its tables instead, as in %s.name"
            .formatted(name, name));
  }

  /// Checks the unqualified table names of a statement.
  public static void check(Command command, Schema schema) {
    if (!schema.searchPath().equals(DEFAULT)) {
      var path = new SearchPaths(schema.searchPath(), schema);
      if (command instanceof Command.DropTables all) {
        all.drops().forEach(path::check);
      }
      command.walk(path::check);
    }
  }

  /// Consumes the name of an existing table, checks it, and returns it as it is stored.
  public static String readTable(PostgresScript script, Schema schema) {
    boolean isQualified = script.is(1, ".");
    String name = script.qualifiedName();
    if (!isQualified && !schema.searchPath().equals(DEFAULT)) {
      new SearchPaths(schema.searchPath(), schema).checkExisting(null, Name.of(name));
    }
    return name;
  }

  private boolean check(Node node) {
    switch (node) {
      case CreateTable table -> checkNew(table.schema(), table.name());
      case Command.CreateView view -> checkNew(view.schema(), view.name());
      case Source.Table table -> checkExisting(table.schema(), table.name());
      case AlterTable alter -> checkExisting(alter.schema(), alter.table());
      case Command.Drop drop when drop.objectType() != Command.Drop.ObjectType.INDEX ->
          checkExisting(drop.schema(), drop.name());
      default -> {}
    }
    return true;
  }

  private void checkNew(@Nullable Name qualifier, Name name) {
    if (qualifier == null && !name.text().contains(".")) {
      requirePublicFirst();
      if (!entries.contains(PUBLIC)) {
        throw new UnsupportedSqlException("3F000", "no schema has been selected to create in");
      }
    }
  }

  private void checkExisting(@Nullable Name qualifier, Name name) {
    if (qualifier != null || name.text().contains(".")) {
      return;
    }
    boolean isInPublic = schema.hasObject(name.text());
    for (String entry : entries) {
      if (entry.equals(PUBLIC) && isInPublic) {
        return;
      }
      if (schema.hasObject(entry + '.' + name.text())) {
        throw unsupported(entry);
      }
    }
    if (isInPublic) {
      throw new UnsupportedSqlException(
          "42P01",
          "relation \"" + name.text() + "\" does not exist, because search_path omits public");
    }
  }
}
