package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.merge.TableDrops;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Identities;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sql.Name;
import dev.verdigris.sqlite.Statement;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Accesses two internal tables, both created on first use. A replicated one stores the cluster
/// schema, with one row per [SchemaElement]. A local one records which definitions this node last
/// applied. Both refer to tables and columns by identity; see [ClusterNames].
///
/// The replicated table has two more kinds of row for a table or column: its latest name if it
/// was renamed, and a mark if it was dropped for good. [LineageTable] has the rows that relate tables.
///
/// Versions can arrive in any order. A statement that reuses a name therefore also
/// [restates][#restateFormerHolders] the drops and renames that have freed it.
final class ClusterTable {
  static final String NAME = TableDrops.SCHEMA_TABLE;
  private static final int KEY_COLUMNS = 3;

  /// `past` lists the definitions that the current one replaced, so that a node can distinguish a
  /// successor of its own definition from a concurrent one. In the row of a name, it lists the
  /// names that renames have given, including the latest.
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

  static final String SEPARATOR = "\u001f";

  /// Appended to an element's kind in the row that holds its name.
  private static final String RENAMED = " NAME";

  /// Appended to an element's kind in the row that retires it.
  static final String RETIRED = " DROPPED";

  /// Appended to an element's kind, with the copy of the table's last rebuild, in the row that counts
  /// how often a client has dropped that very element since, and not its table.
  private static final String REMOVED_AFTER = " REMOVED AFTER ";

  /// Appended to an element's kind, with the identity of an element that had its name before, in the
  /// row that restates the drop of that element.
  static final String AFTER_DROP = " AFTER DROP ";

  /// Like [#AFTER_DROP], for a rename. The row holds the new name.
  static final String AFTER_RENAME = " AFTER RENAME ";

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
                      split(past)));
      case RENAMED -> {
        table.renames().compute(id, (_, _) -> definition);
        table.pastNames().put(id, split(past));
      }
      case RETIRED -> table.retired().add(id);
      default -> { // Others are restatements, or written by another version.
        if (attribute.startsWith(REMOVED_AFTER)) {
          table
              .removals()
              .computeIfAbsent(id, _ -> new TreeMap<>())
              .put(attribute.substring(REMOVED_AFTER.length()), row.columnLong(4));
        }
      }
    }
  }

  static List<String> split(@Nullable String list) {
    return list == null ? List.of() : List.of(list.split(SEPARATOR, -1));
  }

  /// Encodes the latest entries of a list.
  private static @Nullable String joinLatest(List<String> list) {
    return list.isEmpty()
        ? null
        : String.join(SEPARATOR, list.subList(Math.max(0, list.size() - PAST_MAX), list.size()));
  }

  /// Stores a definition that is given in terms of names. A table or column that is not live in
  /// `elements` gets a new identity.
  void put(SchemaElement element, ClusterElements elements) {
    SchemaElement row = elements.naming().toIdentities(element);
    if (row.kind() == SchemaElement.Kind.INDEX
        || elements.naming().rows(row.table()).definition(row.id()) != null) {
      write(row, elements);
      return;
    }
    String name = row.kind() == SchemaElement.Kind.TABLE ? element.table() : element.name();
    requireKnownHistory(row, name, elements);
    write(row, elements);
    restateFormerHolders(row.table(), row.id(), name, elements);
  }

  /// Rejects a new table or column if this node has received only a part of the DDL on the last one that
  /// was created under that name, or on one that was renamed to it. The client may be replaying that DDL,
  /// and would get another identity than the cluster has.
  private void requireKnownHistory(SchemaElement row, String name, ClusterElements elements) {
    boolean isTable = row.kind() == SchemaElement.Kind.TABLE;
    Stream<String> identities =
        isTable
            ? elements.naming().tableIdentities().stream()
            : elements.naming().rows(row.table()).columnsOldestFirst().stream();
    boolean isKnown =
        identities
            .filter(identity -> Name.of(name).is(Identities.initialName(identity)))
            .filter(identity -> !isTable || !isErasedCopy(identity))
            .max(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()))
            .map(last ->
                isTable
                    ? isComplete(last, SchemaElement.Id.TABLE, elements)
                    : isComplete(row.table(), SchemaElement.Id.column(last), elements))
            .orElse(true);
    if (!isKnown || hasIncompleteRenamedHolder(row, name, elements)) {
      throw new SchemaException(
          SchemaException.Code.DEFINED_TWICE,
          "other nodes have had a "
              + (isTable ? "table" : "column")
              + " '"
              + name
              + "', but this node has received only a part of its history; try again when it has"
              + " caught up, or create it under another name and rename it");
    }
  }

  /// Returns whether a table or column was renamed to `name`, and this node has neither its drop nor its
  /// definition. It may then be live on other nodes.
  private boolean hasIncompleteRenamedHolder(
      SchemaElement row, String name, ClusterElements elements) {
    if (row.kind() == SchemaElement.Kind.TABLE) {
      return elements.naming().tableIdentities().stream()
          .anyMatch(table ->
              isIncompleteHolder(table, SchemaElement.Id.TABLE, name, elements)
                  && !isErasedCopy(table));
    }
    return elements.naming().rows(row.table()).renames().keySet().stream()
        .filter(id -> id.kind() == row.kind())
        .anyMatch(column -> isIncompleteHolder(row.table(), column, name, elements));
  }

  private boolean isIncompleteHolder(
      String identity, SchemaElement.Id id, String name, ClusterElements elements) {
    ClusterNames.Rows table = elements.naming().rows(identity);
    String newName = table.renames().get(id);
    return newName != null
        && Name.of(name).is(newName)
        && !table.retired().contains(id)
        && !isComplete(identity, id, elements);
  }

  /// Returns whether this node has an element's creation, which alone writes its position, and also
  /// its definition or drop. Sync omits a definition that a later version has overwritten.
  private boolean isComplete(String identity, SchemaElement.Id id, ClusterElements elements) {
    ClusterNames.Rows table = elements.naming().rows(identity);
    ClusterNames.Row row = table.elements().get(id);
    String query =
        "SELECT 1 FROM "
            + NAME
            + " WHERE tbl = ?1 AND kind = ?2 AND name = ?3 AND position IS NOT NULL";
    return row != null
        && (row.element().definition() != null
            || !row.past().isEmpty()
            || table.retired().contains(id))
        && sql.query(query, identity, id.kind().name(), id.name()).exist();
  }

  /// Returns whether a rebuild in place has [used up][LineageTable#linkCopy] an identity.
  private boolean isErasedCopy(String identity) {
    String query = "SELECT 1 FROM " + NAME + " WHERE kind = ?1 AND name = ?2";
    String kind = SchemaElement.Kind.TABLE + AFTER_RENAME + identity;
    return sql.query(query, kind, LineageTable.COPIED_TO).exist();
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
    List<Namespace.Entry> holders =
        names.formerHolders(name).stream()
            .filter(holder -> !holder.identity().equals(isTable ? tableIdentity : id.name()))
            .limit(FORMER_HOLDERS_MAX)
            .toList();
    for (Namespace.Entry holder : holders) {
      writeAttribute(tableIdentity, id, restatementOf(holder), holder.requestedName());
    }
    if (isTable && !holders.isEmpty()) {
      new LineageTable(engine, this).recordPredecessor(tableIdentity, holders, elements);
    }
  }

  static String restatementOf(Namespace.Entry holder) {
    return (holder.isRetired() ? AFTER_DROP : AFTER_RENAME) + holder.identity();
  }

  /// Drops an element. Unless identities are being reused, a table or column is also retired, so
  /// that no concurrent change to its definition can bring it back.
  ///
  /// @param row the element in terms of identities
  void drop(SchemaElement row, ClusterElements elements) {
    write(row.withDefinition(null), elements);
    if (row.kind() != SchemaElement.Kind.INDEX) {
      String mark =
          row.kind() == SchemaElement.Kind.TABLE
              ? TableLineage.markOfDrop(
                  elements.naming().rows(row.table()).renames().containsKey(row.id()),
                  successorOf(row.table(), elements))
              : "";
      writeAttribute(row.table(), row.id(), RETIRED, mark);
      tablesWithIdentity(row.table()).forEach(engine.replacedWrites()::addTable);
    }
  }

  /// Records how often a client has dropped an element since the rebuild with this copy.
  void markRemoved(String identity, SchemaElement.Id id, String copy, long count) {
    writeAttribute(identity, id, REMOVED_AFTER + copy, Long.toString(count));
  }

  /// Records the values of an heir's table or column that a client's drop of its counterpart had not seen.
  void recordDroppedWrites(
      Split split, SchemaElement.Id removed, SchemaElement.Id ofHeir, ClusterNames naming) {
    naming.rows(split.dropped()).removals().getOrDefault(removed, Map.of()).keySet().stream()
        .filter(split::isBaseOrLater)
        .findFirst()
        .map(copy ->
            Stream.of(split.dropped(), removed.kind() + REMOVED_AFTER + copy, removed.name()))
        .map(key -> new RowKey(NAME, PackedKey.pack(key.<SqlValue>map(SqlValue::of).toList())))
        .ifPresent(drop -> recordDrop(drop, split.heir(), ofHeir, _ -> false));
  }

  /// Returns the identity of another table that has the name which a table had before its latest rename.
  @Nullable String successorOf(String identity, ClusterElements elements) {
    ClusterNames.Rows rows = elements.naming().rows(identity);
    if (rows.pastNames().getOrDefault(SchemaElement.Id.TABLE, List.of()).isEmpty()) {
      return null;
    }
    List<String> names = rows.namesOf(SchemaElement.Id.TABLE, Identities.initialName(identity));
    String previous = names.get(names.size() - 2);
    return elements.isLive(previous) && !elements.identity(previous).equals(identity)
        ? elements.identity(previous)
        : null;
  }

  /// Deletes the rows of a table that the current transaction has created. The transaction must end
  /// with [Engine#omitDroppedTable].
  void erase(String identity) {
    sql.get("DELETE FROM " + NAME + " WHERE tbl = ?1").bindText(1, identity).run();
    clearApplied(identity);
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
        if (kind == SchemaElement.Kind.TABLE) {
          droppedTables.add(keyText(row, 0));
        }
        recordDrop(
            row, keyText(row, 0), new SchemaElement.Id(kind, keyText(row, 2)), isFileDefined);
      }
    }
  }

  /// @param drop the row of this table that the dropping version has written
  private void recordDrop(
      RowKey drop, String identity, SchemaElement.Id id, Predicate<String> isFileDefined) {
    boolean isTable = id.kind() == SchemaElement.Kind.TABLE;
    for (ReplicatedTable table : tablesWithIdentity(identity)) {
      int column = isTable ? -1 : table.columnWithIdentity(id.name());
      if ((isTable || column >= 0) && !isFileDefined.test(table.name())) {
        engine.schemaDiscards().recordDrop(drop, table, column);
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
    String where = " WHERE tbl = ?1 AND kind = ?2 AND name = ?3";
    String kind = id.kind() + RENAMED;
    var names = new ArrayList<String>();
    sql.query("SELECT past, definition FROM " + NAME + where, tableIdentity, kind, id.name())
        .map(row -> withLast(split(row.columnText(0)), row.columnText(1)))
        .forEach(names::addAll);
    writeAttribute(tableIdentity, id, RENAMED, name);
    sql.get("UPDATE " + NAME + " SET past = ?4" + where)
        .bindText(1, tableIdentity)
        .bindText(2, kind)
        .bindText(3, id.name())
        .bindText(4, joinLatest(withLast(names, name)))
        .run();
  }

  private static List<String> withLast(List<String> list, @Nullable String last) {
    return last == null || !list.isEmpty() && list.getLast().equals(last)
        ? list
        : Stream.concat(list.stream(), Stream.of(last)).toList();
  }

  void writeAttribute(String table, SchemaElement.Id id, String attribute, String value) {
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
      past = Stream.concat(past.stream(), Stream.of(before.element().definition())).toList();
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
    row.bindText(6, joinLatest(past)).run();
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
