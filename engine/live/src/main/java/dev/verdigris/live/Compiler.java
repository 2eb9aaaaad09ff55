package dev.verdigris.live;

import dev.verdigris.crr.tables.Names;
import dev.verdigris.live.LiveRefused.Reason;
import dev.verdigris.live.plan.Catalog;
import dev.verdigris.live.plan.Plan;
import dev.verdigris.live.plan.Planned;
import dev.verdigris.live.plan.Planner;
import dev.verdigris.live.plan.Probe;
import dev.verdigris.live.plan.QueryRefused;
import dev.verdigris.live.plan.ResultPartition;
import dev.verdigris.live.plan.Rows;
import dev.verdigris.live.plan.Scans;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sql.MalformedSql;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Sql;
import dev.verdigris.sqlite.Authorizer;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds out whether a query can be followed, and how. One thread's.
final class Compiler implements Authorizer {
  /// How tables begin that SQLite makes of itself.
  private static final Set<String> OTHERS = Set.of("sqlite_", "pragma_", "dbstat");

  /// Functions whose result is not a matter of their arguments. Looked for in views only: a
  /// query's own are the planner's to find, and SQLite also tells of those in the default of a
  /// column that is read.
  private static final Set<String> UNSTEADY =
      Set.of(
          "random",
          "randomblob",
          "changes",
          "total_changes",
          "last_insert_rowid",
          "current_time",
          "current_date",
          "current_timestamp",
          "sqlite_offset",
          "crsql_db_version");

  /// Sets of tables of which the definitions are remembered.
  private static final int CATALOGS_MAX = 256;

  private final Snapshot snapshot;
  private final Scans scans;
  private final Map<Set<String>, Catalog> catalogs = new HashMap<>();
  private long catalogVersion;
  private final Set<String> read = new LinkedHashSet<>();
  private boolean on;
  private @Nullable LiveRefused refusal;

  Compiler(Snapshot snapshot) {
    this.snapshot = snapshot;
    this.scans = new Scans(snapshot.connection());
    snapshot.connection().authorizer(this);
  }

  /// A query that can be followed.
  ///
  /// @param columns the first line of its stream
  /// @param schemaVersion see [Snapshot#schemaVersion]
  record Compiled(byte[] columns, Plan plan, List<SqlValue> routes, long schemaVersion) {}

  /// @throws LiveRefused if it cannot be followed
  /// @throws SqliteException if it does not compile
  Compiled compile(String sql) {
    snapshot.begin();
    try {
      return compileNow(sql);
    } finally {
      snapshot.end();
    }
  }

  private Compiled compileNow(String sql) {
    read.clear();
    refusal = null;
    byte[] columns;
    on = true;
    try (Statement statement = snapshot.connection().prepare(sql)) {
      if (statement.isExplain()) {
        throw refused("one statement is required for matching");
      }
      columns = Lines.columns(statement);
    } catch (SqliteException failure) {
      throw refusal != null ? refusal : failure;
    } finally {
      on = false;
    }
    addNamed(sql);
    Planned planned = plan(sql, tables());
    return new Compiled(columns, planned.plan(), planned.routes(), snapshot.schemaVersion());
  }

  /// SQLite does not tell of a table of which only columns in `USING` are read.
  private void addNamed(String sql) {
    try {
      Sql.parseSelect(sql)
          .walk(
              node -> {
                if (node instanceof Source.Table table) {
                  read.add(table.name().text());
                }
                return true;
              });
    } catch (MalformedSql _) {
      // What SQLite told has to do.
    }
  }

  private Planned plan(String sql, SortedSet<String> tables) {
    try {
      return Planner.plan(sql, catalog(tables), scans);
    } catch (QueryRefused refused) {
      throw new LiveRefused(Reason.NOT_DETERMINISTIC, String.valueOf(refused.getMessage()));
    } catch (MalformedSql unreadable) {
      // SQLite has read it: whatever it is, its result can be compared.
      var all = new Rows(sql, 0);
      var touched = new TreeMap<String, List<Probe>>();
      tables.forEach(table -> touched.put(table, List.of(new Probe.Always(0))));
      return new Planned(
          new Plan.Whole(
              touched,
              List.of(new ResultPartition(0, List.of(), all)),
              all,
              0,
              "it cannot be read: " + unreadable.getMessage()),
          List.of());
    }
  }

  private Catalog catalog(Set<String> tables) {
    if (snapshot.schemaVersion() != catalogVersion || catalogs.size() >= CATALOGS_MAX) {
      catalogs.clear();
      scans.forget();
      catalogVersion = snapshot.schemaVersion();
    }
    return catalogs.computeIfAbsent(tables, names -> Catalog.read(snapshot.connection(), names));
  }

  private SortedSet<String> tables() {
    var tables = new TreeSet<String>();
    for (String name : read) {
      // The name may be as it is written in the query, in other letters than in the schema.
      String table =
          name.equalsIgnoreCase(Names.CONFLICTS)
              ? Names.CONFLICTS
              : snapshot.text(
                  "SELECT name FROM __vg_table WHERE present " + "AND name = ?1 COLLATE NOCASE",
                  name);
      if (table != null) {
        tables.add(table);
      } else if (isForeign(name)) {
        throw new LiveRefused(Reason.NOT_REPLICATED, "table not found in schema: " + shown(name));
      }
    }
    if (tables.isEmpty()) {
      throw refused("at least 1 table is required in FROM / JOIN clause");
    }
    return tables;
  }

  /// Whether rows come from there that are not replicated. As SQLite has compiled the query, what
  /// the schema does not have is a name given by `WITH`, or a function.
  private boolean isForeign(String name) {
    if (Names.isInternal(name) || OTHERS.stream().anyMatch(name::startsWith)) {
      return true;
    }
    return "table"
        .equals(
            snapshot.text(
                "SELECT type FROM sqlite_schema "
                    + "WHERE type IN ('table', 'view') AND name = ?1 COLLATE NOCASE",
                name));
  }

  /// SQLite knows its own table by an older name.
  private static String shown(String table) {
    return table.equals("sqlite_master") ? "sqlite_schema" : table;
  }

  private static LiveRefused refused(String message) {
    return new LiveRefused(Reason.NOT_A_QUERY, message);
  }

  @Override
  public Verdict judge(
      Action action,
      @Nullable String first,
      @Nullable String second,
      @Nullable String database,
      @Nullable String within) {
    if (!on) {
      return Verdict.ALLOW;
    }
    switch (action) {
      case SELECT, RECURSIVE -> {}
      case READ -> read.add(String.valueOf(first));
      case FUNCTION -> {
        String name = String.valueOf(second).toLowerCase(Locale.ROOT);
        if (Names.isInternalFunction(name)) {
          refusal = refused("function " + name + " is internal");
        } else if (within != null && UNSTEADY.contains(name)) {
          refusal =
              new LiveRefused(
                  Reason.NOT_DETERMINISTIC,
                  name
                      + "() gives another"
                      + " result each time, so that no result stays what it is: leave it"
                      + " out, or send its value as a parameter");
        }
      }
      default -> refusal = refused("unsupported statement");
    }
    return refusal == null ? Verdict.ALLOW : Verdict.DENY;
  }
}
