package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The replicated table in which the cluster's schema stands, one row for each [SchemaElement], and beside
/// it, for this node only, what it was when the node last followed it.
///
/// Both are made when they are first needed.
final class ClusterTable {
  static final String NAME = Names.TABLE_PREFIX + "schema";
  private static final int KEY_COLUMNS = 3;

  /// `past` has the definitions that the one that stands has replaced, so that a node can tell a
  /// later definition than its own from one that was made at the same time.
  private static final String CREATE =
      "CREATE TABLE "
          + NAME
          + "(tbl TEXT NOT NULL, "
          + "kind TEXT NOT NULL, name TEXT NOT NULL, position INTEGER, definition TEXT, "
          + "past TEXT, PRIMARY KEY (tbl, kind, name)) WITHOUT ROWID";

  private static final String CREATE_FOLLOWED =
      "CREATE TABLE IF NOT EXISTS __vg_followed("
          + "tbl TEXT NOT NULL, kind TEXT NOT NULL, name TEXT NOT NULL, definition TEXT, "
          + "overruled TEXT, refused TEXT, PRIMARY KEY (tbl, kind, name)) WITHOUT ROWID";

  /// Definitions that are remembered of one part.
  private static final int PAST_MAX = 20;

  private static final String BETWEEN_PAST = "\u001f";

  private final Engine engine;
  private final EngineSql sql;

  ClusterTable(Engine engine) {
    this.engine = engine;
    this.sql = engine.sql();
  }

  /// Whether a client of some node has made a table of the cluster.
  static boolean isHeardOf(Tables tables) {
    return tables.find(NAME, KEY_COLUMNS) != null;
  }

  /// Whether its rows can be read here; else they wait, as those of any unknown table.
  static boolean isPresent(Tables tables) {
    ReplicatedTable table = tables.find(NAME, KEY_COLUMNS);
    return table != null && table.isPresent();
  }

  /// @return whether it was not there
  boolean make() {
    boolean isNew = !isPresent(engine.tables());
    if (isNew) {
      sql.connection().exec(CREATE);
      engine.alterations().replicate(NAME);
      engine.alterations().reloadTables();
    }
    sql.connection().exec(CREATE_FOLLOWED);
    return isNew;
  }

  /// @param past definitions that were replaced, the latest last
  record Stored(SchemaElement part, List<String> past) {}

  /// All that there is, dropped parts too, by table.
  ClusterParts parts() {
    var parts = new TreeMap<String, Map<SchemaElement.Id, Stored>>();
    Statement rows =
        sql.get(
            "SELECT tbl, kind, name, position, definition, past FROM "
                + NAME
                + " WHERE kind IN ('TABLE', 'COLUMN', 'INDEX') ORDER BY tbl, kind, name");
    while (rows.step()) {
      var part =
          new SchemaElement(
              text(rows, 0),
              SchemaElement.Kind.valueOf(text(rows, 1)),
              text(rows, 2),
              rows.columnLong(3),
              rows.columnText(4));
      String past = rows.columnText(5);
      parts
          .computeIfAbsent(part.table(), _ -> new LinkedHashMap<>())
          .put(
              part.id(),
              new Stored(part, past == null ? List.of() : List.of(past.split(BETWEEN_PAST, -1))));
    }
    rows.reset();
    return new ClusterParts(parts);
  }

  /// @param before what stands there; null if nothing
  void put(SchemaElement part, @Nullable Stored before) {
    List<String> past = before == null ? List.of() : before.past();
    if (before != null
        && before.part().definition() != null
        && !before.part().definition().equals(part.definition())) {
      var longer = new ArrayList<>(past);
      longer.add(before.part().definition());
      past = longer.subList(Math.max(0, longer.size() - PAST_MAX), longer.size());
    }
    Statement row =
        sql.get(
            "INSERT INTO "
                + NAME
                + " VALUES (?1, ?2, ?3, ?4, ?5, ?6) ON "
                + "CONFLICT DO UPDATE SET position = excluded.position, "
                + "definition = excluded.definition, past = excluded.past");
    bind(row, part).bindLong(4, part.position());
    row.bindText(5, part.definition());
    row.bindText(6, past.isEmpty() ? null : String.join(BETWEEN_PAST, past)).run();
  }

  /// What a part was here when the node last followed it.
  ///
  /// @param overruled the definition that it had here and that lost against another of the same
  ///     time; null if none did
  /// @param refused why the table could not be made so; only of the table itself
  record Followed(
      SchemaElement.Id id,
      @Nullable String definition,
      @Nullable String overruled,
      @Nullable String refused) {}

  SortedMap<String, Map<SchemaElement.Id, Followed>> followed() {
    var parts = new TreeMap<String, Map<SchemaElement.Id, Followed>>();
    Statement rows =
        sql.get("SELECT tbl, kind, name, definition, overruled, refused " + "FROM __vg_followed");
    while (rows.step()) {
      var id = new SchemaElement.Id(SchemaElement.Kind.valueOf(text(rows, 1)), text(rows, 2));
      parts
          .computeIfAbsent(text(rows, 0), _ -> new LinkedHashMap<>())
          .put(id, new Followed(id, rows.columnText(3), rows.columnText(4), rows.columnText(5)));
    }
    rows.reset();
    return parts;
  }

  void forget(String table) {
    sql.get("DELETE FROM __vg_followed WHERE tbl = ?1").bindText(1, table).run();
  }

  void note(SchemaElement part, @Nullable String overruled, @Nullable String refused) {
    Statement row = sql.get("INSERT INTO __vg_followed VALUES (?1, ?2, ?3, ?4, ?5, ?6)");
    bind(row, part)
        .bindText(4, part.definition())
        .bindText(5, overruled)
        .bindText(6, refused)
        .run();
  }

  private static Statement bind(Statement row, SchemaElement part) {
    return row.bindText(1, part.table()).bindText(2, part.kind().name()).bindText(3, part.name());
  }

  private static String text(Statement row, int column) {
    return Objects.requireNonNull(row.columnText(column));
  }
}
