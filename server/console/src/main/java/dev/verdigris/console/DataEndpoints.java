package dev.verdigris.console;

import dev.verdigris.access.Identity;
import dev.verdigris.component.SqlAccess;
import dev.verdigris.schema.SchemaView;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.QuerySession;
import dev.verdigris.store.RowBlame;
import dev.verdigris.store.SqlNames;
import dev.verdigris.store.TablePolicy;
import dev.verdigris.store.database.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;

/// The data of the data view that SQL does not provide: the tables that a user may read, and the
/// writers of a row.
record DataEndpoints(Store store) {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// A table or view.
  private record Relation(String name, String type, List<String> statements) {}

  /// Returns the tables and views that the user may read, by name.
  List<TableView> tables(Identity user) {
    var replicated = new HashMap<String, List<String>>();
    for (SchemaView.Table table : store.schemaView().tables()) {
      replicated.put(table.name(), table.statements());
    }
    return store.query(
        Deadline.after(TIMEOUT),
        session -> {
          var tables = new ArrayList<TableView>();
          for (Relation relation : relations(session)) {
            if (!user.isLimitedToTables() || mayRead(session, user, relation.name())) {
              List<String> statements = replicated.get(relation.name());
              tables.add(
                  new TableView(
                      relation.name(),
                      statements != null ? "replicated" : relation.type(),
                      columns(session, relation.name()),
                      statements != null ? statements : relation.statements()));
            }
          }
          return tables;
        });
  }

  private static List<Relation> relations(QuerySession session) {
    var relations = new LinkedHashMap<String, Relation>();
    try (Statement rows =
        session.prepare(
            """
            SELECT name, iif(type = 'table', 'local', type), tbl_name, sql FROM sqlite_schema
            WHERE type <> 'trigger' AND sql IS NOT NULL AND name NOT LIKE 'sqlite^_%' ESCAPE '^'
            ORDER BY type = 'index', name COLLATE NOCASE
            """)) {
      while (rows.step()) {
        String name = text(rows, 0);
        if (SqlNames.isInternal(name)) {
          continue;
        }
        if (!text(rows, 1).equals("index")) {
          relations.put(name, new Relation(name, text(rows, 1), new ArrayList<>()));
        }
        Relation owner = relations.get(text(rows, 2));
        if (owner != null) {
          // The table behind the view of hosts is internal.
          boolean isHosts =
              name.equals(SqlNames.HOSTS_VIEW) && text(rows, 3).endsWith(SqlNames.HOSTS);
          owner.statements().add(isHosts ? "-- This view is built in" : text(rows, 3));
        }
      }
    }
    return List.copyOf(relations.values());
  }

  /// Compiles a query with the user's grants, so that views follow the same rules as in the API.
  private static boolean mayRead(QuerySession session, Identity user, String name) {
    session.restrictTables(SqlAccess.tablePolicy(user));
    try (var _ = session.prepareFirst("SELECT * FROM " + SqlNames.quoted(name))) {
      return true;
    } catch (SqliteException _) {
      return false;
    } finally {
      session.restrictTables(null);
    }
  }

  /// Returns no columns for a view whose tables are missing. Querying it shows the reason.
  private static List<TableView.Column> columns(QuerySession session, String table) {
    var columns = new ArrayList<TableView.Column>();
    try (Statement rows =
        session.prepare(
            "SELECT name, type, \"notnull\", dflt_value, pk FROM pragma_table_xinfo(?)"
                + " WHERE hidden <> 1")) {
      rows.bindText(1, table);
      while (rows.step()) {
        columns.add(
            new TableView.Column(
                rows.columnText(0),
                rows.columnText(1),
                rows.columnLong(2) != 0,
                rows.columnText(3),
                rows.columnLong(4)));
      }
      return columns;
    } catch (SqliteException _) {
      return List.of();
    }
  }

  private static String text(Statement row, int column) {
    return Objects.requireNonNull(row.columnText(column));
  }

  /// Returns the last write to each cell of a row. The parameter `key` is repeated for each key
  /// column; see [Store#blame].
  BlameView blame(Identity user, Parameters parameters) {
    String table = parameters.text("table");
    if (!TablePolicy.mayRead(table, user::mayReadTable)) {
      throw new RequestRejectedException(
          403,
          "permission denied for table %s: user %s has no grant to read it"
              .formatted(table, user.name()));
    }
    RowBlame row;
    try {
      row = store.blame(table, parameters.all("key"));
    } catch (IllegalArgumentException invalid) {
      throw new RequestRejectedException(400, String.valueOf(invalid.getMessage()));
    }
    if (row == null) {
      throw new RequestRejectedException(404, "this node has no record of the row");
    }
    return BlameView.of(row);
  }
}
