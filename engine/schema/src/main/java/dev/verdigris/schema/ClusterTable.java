package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.merge.TableDrops;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Identities;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Accesses two internal tables, both created on first use. A replicated one stores the cluster
/// schema, with one row per [SchemaElement]. A local one records which definitions this node last
/// applied. Both refer to tables and columns by identity; see [ClusterNames].
///
/// The replicated table has two more kinds of row for a table or column: its latest name if it
/// was renamed, and a mark if it was dropped for good.
///
/// Versions can arrive in any order. A statement that reuses a name therefore also
/// [restates][#restateFormerHolders] the drops and renames that have freed it.
final class ClusterTable {
  static final String NAME = TableDrops.SCHEMA_TABLE;
  private static final int KEY_COLUMNS = 3;

  /// `past` lists the definitions that the current one replaced, so that a node can distinguish a
  /// successor of its own definition from a concurrent one. In the row of a table's name, it is the
  /// previous name.
  private static final String CREATE =
      "CREATE TABLE "
          + NAME
          + "(tbl TEXT NOT NULL, "
          + "kind TEXT NOT NULL, name TEXT NOT NULL, position INTEGER, definition TEXT, "
          + "past TEXT, PRIMARY KEY (tbl, kind, name)) WITHOUT ROWID";

  private static final String CREATE_APPLIED =
      "CREATE TABLE IF NOT EXISTS __vg_followed("
          + "tbl TEXT NOT NULL, kind TEXT NOT NULL, name TEXT NOT NULL, definition TEXT, "
          + "overruled TEXT, refused TEXT, PRIMARY KEY (tbl, kind, name)) WITHOUT ROWID";

  /// The number of previous definitions kept per element.
  private static final int PAST_MAX = 20;

  private static final String PAST_SEPARATOR = "\u001f";

  /// Appended to an element's kind in the row that holds its name.
  private static final String RENAMED = " NAME";

  /// Appended to an element's kind in the row that retires it.
  private static final String RETIRED = " DROPPED";

  /// Appended to an element's kind, with the identity of an element that had its name before, in the
  /// row that restates the drop of that element.
  private static final String AFTER_DROP = " AFTER DROP ";

  /// Like [#AFTER_DROP], for a rename. The row holds the new name.
  private static final String AFTER_RENAME = " AFTER RENAME ";

  /// The names in rows of [#AFTER_RENAME] that [declare][#link] two identities to be one table.
  private static final String COPIED_TO = "copied to";

  private static final String HEIR_OF = "heir of";

  /// The number of former holders of a name that a statement restates. A node that misses the drop
  /// of an earlier one shows both until that drop arrives.
  private static final int FORMER_HOLDERS_MAX = 8;

  private final Engine engine;
  private final EngineSql sql;

  ClusterTable(Engine engine) {
    this.engine = engine;
    this.sql = engine.sql();
  }

  /// Returns whether a client of any node has created a cluster table.
  static boolean isKnown(Tables tables) {
    return tables.find(NAME, KEY_COLUMNS) != null;
  }

  /// Returns whether the schema table exists locally. Otherwise its rows are in shadow storage,
  /// like those of any unknown table.
  static boolean isPresent(Tables tables) {
    ReplicatedTable table = tables.find(NAME, KEY_COLUMNS);
    return table != null && table.isPresent();
  }

  /// Creates the tables if necessary.
  ///
  /// @return whether the schema table was created
  boolean createIfMissing() {
    boolean isNew = !isPresent(engine.tables());
    if (isNew) {
      sql.connection().exec(CREATE);
      engine.alterations().replicate(NAME);
      engine.alterations().reloadTables();
    }
    sql.connection().exec(CREATE_APPLIED);
    return isNew;
  }

  /// A stored schema element.
  ///
  /// @param element the element in terms of names
  /// @param row the element in terms of identities
  /// @param past the replaced definitions of `row`, oldest first
  record Stored(SchemaElement element, SchemaElement row, List<String> past) {}

  /// Reads all elements, including dropped ones.
  ClusterElements elements() {
    return read(sql).elements();
  }

  static ClusterNames read(EngineSql sql) {
    var tables = new TreeMap<String, ClusterNames.Rows>();
    Statement rows =
        sql.get(
            "SELECT tbl, kind, name, position, definition, past FROM "
                + NAME
                + " ORDER BY tbl, kind, name");
    var restatements = new ArrayList<Runnable>();
    while (rows.step()) {
      String table = rows.requireText(0);
      String label = rows.requireText(1);
      for (SchemaElement.Kind kind : SchemaElement.Kind.values()) {
        if (label.startsWith(kind.name())) {
          String attribute = label.substring(kind.name().length());
          ClusterNames.Rows own = tables.computeIfAbsent(table, _ -> new ClusterNames.Rows());
          readRow(rows, table, kind, attribute, own);
          readRestatement(rows, kind, attribute, tables, restatements);
        }
      }
    }
    rows.reset();
    restatements.forEach(Runnable::run);
    return new ClusterNames(tables);
  }

  /// @param restatements receives the row's effect, which applies only if the original is missing
  private static void readRestatement(
      Statement row,
      SchemaElement.Kind kind,
      String attribute,
      Map<String, ClusterNames.Rows> tables,
      List<Runnable> restatements) {
    boolean isDrop = attribute.startsWith(AFTER_DROP);
    if (!isDrop && !attribute.startsWith(AFTER_RENAME)) {
      return;
    }
    String holder = attribute.substring((isDrop ? AFTER_DROP : AFTER_RENAME).length());
    boolean isTable = kind == SchemaElement.Kind.TABLE;
    SchemaElement.Id id = isTable ? SchemaElement.Id.TABLE : new SchemaElement.Id(kind, holder);
    ClusterNames.Rows table =
        tables.computeIfAbsent(isTable ? holder : row.requireText(0), _ -> new ClusterNames.Rows());
    String name = row.columnText(4);
    if (isDrop) {
      restatements.add(() -> table.retireInAdvance(id));
    } else if (name != null) {
      restatements.add(() -> table.renames().putIfAbsent(id, name));
    }
  }

  private static void readRow(
      Statement row,
      String identity,
      SchemaElement.Kind kind,
      String attribute,
      ClusterNames.Rows table) {
    var id = new SchemaElement.Id(kind, row.requireText(2));
    String definition = row.columnText(4);
    String past = row.columnText(5);
    switch (attribute) {
      case "" ->
          table
              .elements()
              .put(
                  id,
                  new ClusterNames.Row(
                      new SchemaElement(identity, kind, id.name(), row.columnLong(3), definition),
                      past == null ? List.of() : List.of(past.split(PAST_SEPARATOR, -1))));
      case RENAMED -> table.renames().compute(id, (_, _) -> definition);
      case RETIRED -> table.retired().add(id);
      default -> {} // a restatement, or written by another version
    }
  }

  /// Stores a definition that is given in terms of names. A table or column that is not live in
  /// `elements` gets a new identity.
  void put(SchemaElement element, ClusterElements elements) {
    SchemaElement row = elements.naming().toIdentities(element);
    write(row, elements);
    if (row.kind() != SchemaElement.Kind.INDEX
        && elements.naming().rows(row.table()).definition(row.id()) == null) {
      String name = row.kind() == SchemaElement.Kind.TABLE ? element.table() : element.name();
      restateFormerHolders(row.table(), row.id(), name, elements);
    }
  }

  /// Records what became of the tables or columns that had a name before. A node that receives the
  /// new holder first can then free the name, instead of treating the two as concurrent.
  ///
  /// @param id identifies the new holder in terms of identities
  void restateFormerHolders(
      String tableIdentity, SchemaElement.Id id, String name, ClusterElements elements) {
    boolean isTable = id.kind() == SchemaElement.Kind.TABLE;
    Namespace names =
        isTable ? elements.naming().tables() : elements.naming().columns(tableIdentity);
    names.formerHolders(name).stream()
        .filter(holder -> !holder.identity().equals(isTable ? tableIdentity : id.name()))
        .limit(FORMER_HOLDERS_MAX)
        .forEach(
            holder ->
                writeAttribute(
                    tableIdentity,
                    id,
                    (holder.isRetired() ? AFTER_DROP : AFTER_RENAME) + holder.identity(),
                    holder.requestedName()));
  }

  /// Drops an element. Unless identities are being reused, a table or column is also retired, so
  /// that no concurrent change to its definition can bring it back.
  void drop(Stored stored, ClusterElements elements) {
    SchemaElement row = stored.row();
    write(row.withDefinition(null), elements);
    if (row.kind() != SchemaElement.Kind.INDEX) {
      String mark =
          row.kind() == SchemaElement.Kind.TABLE
              ? TableLineage.markOfDrop(successorOf(row.table(), elements))
              : "";
      writeAttribute(row.table(), row.id(), RETIRED, mark);
      tablesWithIdentity(row.table()).forEach(engine.replacedWrites()::addTable);
    }
  }

  /// Returns the identity of another table that has the name which a table had before its latest rename.
  @Nullable String successorOf(String identity, ClusterElements elements) {
    String query =
        "SELECT past FROM " + NAME + " WHERE tbl = ?1 AND kind = ?2 AND past IS NOT NULL";
    return sql.query(query, identity, SchemaElement.Kind.TABLE + RENAMED).texts().stream()
        .filter(elements::isLive)
        .map(elements::identity)
        .filter(other -> !other.equals(identity))
        .findAny()
        .orElse(null);
  }

  /// Records the name that a table had before the rename that was just stored.
  void setFormerName(String identity, String name) {
    sql.get("UPDATE " + NAME + " SET past = ?3 WHERE tbl = ?1 AND kind = ?2")
        .bindText(1, identity)
        .bindText(2, SchemaElement.Kind.TABLE + RENAMED)
        .bindText(3, name)
        .run();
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
        .bindText(2, SchemaElement.Kind.TABLE + RETIRED)
        .run();
  }

  /// Deletes the rows of a table that the current transaction has created. The transaction must end
  /// with [Engine#omitDroppedTable].
  void erase(String identity) {
    sql.get("DELETE FROM " + NAME + " WHERE tbl = ?1").bindText(1, identity).run();
    clearApplied(identity);
  }

  /// Declares that the copy of a rebuild in place stands for the same table.
  ///
  /// @param takesName whether the table gets the name under which the copy was created
  void linkCopy(String identity, String copy, boolean takesName) {
    link(identity, COPIED_TO, copy);
    if (takesName) {
      link(identity, "", copy); // an ordinary restatement
    }
  }

  /// Declares that a new table takes the place of a dropped one.
  void linkHeir(String identity, String dropped, String name) {
    link(identity, HEIR_OF, dropped);
    writeAttribute(identity, SchemaElement.Id.TABLE, AFTER_DROP + dropped, name);
  }

  /// Writes a relation of [TableLineage], as a restated rename of the other identity to its initial name.
  /// For every release, that uses up the identity's generation, and changes nothing if it is live.
  private void link(String identity, String relation, String other) {
    var id = new SchemaElement.Id(SchemaElement.Kind.TABLE, relation);
    writeAttribute(identity, id, AFTER_RENAME + other, Identities.initialName(other));
  }

  /// Reads how the identities of tables have succeeded each other.
  TableLineage lineage(ClusterElements elements) {
    var relations = new ArrayList<TableLineage.Relation>();
    var drops = new TreeMap<String, String>();
    Statement rows =
        sql.get("SELECT tbl, kind, name, definition FROM " + NAME + " WHERE kind GLOB 'TABLE *'");
    while (rows.step()) {
      String table = rows.requireText(0);
      String attribute = rows.requireText(1).substring(SchemaElement.Kind.TABLE.name().length());
      if (attribute.equals(RETIRED)) {
        drops.put(table, Objects.requireNonNullElse(rows.columnText(3), ""));
      } else if (attribute.startsWith(AFTER_DROP)) {
        String other = attribute.substring(AFTER_DROP.length());
        relations.add(new TableLineage.Relation(table, TableLineage.Kind.AFTER_DROP, other));
      } else if (attribute.startsWith(AFTER_RENAME)) {
        TableLineage.Kind kind =
            switch (rows.requireText(2)) {
              case COPIED_TO -> TableLineage.Kind.COPIED_TO;
              case HEIR_OF -> TableLineage.Kind.HEIR_OF;
              default -> TableLineage.Kind.AFTER_RENAME;
            };
        relations.add(
            new TableLineage.Relation(table, kind, attribute.substring(AFTER_RENAME.length())));
      }
    }
    rows.reset();
    return new TableLineage(elements.naming(), relations, drops);
  }

  /// Returns the identities that have any row, even if their definition has not arrived.
  Set<String> identities() {
    return Set.copyOf(sql.query("SELECT DISTINCT tbl FROM " + NAME).texts());
  }

  /// Records the values that the drops among some merged rows had not seen.
  void recordDroppedWrites(List<RowKey> merged, Predicate<String> isFileDefined) {
    var droppedTables = new HashSet<String>();
    for (SchemaElement.Kind kind : List.of(SchemaElement.Kind.TABLE, SchemaElement.Kind.COLUMN)) {
      for (RowKey row : merged) {
        if (!row.table().equals(NAME)
            || !keyText(row, 1).equals(kind + RETIRED)
            || droppedTables.contains(keyText(row, 0))) {
          continue;
        }
        boolean isTable = kind == SchemaElement.Kind.TABLE && droppedTables.add(keyText(row, 0));
        for (ReplicatedTable table : tablesWithIdentity(keyText(row, 0))) {
          int column = isTable ? -1 : table.columnWithIdentity(keyText(row, 2));
          if ((isTable || column >= 0) && !isFileDefined.test(table.name())) {
            engine.schemaDiscards().recordDrop(row, table, column);
          }
        }
      }
    }
  }

  private static String keyText(RowKey row, int column) {
    return Keys.values(row.key()).get(column) instanceof SqlValue.Text(var utf8)
        ? new String(utf8, StandardCharsets.UTF_8)
        : "";
  }

  private List<ReplicatedTable> tablesWithIdentity(String identity) {
    return engine.tables().all().stream()
        .filter(table -> table.identity().equals(identity))
        .toList();
  }

  /// Sets the name of a table or column.
  ///
  /// @param id identifies the table or column in terms of identities
  void rename(String tableIdentity, SchemaElement.Id id, String name) {
    writeAttribute(tableIdentity, id, RENAMED, name);
  }

  private void writeAttribute(String table, SchemaElement.Id id, String attribute, String value) {
    sql.get(
            "INSERT INTO "
                + NAME
                + "(tbl, kind, name, definition) VALUES (?1, ?2, ?3, ?4) "
                + "ON CONFLICT DO UPDATE SET definition = excluded.definition")
        .bindText(1, table)
        .bindText(2, id.kind().name() + attribute)
        .bindText(3, id.name())
        .bindText(4, value)
        .run();
  }

  /// Stores a definition that is given in terms of identities.
  void write(SchemaElement element, ClusterElements elements) {
    ClusterNames.Row before = elements.naming().rows(element.table()).elements().get(element.id());
    List<String> past = before == null ? List.of() : before.past();
    if (before != null
        && before.element().definition() != null
        && !before.element().definition().equals(element.definition())) {
      var extended = new ArrayList<>(past);
      extended.add(before.element().definition());
      past = extended.subList(Math.max(0, extended.size() - PAST_MAX), extended.size());
    }
    Statement row =
        sql.get(
            "INSERT INTO "
                + NAME
                + " VALUES (?1, ?2, ?3, ?4, ?5, ?6) ON "
                + "CONFLICT DO UPDATE SET position = excluded.position, "
                + "definition = excluded.definition, past = excluded.past");
    bind(row, element).bindLong(4, element.position());
    row.bindText(5, element.definition());
    row.bindText(6, past.isEmpty() ? null : String.join(PAST_SEPARATOR, past)).run();
  }

  /// The state of an element when this node last applied it.
  ///
  /// @param overruled the local definition that lost to a concurrent one, or null
  /// @param failure why the table could not be changed. It is set only for the table element
  record Applied(
      SchemaElement.Id id,
      @Nullable String definition,
      @Nullable String overruled,
      @Nullable String failure) {}

  /// Returns the applied elements by table identity.
  SortedMap<String, Map<SchemaElement.Id, Applied>> applied() {
    var elements = new TreeMap<String, Map<SchemaElement.Id, Applied>>();
    Statement rows =
        sql.get("SELECT tbl, kind, name, definition, overruled, refused " + "FROM __vg_followed");
    while (rows.step()) {
      var id =
          new SchemaElement.Id(
              SchemaElement.Kind.valueOf(rows.requireText(1)), rows.requireText(2));
      elements
          .computeIfAbsent(rows.requireText(0), _ -> new LinkedHashMap<>())
          .put(id, new Applied(id, rows.columnText(3), rows.columnText(4), rows.columnText(5)));
    }
    rows.reset();
    return elements;
  }

  /// Returns whether the table of applied elements exists. A recovered database lacks it until the
  /// node follows the cluster's DDL.
  static boolean recordsApplied(EngineSql sql) {
    return sql.query("SELECT 1 FROM sqlite_schema WHERE name = '__vg_followed'").exist();
  }

  /// Returns whether this node could not apply the definition of any table.
  static boolean hasFailures(EngineSql sql) {
    return recordsApplied(sql)
        && sql.query("SELECT 1 FROM __vg_followed WHERE refused IS NOT NULL").exist();
  }

  void clearApplied(String tableIdentity) {
    sql.get("DELETE FROM __vg_followed WHERE tbl = ?1").bindText(1, tableIdentity).run();
  }

  void saveApplied(SchemaElement element, @Nullable String overruled, @Nullable String failure) {
    Statement row = sql.get("INSERT INTO __vg_followed VALUES (?1, ?2, ?3, ?4, ?5, ?6)");
    bind(row, element)
        .bindText(4, element.definition())
        .bindText(5, overruled)
        .bindText(6, failure)
        .run();
  }

  private static Statement bind(Statement row, SchemaElement element) {
    return row.bindText(1, element.table())
        .bindText(2, element.kind().name())
        .bindText(3, element.name());
  }
}
