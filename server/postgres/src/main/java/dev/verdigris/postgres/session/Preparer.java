package dev.verdigris.postgres.session;

import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.postgres.functions.TypedFunctions;
import dev.verdigris.postgres.rows.Column;
import dev.verdigris.postgres.sql.PostgresSql;
import dev.verdigris.postgres.sql.command.Dialect;
import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.command.PostgresCommand.Output;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.sql.command.PostgresCommand.TypeHint;
import dev.verdigris.postgres.sql.translator.TranslationContext;
import dev.verdigris.postgres.transaction.Columns;
import dev.verdigris.postgres.transaction.SessionSchema;
import dev.verdigris.postgres.transaction.UncommittedTables;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ClientReader;
import java.util.ArrayList;
import java.util.Iterator;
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
  private final SessionSchema tables;
  private final UncommittedTables uncommitted;
  private final SessionCatalogs catalogs;
  private final Variables variables;
  private final Map<Text, List<PostgresCommand>> commands = newLruCache();
  private final Map<Description, Prepared> descriptions = newLruCache();
  private Dialect dialect;
  private String timeZone;
  private boolean hasIsoIntervals;

  /// Counts how often the caches were cleared.
  private long generation;

  private @Nullable Connection uncommittedSchema;

  private record Text(String sql, List<PgType> clientTypes) {}

  /// Different statements can have the same translation but other result names or types.
  private record Description(String sql, List<TypeHint> parameters, List<Output> outputs) {}

  Preparer(
      ClientReader reader,
      SessionSchema tables,
      UncommittedTables uncommitted,
      SessionCatalogs catalogs,
      Variables variables) {
    this.variables = variables;
    this.dialect = variables.dialect();
    this.timeZone = variables.timeZone();
    this.reader = reader;
    this.tables = tables;
    this.uncommitted = uncommitted;
    this.catalogs = catalogs;
  }

  private static <K, T> Map<K, T> newLruCache() {
    return new LinkedHashMap<>(16, 0.75f, true) {
      private static final long serialVersionUID = 1;

      @Override
      protected boolean removeEldestEntry(Map.Entry<K, T> eldest) {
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
      invalidate();
    }
  }

  private void invalidate() {
    commands.clear();
    descriptions.clear();
    generation++;
  }

  /// Clears the caches if a setting that affects the translation has changed.
  private void refreshSettings() {
    String searchPath = variables.searchPath();
    if (dialect != variables.dialect()
        || !timeZone.equals(variables.timeZone())
        || !searchPath.equals(tables.searchPath())
        || hasIsoIntervals != variables.hasIsoIntervals()) {
      tables.setSearchPath(searchPath);
      hasIsoIntervals = variables.hasIsoIntervals();
      dialect = variables.dialect();
      timeZone = variables.timeZone();
      invalidate();
    }
  }

  private TranslationContext context(List<PgType> clientTypes) {
    List<String> types =
        clientTypes.stream()
            .map(type ->
                type == PgType.UNKNOWN ? "" : type == PgType.BPCHAR ? type.name() : type.sqlName())
            .toList();
    return new TranslationContext(
        tables,
        variables.dialect(),
        variables.timeZone(),
        types,
        TypedFunctions.catalog(),
        variables.hasIsoIntervals());
  }

  /// Parses SQL text into its statements.
  ///
  /// @param clientTypes the parameter types that the client specified
  List<PostgresCommand> parse(String text, List<PgType> clientTypes) {
    refreshSettings();
    var key = new Text(text, clientTypes);
    List<PostgresCommand> cached = commands.get(key);
    if (cached == null) {
      cached = PostgresSql.translate(text, context(clientTypes));
      if (text.length() <= TEXT_CHARS_MAX) {
        commands.put(key, cached);
      }
    }
    return cached;
  }

  /// Returns the statements of a message in the order of their execution. If one of them can change
  /// the schema or a setting, each is translated only after the previous one has run.
  ///
  /// @param parsed the result of [#parse] for `text`
  /// @param refresh picks up schema changes
  Iterator<PostgresCommand> inOrder(String text, List<PostgresCommand> parsed, Runnable refresh) {
    if (parsed.size() < 2
        || parsed.stream().limit(parsed.size() - 1).allMatch(Preparer::isQueryOrDml)) {
      return parsed.iterator();
    }
    return PostgresSql.translateLazily(
        text,
        () -> {
          refresh.run();
          refreshSettings();
          return context(List.of());
        });
  }

  private static boolean isQueryOrDml(PostgresCommand command) {
    return command instanceof Run run && !run.changesSchema() && !run.usesCatalogs();
  }

  /// Adds to a statement what [#current] needs to translate it again.
  Prepared withSource(Prepared statement, String text) {
    return statement.command() instanceof Run run && dialect == Dialect.POSTGRES
        ? new Prepared(
            run,
            statement.parameters(),
            statement.columns(),
            new StatementSource(text, run, generation))
        : statement;
  }

  /// Returns a prepared statement's translation for the current schema and settings.
  ///
  /// @throws PgException if its result no longer matches the description that the client has
  PostgresCommand current(Prepared statement, StatementSource source) {
    refreshSettings();
    if (source.generation() != generation) {
      PostgresCommand command = parse(source.text(), statement.parameters()).getFirst();
      if (command instanceof Run run
          && !types(prepare(run, statement.parameters())).equals(types(statement))) {
        throw new PgException(SqlStates.NOT_SUPPORTED, "cached plan must not change result type");
      }
      source.update(command, generation);
    }
    return source.command();
  }

  private static List<PgType> types(Prepared statement) {
    return statement.columns().stream().map(Column::type).toList();
  }

  /// Determines a statement's parameter and result types.
  ///
  /// @param clientTypes the parameter types that the client specified; [PgType#UNKNOWN] where the
  ///     server must infer one
  Prepared prepare(Run run, List<PgType> clientTypes) {
    var key = new Description(run.sql(), run.parameters(), run.outputs());
    Prepared description = descriptions.get(key);
    if (description == null) {
      description = describe(run);
      if (run.sql().length() <= TEXT_CHARS_MAX) {
        descriptions.put(key, description);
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
    if (run.changesSchema()) {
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
