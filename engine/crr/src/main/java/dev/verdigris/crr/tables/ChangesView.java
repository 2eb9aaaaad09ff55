package dev.verdigris.crr.tables;

import static dev.verdigris.crr.tables.Names.literal;
import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.sqlite.Connection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/// The views `crsql_changes` and `crsql_site_id`, which expose the clocks to users and tools that
/// know cr-sqlite.
///
/// `crsql_changes` has one row per cell clock and per sentinel, for the tables and columns in the
/// local schema. `seq` is the row's position in its version, and is NULL once that version's log
/// has been pruned. Querying a table scans all of its clocks, so the view suits inspection but not
/// sync.
public final class ChangesView {
  private static final String COLUMNS =
      "\"table\", pk, cid, val, col_version, db_version, " + "site_id, cl, seq, ts";

  /// SQLite allows 500 terms in a compound query, so longer unions are nested.
  private static final int UNION_TERMS_MAX = 400;

  private static final String DROP_CHANGES = "DROP VIEW IF EXISTS " + Names.CHANGES_VIEW;

  private ChangesView() {}

  /// Creates or replaces the views.
  ///
  /// @param tables the tables in the local schema
  public static void create(Connection connection, List<ReplicatedTable> tables) {
    connection.exec(DROP_CHANGES);
    connection.exec(
        "CREATE VIEW IF NOT EXISTS "
            + Names.SITES_VIEW
            + "(site_id, ordinal) AS SELECT site_id, ordinal FROM __vg_site");
    String cells =
        tables.isEmpty()
            ? "SELECT NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL WHERE 0"
            : unionAll(tables.stream().map(ChangesView::cells).toList());
    connection.exec(
        "CREATE VIEW "
            + Names.CHANGES_VIEW
            + "("
            + COLUMNS
            + ") AS "
            + "SELECT tbl, pk, cid, val, col_version, ver, s.site_id, cl, "
            + "(SELECT vg_position(l.first_seq, l.entries, c.id, c.pk) FROM __vg_log l "
            + "WHERE l.site = c.site AND l.version = c.ver "
            + "AND vg_position(l.first_seq, l.entries, c.id, c.pk) IS NOT NULL LIMIT 1), "
            + "(SELECT CAST(l.ts AS TEXT) FROM __vg_log l WHERE l.site = c.site "
            + "AND l.version = c.ver LIMIT 1) FROM (SELECT NULL AS id, NULL AS tbl, "
            + "NULL AS pk, NULL AS cid, NULL AS val, NULL AS col_version, NULL AS ver, "
            + "NULL AS site, "
            + "NULL AS cl WHERE 0 UNION ALL "
            + cells
            + ") c "
            + "LEFT JOIN __vg_site s ON s.ordinal = c.site");
  }

  private static String unionAll(List<String> queries) {
    String separator = " UNION ALL ";
    return queries.size() <= UNION_TERMS_MAX
        ? String.join(separator, queries)
        : queries.stream()
            .gather(Gatherers.windowFixed(UNION_TERMS_MAX))
            .map(group -> "SELECT * FROM (" + String.join(separator, group) + ")")
            .collect(Collectors.joining(separator));
  }

  static void drop(Connection connection) {
    connection.exec(DROP_CHANGES);
    connection.exec("DROP VIEW IF EXISTS " + Names.SITES_VIEW);
  }

  /// Returns a query for a table's cells, with each sentinel as column -1.
  private static String cells(ReplicatedTable table) {
    var tableSql = new TableSql(table);

    String names =
        "(-1, '-1')"
            + IntStream.range(0, table.columns().size())
                .filter(table::hasColumn)
                .mapToObj(i -> ", (" + i + ", " + literal(table.columns().get(i)) + ")")
                .collect(Collectors.joining());
    String value =
        table.presentColumns().isEmpty()
            ? "NULL"
            : "CASE n.column1"
                + IntStream.range(0, table.columns().size())
                    .filter(table::hasColumn)
                    .mapToObj(i -> " WHEN " + i + " THEN " + tableSql.value(i))
                    .collect(Collectors.joining())
                + " END";
    String cellArguments = tableSql.cellArguments("n.column1");
    return "SELECT "
        + table.id()
        + ", "
        + literal(table.name())
        + ", vg_pack("
        + tableSql.keysOf("c")
        + "), n.column2, "
        + value
        + ", vg_cell_col_version("
        + cellArguments
        + "), vg_cell_version("
        + cellArguments
        + "), vg_cell_site("
        + cellArguments
        + "), abs(ifnull(c.__vg_cl, 1)) FROM "
        + quoted(table.clock())
        + " c JOIN (VALUES "
        + names
        + ") n LEFT JOIN "
        + quoted(table.name())
        + " t ON "
        + tableSql.rowMatchesClock()
        + " WHERE vg_cell_col_version("
        + cellArguments
        + ") IS NOT NULL";
  }
}
