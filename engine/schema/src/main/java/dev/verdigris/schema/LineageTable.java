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
import java.util.Objects;
import java.util.TreeMap;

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
  /// The row lists the previous copy, and then the name and the identity of each column.
  void linkCopy(String identity, TableLineage.Copy copy) {
    var parts = new ArrayList<>(List.of(Objects.requireNonNull(copy.previous())));
    new TreeMap<>(copy.columns()).forEach((name, column) -> parts.addAll(List.of(name, column)));
    link(identity, COPIED_TO, copy.identity());
    sql.get("UPDATE " + NAME + " SET past = ?4 WHERE tbl = ?1 AND kind = ?2 AND name = ?3")
        .bindText(1, identity)
        .bindText(2, Kind.TABLE + AFTER_RENAME + copy.identity())
        .bindText(3, COPIED_TO)
        .bindText(4, String.join(SEPARATOR, parts))
        .run();
  }

  private static TableLineage.Copy readCopy(String copy, List<String> parts) {
    var columns = new TreeMap<String, String>();
    for (int i = 1; i + 1 < parts.size(); i += 2) {
      columns.put(parts.get(i), parts.get(i + 1));
    }
    return new TableLineage.Copy(copy, parts.getFirst(), columns);
  }

  /// Records that a client has dropped an element, and not only the table that it belongs to.
  void recordRemoval(SchemaElement row, ClusterElements elements) {
    String copy = read(elements).lastCompletedCopy(row.table());
    long earlier = elements.naming().rows(row.table()).removalsAfter(row.id(), copy::equals);
    schemaTable.markRemoved(row.table(), row.id(), copy, earlier + 1);
  }

  /// Adds to the restatement of the table that had a name last how far that had been rebuilt in place.
  void recordPredecessor(String identity, List<Namespace.Entry> holders, ClusterElements elements) {
    TableLineage lineage = read(elements);
    for (Namespace.Entry holder : holders) {
      if (holders.stream()
          .noneMatch(other -> lineage.hasSucceeded(other.identity(), holder.identity()))) {
        sql.get("UPDATE " + NAME + " SET past = ?3 WHERE tbl = ?1 AND kind = ?2 AND name = ''")
            .bindText(1, identity)
            .bindText(2, Kind.TABLE + ClusterTable.restatementOf(holder))
            .bindText(3, lineage.lastCompletedCopy(holder.identity()))
            .run();
      }
    }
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
            "SELECT tbl, kind, name, definition, past FROM "
                + NAME
                + " WHERE kind GLOB 'TABLE *' ORDER BY tbl, kind");
    while (rows.step()) {
      String table = rows.requireText(0);
      String attribute = rows.requireText(1).substring(Kind.TABLE.name().length());
      String text = Objects.requireNonNullElse(rows.columnText(3), "");
      if (attribute.equals(RETIRED)) {
        drops.put(table, text);
      } else if (attribute.startsWith(AFTER_DROP)) {
        String other = attribute.substring(AFTER_DROP.length());
        relations.add(
            new TableLineage.Relation(
                table, TableLineage.Kind.AFTER_DROP, other, text, rows.columnText(4)));
      } else if (attribute.startsWith(AFTER_RENAME)) {
        String other = attribute.substring(AFTER_RENAME.length());
        TableLineage.Kind kind =
            switch (rows.requireText(2)) {
              case COPIED_TO -> TableLineage.Kind.COPIED_TO;
              case HEIR_OF -> TableLineage.Kind.HEIR_OF;
              default -> TableLineage.Kind.AFTER_RENAME;
            };
        relations.add(new TableLineage.Relation(table, kind, other, text, rows.columnText(4)));
        List<String> parts = ClusterTable.split(rows.columnText(4));
        if (kind == TableLineage.Kind.COPIED_TO && !parts.isEmpty()) {
          copies.computeIfAbsent(table, _ -> new ArrayList<>()).add(readCopy(other, parts));
        }
      }
    }
    rows.reset();
    return new TableLineage(elements.naming(), relations, copies, drops);
  }
}
