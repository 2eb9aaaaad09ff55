package dev.verdigris.postgres;

import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sql.postgres.PostgresCommand;
import dev.verdigris.sql.postgres.PostgresCommand.Run;
import dev.verdigris.sql.postgres.PostgresCommand.TypeHint;
import dev.verdigris.sql.postgres.PostgresSql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ClientReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Parses a client's SQL and determines its parameter and result types. Both are cached, because
/// applications send the same SQL repeatedly.
final class Preparer {
  /// The maximum number of cached SQL texts. The next constant limits the length of each.
  private static final int TEXTS_MAX = 256;

  private static final int TEXT_CHARS_MAX = 8 * 1024;

  private final ClientReader reader;
  private final TableColumnCache tables;
  private final UncommittedTables uncommitted;
  private final SessionCatalogs catalogs;
  private final Map<String, List<PostgresCommand>> commands = newLruCache();
  private final Map<String, Prepared> descriptions = newLruCache();
  private @Nullable Connection uncommittedSchema;

  Preparer(
      ClientReader reader,
      TableColumnCache tables,
      UncommittedTables uncommitted,
      SessionCatalogs catalogs) {
    this.reader = reader;
    this.tables = tables;
    this.uncommitted = uncommitted;
    this.catalogs = catalogs;
  }

  private static <T> Map<String, T> newLruCache() {
    return new LinkedHashMap<>(16, 0.75f, true) {
      private static final long serialVersionUID = 1;

      @Override
      protected boolean removeEldestEntry(Map.Entry<String, T> eldest) {
        return size() > TEXTS_MAX;
      }
    };
  }

  /// Clears the caches if the schema has changed.
  void refresh() {
    Connection before = uncommittedSchema;
    uncommittedSchema = uncommitted.connection();
    if (reader.refresh() || uncommittedSchema != before) {
      tables.clear();
      commands.clear();
      descriptions.clear();
    }
  }

  /// Parses SQL text into its statements.
  List<PostgresCommand> parse(String text) {
    List<PostgresCommand> cached = commands.get(text);
    if (cached == null) {
      cached = PostgresSql.read(text, tables);
      if (text.length() <= TEXT_CHARS_MAX) {
        commands.put(text, cached);
      }
    }
    return cached;
  }

  /// Determines a statement's parameter and result types.
  ///
  /// @param clientTypes the parameter types that the client specified; [PgType#UNKNOWN] where the
  ///     server must infer one
  Prepared prepare(Run run, List<PgType> clientTypes) {
    Prepared description = descriptions.get(run.sql());
    if (description == null) {
      description = describe(run);
      if (run.sql().length() <= TEXT_CHARS_MAX) {
        descriptions.put(run.sql(), description);
      }
    }
    if (clientTypes.isEmpty()) {
      return new Prepared(run, description.parameters(), description.columns());
    }
    var types = new ArrayList<>(description.parameters());
    for (int i = 0; i < Math.min(clientTypes.size(), types.size()); i++) {
      if (clientTypes.get(i) != PgType.UNKNOWN) {
        types.set(i, clientTypes.get(i));
      }
    }
    return new Prepared(
        run, types, Columns.withParameters(description.columns(), run.outputs(), types));
  }

  private Prepared describe(Run run) {
    if (Executor.changesSchema(run)) {
      // the node supports DDL that SQLite cannot compile
      return new Prepared(run, List.of(), List.of());
    }
    Connection schemaConnection = run.usesCatalogs() ? null : uncommittedSchema;
    try (Statement statement =
        schemaConnection != null
            ? schemaConnection.prepare(run.sql())
            : catalogs.compile(run.usesCatalogs(), () -> reader.describe(run.sql()))) {
      var types = new ArrayList<PgType>();
      for (int i = 0; i < statement.parameterCount(); i++) {
        TypeHint hint = i < run.parameters().size() ? run.parameters().get(i) : TypeHint.UNKNOWN;
        PgType type = tables.type(hint);
        types.add(type == null ? PgType.TEXT : type);
      }
      return new Prepared(run, types, Columns.of(statement, run.outputs(), tables, false));
    } catch (SqliteException failure) {
      throw SqlStates.of(failure, reader.denialReason(), run);
    }
  }
}
