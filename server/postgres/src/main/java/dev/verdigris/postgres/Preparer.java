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

/// Reads what a client sends, and finds out what it takes and gives. Remembers that, as programs
/// send the same texts again and again.
final class Preparer {
  /// Texts that are remembered, and the longest of them.
  private static final int TEXTS_MAX = 256;

  private static final int TEXT_CHARS_MAX = 8 * 1024;

  private final ClientReader reader;
  private final KnownTables tables;
  private final UncommittedTables uncommitted;
  private final SessionCatalogs catalogs;
  private final Map<String, List<PostgresCommand>> commands = lastUsed();
  private final Map<String, Prepared> shapes = lastUsed();
  private @Nullable Connection changed;

  Preparer(
      ClientReader reader,
      KnownTables tables,
      UncommittedTables uncommitted,
      SessionCatalogs catalogs) {
    this.reader = reader;
    this.tables = tables;
    this.uncommitted = uncommitted;
    this.catalogs = catalogs;
  }

  private static <T> Map<String, T> lastUsed() {
    return new LinkedHashMap<>(16, 0.75f, true) {
      private static final long serialVersionUID = 1;

      @Override
      protected boolean removeEldestEntry(Map.Entry<String, T> eldest) {
        return size() > TEXTS_MAX;
      }
    };
  }

  /// Forgets all that depends on the schema, if it has changed.
  void refresh() {
    Connection before = changed;
    changed = uncommitted.connection();
    if (reader.refresh() || changed != before) {
      tables.forget();
      commands.clear();
      shapes.clear();
    }
  }

  /// The statements of a text.
  List<PostgresCommand> read(String text) {
    List<PostgresCommand> known = commands.get(text);
    if (known == null) {
      known = PostgresSql.read(text, tables);
      if (text.length() <= TEXT_CHARS_MAX) {
        commands.put(text, known);
      }
    }
    return known;
  }

  /// What a statement takes and gives.
  ///
  /// @param given types that the client has named; null where it leaves that to us
  Prepared prepare(Run run, List<PgType> given) {
    Prepared shape = shapes.get(run.sql());
    if (shape == null) {
      shape = look(run);
      if (run.sql().length() <= TEXT_CHARS_MAX) {
        shapes.put(run.sql(), shape);
      }
    }
    if (given.isEmpty()) {
      return new Prepared(run, shape.parameters(), shape.columns());
    }
    var types = new ArrayList<>(shape.parameters());
    for (int i = 0; i < Math.min(given.size(), types.size()); i++) {
      if (given.get(i) != PgType.UNKNOWN) {
        types.set(i, given.get(i));
      }
    }
    return new Prepared(run, types, Columns.withParameters(shape.columns(), run.outputs(), types));
  }

  private Prepared look(Run run) {
    if (Executor.changesSchema(run)) {
      return new Prepared(run, List.of(), List.of()); // the node does more than SQLite can
    }
    Connection own = run.usesCatalogs() ? null : changed;
    try (Statement statement =
        own != null
            ? own.prepare(run.sql())
            : catalogs.compile(run.usesCatalogs(), () -> reader.describe(run.sql()))) {
      var types = new ArrayList<PgType>();
      for (int i = 0; i < statement.parameterCount(); i++) {
        TypeHint hint = i < run.parameters().size() ? run.parameters().get(i) : TypeHint.UNKNOWN;
        PgType type = tables.type(hint);
        types.add(type == null ? PgType.TEXT : type);
      }
      return new Prepared(run, types, Columns.of(statement, run.outputs(), tables, false));
    } catch (SqliteException failure) {
      throw SqlStates.of(failure, reader.refusal(), run);
    }
  }
}
