package dev.verdigris.live;

import dev.verdigris.live.SubscriptionRejectedException.Reason;
import dev.verdigris.live.plan.BoundPlan;
import dev.verdigris.live.plan.Catalog;
import dev.verdigris.live.plan.FullScanDetector;
import dev.verdigris.live.plan.NonDeterministicQueryException;
import dev.verdigris.live.plan.Plan;
import dev.verdigris.live.plan.Planner;
import dev.verdigris.live.plan.Probe;
import dev.verdigris.live.plan.ResultPartition;
import dev.verdigris.live.plan.RowQuery;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Authorizer;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ProtectedNames;
import dev.verdigris.store.SqlNames;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks whether a query can be a live query, and plans it. Confined to one thread.
final class QueryCompiler implements Authorizer {
  /// The name prefixes of SQLite's built-in tables.
  private static final Set<String> BUILTIN_TABLE_PREFIXES = Set.of("sqlite_", "pragma_", "dbstat");

  /// Non-deterministic functions. This list is applied only to views. The planner checks the
  /// query's own functions, because SQLite's authorizer also reports functions in the default value
  /// of a column that is read.
  private static final Set<String> NON_DETERMINISTIC =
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

  /// The number of table sets whose definitions are cached.
  private static final int CATALOGS_MAX = 256;

  private final Snapshot snapshot;
  private final FullScanDetector scanDetector;
  private final Map<Set<String>, Catalog> catalogs = new HashMap<>();
  private final CompiledQueryCache compiledQueries = new CompiledQueryCache();
  private long cachedSchemaVersion;
  private final Set<String> tablesRead = new LinkedHashSet<>();
  private boolean isAuthorizing;
  private @Nullable SubscriptionRejectedException rejection;

  QueryCompiler(Snapshot snapshot) {
    this.snapshot = snapshot;
    this.scanDetector = new FullScanDetector(snapshot.connection());
    snapshot.connection().authorizer(this);
  }

  /// A query that can be a live query.
  ///
  /// @param columns the first line of its stream
  /// @param schemaVersion see [Snapshot#schemaVersion]
  record Compiled(byte[] columns, Plan plan, List<SqlValue> routingValues, long schemaVersion) {}

  /// @throws SubscriptionRejectedException if the query cannot be a live query
  /// @throws SqliteException if it does not compile
  Compiled compile(String sql) {
    requireUnprotected(sql);
    snapshot.begin();
    try {
      if (snapshot.schemaVersion() != cachedSchemaVersion) {
        catalogs.clear();
        scanDetector.clear();
        compiledQueries.clear();
        cachedSchemaVersion = snapshot.schemaVersion();
      }
      Compiled compiled = compiledQueries.find(sql);
      if (compiled == null) {
        compiled = compileInSnapshot(sql);
        compiledQueries.add(sql, compiled);
      }
      return compiled;
    } finally {
      snapshot.end();
    }
  }

  private Compiled compileInSnapshot(String sql) {
    tablesRead.clear();
    rejection = null;
    byte[] columns;
    isAuthorizing = true;
    try (Statement statement = snapshot.connection().prepare(sql)) {
      if (statement.isExplain()) {
        throw notAQuery("one statement is required for matching");
      }
      columns = EventJson.columns(statement);
    } catch (SqliteException failure) {
      throw rejection != null ? rejection : failure;
    } finally {
      isAuthorizing = false;
    }
    addTablesFromText(sql);
    BoundPlan planned = plan(sql, tables());
    return new Compiled(columns, planned.plan(), planned.routingValues(), snapshot.schemaVersion());
  }

  /// Adds the tables that appear in the SQL text. SQLite's authorizer does not report a table if
  /// only its `USING` columns are read.
  private void addTablesFromText(String sql) {
    try {
      Sql.parseSelect(sql)
          .walk(node -> {
            if (node instanceof Source.Table table) {
              tablesRead.add(table.name().text());
            }
            return true;
          });
    } catch (MalformedSqlException _) {
      // Fall back to the tables that the authorizer reported.
    }
  }

  private BoundPlan plan(String sql, SortedSet<String> tables) {
    try {
      return Planner.plan(sql, catalog(tables), scanDetector);
    } catch (NonDeterministicQueryException rejected) {
      throw new SubscriptionRejectedException(
          Reason.NOT_DETERMINISTIC, String.valueOf(rejected.getMessage()));
    } catch (MalformedSqlException unparsable) {
      // SQLite accepted the query, so full re-evaluation works even though the planner cannot parse
      // it.
      var all = new RowQuery(sql, 0);
      var touched = new TreeMap<String, List<Probe>>();
      tables.forEach(table -> touched.put(table, List.of(new Probe.Always(0))));
      return new BoundPlan(
          new Plan.Full(
              touched,
              List.of(new ResultPartition(0, List.of(), all)),
              all,
              0,
              "the planner cannot parse the query: " + unparsable.getMessage()),
          List.of());
    }
  }

  private Catalog catalog(Set<String> tables) {
    if (catalogs.size() >= CATALOGS_MAX) {
      catalogs.clear();
    }
    return catalogs.computeIfAbsent(tables, this::readCatalog);
  }

  /// Other views need a full re-evaluation, but a join with the hosts must be incremental.
  private Catalog readCatalog(Set<String> tables) {
    return Catalog.read(snapshot.connection(), tables)
        .withSynonym(snapshot.connection(), SqlNames.HOSTS_VIEW, SqlNames.HOSTS);
  }

  private SortedSet<String> tables() {
    var tables = new TreeSet<String>();
    for (String name : tablesRead) {
      requireUnprotected(name);
      // The query may spell the name in a different case than the schema.
      String table =
          Stream.of(SqlNames.CONFLICTS, SqlNames.DISCARDED, SqlNames.DOWN_NODES, SqlNames.HOSTS)
              .filter(name::equalsIgnoreCase)
              .findFirst()
              .orElse(null);
      if (table == null) {
        table =
            snapshot.queryText(
                "SELECT name FROM __vg_table WHERE present AND name = ?1 COLLATE NOCASE", name);
      }
      if (table != null) {
        tables.add(table);
      } else if (isUnreplicated(name)) {
        throw new SubscriptionRejectedException(
            Reason.NOT_REPLICATED, "table not found in schema: " + displayName(name));
      }
    }
    if (tables.isEmpty()) {
      throw notAQuery("at least 1 table is required in FROM / JOIN clause");
    }
    return tables;
  }

  /// Returns whether the name refers to a source of non-replicated rows. SQLite has compiled the
  /// query, so a name that is not in the schema is a common table expression or a function.
  private boolean isUnreplicated(String name) {
    if (SqlNames.isInternal(name) || BUILTIN_TABLE_PREFIXES.stream().anyMatch(name::startsWith)) {
      return true;
    }
    return "table"
        .equals(
            snapshot.queryText(
                "SELECT type FROM sqlite_schema "
                    + "WHERE type IN ('table', 'view') AND name = ?1 COLLATE NOCASE",
                name));
  }

  /// SQLite reports its schema table under the legacy name.
  private static String displayName(String table) {
    return table.equals("sqlite_master") ? "sqlite_schema" : table;
  }

  private static void requireUnprotected(String sql) {
    String reason = ProtectedNames.checkText(sql);
    if (reason != null) {
      throw notAQuery(reason);
    }
  }

  private static SubscriptionRejectedException notAQuery(String message) {
    return new SubscriptionRejectedException(Reason.NOT_A_QUERY, message);
  }

  @Override
  public Verdict authorize(
      Action action,
      @Nullable String first,
      @Nullable String second,
      @Nullable String database,
      @Nullable String within) {
    if (!isAuthorizing) {
      return Verdict.ALLOW;
    }
    switch (action) {
      case SELECT, RECURSIVE -> {}
      case READ -> tablesRead.add(String.valueOf(first));
      case FUNCTION -> {
        String name = String.valueOf(second).toLowerCase(Locale.ROOT);
        if (SqlNames.isInternalFunction(name)) {
          rejection = notAQuery("function " + name + " is internal");
        } else if (within != null && NON_DETERMINISTIC.contains(name)) {
          rejection =
              new SubscriptionRejectedException(
                  Reason.NOT_DETERMINISTIC,
                  name
                      + "() is non-deterministic and cannot be used in a live query: remove it, or"
                      + " pass its value as a parameter");
        }
      }
      default -> rejection = notAQuery("unsupported statement");
    }
    return rejection == null ? Verdict.ALLOW : Verdict.DENY;
  }
}
