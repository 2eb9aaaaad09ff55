package dev.verdigris.schema;

import static dev.verdigris.schema.ClusterTable.AFTER_DROP;
import static dev.verdigris.schema.ClusterTable.AFTER_RENAME;
import static dev.verdigris.schema.ClusterTable.NAME;
import static dev.verdigris.schema.ClusterTable.RETIRED;
import static dev.verdigris.schema.ClusterTable.SEPARATOR;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.merge.TableDrops;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Identities;
import dev.verdigris.schema.SchemaElement.Kind;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reads and writes the rows of the [schema table][ClusterTable] from which a [TableLineage] is derived.
final class LineageTable {
  /// The names in rows of [ClusterTable#AFTER_RENAME] that [declare][#link] two identities to be one table.
  static final String COPIED_TO = "copied to";

  private static final String HEIR_OF = "heir of";

  private final Engine engine;
  private final EngineSql sql;
  private final ClusterTable schemaTable;

  LineageTable(Engine engine, ClusterTable schemaTable) {
    this.engine = engine;
    this.sql = engine.sql();
    this.schemaTable = schemaTable;
  }

  /// Declares that the copy of a rebuild in place stands for the same table.
  ///
  /// @param columns the identities of the table's columns after the rebuild, by name
  void linkCopy(String identity, String copy, Map<String, String> columns) {
    String query = "SELECT ifnull(max(position), 0) FROM " + NAME + " WHERE tbl = ?1 AND name = ?2";
    long last = sql.query(query, identity, COPIED_TO).one(row -> row.columnLong(0));
    link(identity, COPIED_TO, copy);
    sql.get(
            "UPDATE "
                + NAME
                + " SET position = ?4, past = ?5 WHERE tbl = ?1 AND kind = ?2 AND name = ?3")
        .bindText(1, identity)
        .bindText(2, Kind.TABLE + AFTER_RENAME + copy)
        .bindText(3, COPIED_TO)
        .bindLong(4, last + 1)
        .bindText(5, encode(columns))
        .run();
  }

  private static String encode(Map<String, String> columns) {
    return new TreeMap<>(columns)
        .entrySet().stream()
            .map(column -> column.getKey() + SEPARATOR + column.getValue())
            .collect(Collectors.joining(SEPARATOR));
  }

  private static Map<String, String> decode(@Nullable String text) {
    var columns = new TreeMap<String, String>();
    List<String> parts = ClusterTable.split(text);
    for (int i = 0; i + 1 < parts.size(); i += 2) {
      columns.put(parts.get(i), parts.get(i + 1));
    }
    return columns;
  }

  /// Records that a client has dropped an element, and not only the table that it belongs to.
  void recordRemoval(SchemaElement row, ClusterElements elements) {
    String table = row.table();
    long rebuilds = read(elements).completedRebuilds(table);
    long count = elements.naming().rows(table).removalsAfter(row.id(), rebuilds) + 1;
    schemaTable.markRemoved(table, row.id(), new ClusterNames.Removal(rebuilds, count));
  }

  /// Records that a table has taken the name under which its copy was created.
  void restateCopy(String identity, String copy) {
    link(identity, "", copy);
  }

  /// Declares that a new table takes the place of a dropped one.
  void linkHeir(String identity, String dropped, String name) {
    link(identity, HEIR_OF, dropped);
    schemaTable.writeAttribute(identity, SchemaElement.Id.TABLE, AFTER_DROP + dropped, name);
  }

  /// Writes a relation as a restated rename of the other identity to its initial name. For every
  /// release, that uses up the identity's generation, and changes nothing if it is live.
  private void link(String identity, String relation, String other) {
    var id = new SchemaElement.Id(Kind.TABLE, relation);
    schemaTable.writeAttribute(identity, id, AFTER_RENAME + other, Identities.initialName(other));
  }

  /// Announces that the local version moves the rows of a dropped table; see [TableDrops]. The row has a
  /// name of its own, because sync omits what another version has overwritten.
  ///
  /// Earlier releases recognize only the drop, so this also puts that into the version again.
  void announceMove(String identity, String heir) {
    sql.get("INSERT OR IGNORE INTO " + NAME + "(tbl, kind, name) VALUES (?1, ?2, ?3)")
        .bindText(1, identity)
        .bindText(2, TableDrops.MOVED_TO + heir)
        .bindText(3, engine.actor().toUuidString() + " " + engine.capturedVersion())
        .run();
    sql.get(
            "UPDATE "
                + NAME
                + " SET position = ifnull(position, 0) + 1 WHERE tbl = ?1 AND kind = ?2")
        .bindText(1, identity)
        .bindText(2, Kind.TABLE + RETIRED)
        .run();
  }

  /// Reads how the identities of tables have succeeded each other.
  TableLineage read(ClusterElements elements) {
    var relations = new ArrayList<TableLineage.Relation>();
    var copies = new TreeMap<String, List<TableLineage.Copy>>();
    var drops = new TreeMap<String, String>();
    Statement rows =
        sql.get(
            "SELECT tbl, kind, name, definition, position, past FROM "
                + NAME
                + " WHERE kind GLOB 'TABLE *' ORDER BY position, tbl, kind");
    while (rows.step()) {
      String table = rows.requireText(0);
      String attribute = rows.requireText(1).substring(Kind.TABLE.name().length());
      String text = Objects.requireNonNullElse(rows.columnText(3), "");
      if (attribute.equals(RETIRED)) {
        drops.put(table, text);
      } else if (attribute.startsWith(AFTER_DROP)) {
        String other = attribute.substring(AFTER_DROP.length());
        relations.add(new TableLineage.Relation(table, TableLineage.Kind.AFTER_DROP, other, text));
      } else if (attribute.startsWith(AFTER_RENAME)) {
        String other = attribute.substring(AFTER_RENAME.length());
        TableLineage.Kind kind =
            switch (rows.requireText(2)) {
              case COPIED_TO -> TableLineage.Kind.COPIED_TO;
              case HEIR_OF -> TableLineage.Kind.HEIR_OF;
              default -> TableLineage.Kind.AFTER_RENAME;
            };
        relations.add(new TableLineage.Relation(table, kind, other, text));
        if (kind == TableLineage.Kind.COPIED_TO) {
          copies
              .computeIfAbsent(table, _ -> new ArrayList<>())
              .add(new TableLineage.Copy(other, rows.columnLong(4), decode(rows.columnText(5))));
        }
      }
    }
    rows.reset();
    return new TableLineage(elements.naming(), relations, copies, drops);
  }
}
