package dev.verdigris.store.connection;

import dev.verdigris.crr.tables.Names;
import dev.verdigris.sql.Insert;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Authorizer.Action;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.DiscardQueries;
import dev.verdigris.store.SqlNames;
import dev.verdigris.store.TablePolicy;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The tables that one statement can read and write, regardless of the user.
///
/// [#record] collects what SQLite's authorizer reports while the statement is compiled, and
/// [#resolve] reduces it to the tables of the schema. The tables do not change afterwards.
final class TableUsage {
  /// Joins whose columns SQLite's authorizer does not report.
  private static final Pattern UNREPORTED_JOIN =
      Pattern.compile("USING|NATURAL", Pattern.CASE_INSENSITIVE);

  /// `INSERT INTO t SELECT * FROM s` can copy rows without reporting `s`.
  private static final Pattern UNREPORTED_COPY =
      Pattern.compile("INSERT|REPLACE", Pattern.CASE_INSENSITIVE);

  /// Built-in tables and pragmas that reveal rows, keys or statements of any table.
  private static final Pattern REVEALING_BUILT_IN =
      Pattern.compile(
          "dbstat|sqlite_(?!(temp_)?(master|schema)$).*"
              + "|pragma_(integrity|quick|foreign_key)_check");

  private final Set<String> reported = new LinkedHashSet<>();
  private final Set<String> reportedWrites = new LinkedHashSet<>();
  private final Set<String> triggers = new LinkedHashSet<>();
  private final Set<String> reads = new LinkedHashSet<>();
  private final Set<String> writes = new LinkedHashSet<>();

  /// Describes what requires access to all tables, if anything does.
  private @Nullable String unrestrictedRead;

  private boolean inserts;

  /// The result of [#rowsToWrite] for an `INSERT`, or 0 until it is needed.
  private long rowsToInsert;

  /// Records one authorized action.
  ///
  /// @param within the innermost trigger, view or common table expression
  void record(Action action, @Nullable String name, @Nullable String within) {
    if (within != null && Names.maintainsClocks(within)) {
      return; // A common table expression can have such a name too, which `resolve` detects.
    }
    if (within != null) {
      triggers.add(within);
    }
    if (name == null) {
      return;
    }
    inserts |= action == Action.INSERT && within == null;
    switch (action) {
      case READ -> reported.add(name);
      case INSERT, UPDATE, DELETE -> reportedWrites.add(name);
      case PRAGMA -> reported.add("pragma_" + name);
      default -> {}
    }
  }

  /// Looks up the recorded names, and adds the tables that the authorizer does not report.
  void resolve(Connection connection, String sql) {
    addUnreported(sql);
    triggers.forEach(name -> addUnreportedOfTrigger(connection, name));
    reportedWrites.forEach(name -> resolveName(connection, name, writes));
    if (reported.stream().anyMatch(SqlNames.DISCARDED::equalsIgnoreCase)) {
      String table = DiscardQueries.tableOf(sql);
      if (SqlNames.isInternal(table)) {
        requireAllTables(
            SqlNames.DISCARDED
                + ", except in a SELECT of its own with table_name = '…' and only plain"
                + " comparisons");
      } else {
        reported.removeIf(SqlNames.DISCARDED::equalsIgnoreCase);
        reads.add(table);
      }
    }
    var seen = new HashSet<String>();
    var pending = new ArrayDeque<String>();
    while (!reported.isEmpty()) { // Resolving a view can add names.
      reported.stream().filter(seen::add).forEach(pending::add);
      reported.clear();
      while (!pending.isEmpty()) {
        resolveName(connection, pending.remove(), reads);
      }
    }
    if (Names.maintainsClocks(sql)) {
      requireAllTables("SQL that contains " + Names.TABLE_PREFIX);
    }
  }

  /// Returns the table that an `INSERT`, `UPDATE` or `DELETE` targets, or for a view the first that
  /// its trigger writes. Returns null for other statements.
  @Nullable String target() {
    boolean isDdl = reportedWrites.stream().anyMatch(name -> name.startsWith("sqlite_"));
    return isDdl || writes.isEmpty() ? null : writes.iterator().next();
  }

  /// Returns how many rows the statement writes unless it finds its work already done: none for a
  /// query, and [Long#MAX_VALUE] if the number cannot show that.
  long rowsToWrite(String sql) {
    if (target() == null) {
      return reportedWrites.isEmpty() ? 0 : Long.MAX_VALUE;
    }
    if (inserts && rowsToInsert == 0) {
      rowsToInsert = listedRows(sql);
    }
    return inserts ? rowsToInsert : 1;
  }

  private static long listedRows(String sql) {
    try {
      return Sql.parse(sql) instanceof Insert insert
              && insert.rows() != null
              && insert.rows().arms().isEmpty()
              && insert.rows().core() instanceof Select.Values values
          ? values.tuples().size()
          : Long.MAX_VALUE;
    } catch (MalformedSqlException | StackOverflowError _) {
      return Long.MAX_VALUE;
    }
  }

  /// Returns why `policy` forbids the statement, or null if it allows it.
  @Nullable String check(TablePolicy policy) {
    if (unrestrictedRead != null && !policy.mayRead().test(TablePolicy.ALL_TABLES)) {
      return "permission denied for "
          + unrestrictedRead
          + ": it needs a grant to read all tables, which user "
          + policy.user()
          + " does not have";
    }
    for (String table : writes) {
      if (!policy.mayWrite().test(table)) {
        return denial(policy, "write", table);
      }
    }
    for (String table : reads) {
      if (!policy.mayRead().test(table)) {
        return denial(policy, "read", table);
      }
    }
    return null;
  }

  private static String denial(TablePolicy policy, String verb, String table) {
    return "permission denied for table %s: user %s has no grant to %s it"
        .formatted(table, policy.user(), verb);
  }

  private void requireAllTables(String what) {
    if (unrestrictedRead == null) {
      unrestrictedRead = what;
    }
  }

  private void resolveName(Connection connection, String name, Set<String> tables) {
    if (name.equals(SqlNames.HOSTS)) {
      tables.add(SqlNames.HOSTS_VIEW);
      return;
    }
    if (name.equals(SqlNames.DOWN_NODES)) {
      return; // It holds no row data, and the view `discovery_instances` needs it.
    }
    if (Names.isInternal(name) || REVEALING_BUILT_IN.matcher(Names.lowerAscii(name)).matches()) {
      requireAllTables(name);
      return;
    }
    // A name that is not in the schema is a common table expression or a table-valued function.
    try (Statement row =
        connection.prepare(
            "SELECT s.name, l.type, s.sql FROM pragma_table_list(?1) l"
                + " JOIN sqlite_schema s ON s.name = l.name AND s.type <> 'trigger'")) {
      if (row.bindText(1, name).step()) {
        String table = row.requireText(0);
        switch (row.requireText(1)) {
          case "view" -> addUnreported(row.requireText(2));
          case "shadow" -> tables.add(table.substring(0, table.lastIndexOf('_')));
          default -> tables.add(table);
        }
      }
    }
  }

  private void addUnreportedOfTrigger(Connection connection, String name) {
    String query =
        "SELECT sql FROM sqlite_schema WHERE type IN ('trigger', 'view') AND name = ?1 COLLATE"
            + " NOCASE";
    connection.query(query, name).texts().forEach(this::addUnreported);
  }

  private void addUnreported(String sql) {
    if (!UNREPORTED_JOIN.matcher(sql).find()
        && !(sql.indexOf('*') >= 0 && UNREPORTED_COPY.matcher(sql).find())) {
      return;
    }
    try {
      Sql.parse(sql)
          .walk(node -> {
            if (node instanceof Source.Table table) {
              reported.add(table.name().text());
            } else if (node instanceof Source.Function function) {
              reported.add(function.name().text());
            }
            return true;
          });
    } catch (MalformedSqlException | StackOverflowError _) {
      requireAllTables("a statement whose tables cannot be determined");
    }
  }
}
