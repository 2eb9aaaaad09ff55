package dev.verdigris.cli.config;

import dev.verdigris.config.Config;
import dev.verdigris.discovery.ConfiguredQuery;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import dev.verdigris.node.storage.SchemaFiles;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.parser.Script;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Checks the queries of SQL services and zones without a node, against the tables that the schema
/// files and the database define.
final class QueryChecks {
  private static final Pattern DEFINITION =
      Pattern.compile("(?is)CREATE\\s+(TABLE|VIEW|VIRTUAL)\\b.*");

  /// The node creates these when it starts.
  private static final Pattern BUILT_IN_TABLE =
      Pattern.compile("no such table: (main\\.)?(verdigris|discovery)_");

  /// A node has more functions than plain SQLite, so only a reload can judge them.
  private static final String UNKNOWN_FUNCTION = "no such function";

  private QueryChecks() {}

  /// @param warn receives a message for each query that cannot run with these tables
  /// @return a message for each query that cannot be parsed
  static List<String> check(Config config, Consumer<String> warn) {
    List<ConfiguredQuery> queries = ConfiguredQuery.of(config.get(DiscoveryConfig.class));
    if (queries.isEmpty()) {
      return List.of();
    }
    try (Connection schema = Connection.openMemory()) {
      // The first definition of a table counts, and a file may have columns that are not applied
      // yet.
      SchemaFiles.read(config.db().schemaPaths()).texts().forEach(file -> define(schema, file));
      List<String> stored = storedDefinitions(config.db().path());
      stored.forEach(definition -> define(schema, definition));
      for (ConfiguredQuery query : queries) {
        query
            .compileError(schema::prepareFirst)
            .filter(message -> query.syntaxError().isEmpty() && !message.contains(UNKNOWN_FUNCTION))
            .filter(message -> !stored.isEmpty() || !BUILT_IN_TABLE.matcher(message).find())
            .ifPresent(warn);
      }
    }
    return queries.stream().flatMap(query -> query.syntaxError().stream()).toList();
  }

  private static void define(Connection schema, SchemaText file) {
    try {
      for (var script = new Script(file.sql()); script.hasNext(); script.next()) {
        define(schema, script.statement());
      }
    } catch (MalformedSqlException _) {
      // The node reports an invalid schema file when it applies it.
    }
  }

  private static void define(Connection schema, String statement) {
    try {
      if (DEFINITION.matcher(statement).matches()) {
        schema.exec(statement);
      }
    } catch (SqliteException _) {
      // The table is already defined, or a query that needs it gets a warning.
    }
  }

  /// Returns nothing if there is no database yet, or if this user cannot read it.
  private static List<String> storedDefinitions(Path database) {
    var definitions = new ArrayList<String>();
    // An ordinary connection would leave a write-ahead log beside the database of a stopped node.
    boolean hasLog = Files.exists(database.resolveSibling(database.getFileName() + "-wal"));
    try (Connection connection =
            hasLog
                ? Connection.open(database, OpenMode.READ_ONLY)
                : Connection.openImmutable(database);
        Statement objects =
            connection.prepare("SELECT sql FROM sqlite_schema WHERE type IN ('table', 'view')")) {
      while (objects.step()) {
        definitions.add(objects.requireText(0));
      }
      return definitions;
    } catch (SqliteException _) {
      return List.of();
    }
  }
}
