package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.conflicts.Placeholder;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.UnwrittenCells;
import dev.verdigris.schema.SchemaException.Code;
import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Connection;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Runs a client's DDL statement: validates it, stores the result in the cluster schema, and
/// changes the local tables in the same transaction.
final class DdlExecutor {
  private final Engine engine;
  private final Connection connection;
  private final ClusterTable schemaTable;
  private final LineageTable lineageTable;
  private final Predicate<String> isFileDefined;
  private final TableMaterializer materializer;

  DdlExecutor(
      Engine engine,
      ClusterTable schemaTable,
      Predicate<String> isFileDefined,
      TableMaterializer materializer) {
    this.engine = engine;
    this.connection = engine.sql().connection();
    this.schemaTable = schemaTable;
    this.lineageTable = new LineageTable(engine, schemaTable);
    this.isFileDefined = isFileDefined;
    this.materializer = materializer;
  }

  /// See [ClusterSchema#change].
  List<String> change(ClusterStatement statement, boolean enforcesForeignKeys) {
    if (statement.command() instanceof AlterTable alter && replacesColumn(alter)) {
      for (AlterTable.Change step : alter.changes()) {
        var single =
            new AlterTable(
                alter.ifExists(), alter.schema(), alter.table(), List.of(step), alter.span());
        change(new ClusterStatement(single, statement.table()), enforcesForeignKeys);
      }
      return List.of(statement.table());
    }
    String table = statement.table();
    ParsedSchema.Table local = materializer.localDefinition(table);
    if (local == null && statement.command() instanceof AlterTable) {
      return List.of(); // IF EXISTS
    }
    if (local != null && engine.tables().find(table) == null) {
      alterLocalOrPromote(local, statement);
      return List.of(table);
    }
    if (local != null
        && statement.command() instanceof AlterTable alter
        && DeclaredKeys.isAddedBy(alter, local)) {
      for (AlterTable step : DeclaredKeys.steps(alter)) {
        change(new ClusterStatement(step, table), enforcesForeignKeys);
      }
      return List.of(table);
    }
    schemaTable.createIfMissing();
    ClusterElements elements = schemaTable.elements();
    materializer.loadFailures(schemaTable.applied(), elements);
    if (local != null) {
      materializer.localNames().requireCurrent(local, elements);
      elements = adopt(table, elements);
    }
    ParsedSchema.Table before = withPendingForeignKeys(local, elements);
    ParsedSchema.Table after =
        evaluateAndValidate(before, AddedColumns.withCurrentDefaults(engine, statement), true);
    if (after != null && !after.name().equals(table)) {
      renameTable(table, after, (AlterTable) statement.command(), elements);
      return List.of(table, after.name());
    }
    if (before != null
        && after != null
        && statement.command() instanceof AlterTable alter
        && alter.changes().getFirst() instanceof AlterTable.RenameColumn rename) {
      renameColumn(before, after, rename, elements);
      return List.of(table);
    }
    if (after == null) {
      // If a copy replaces the table, it has the placeholders instead of these values.
      Placeholder.findAll(engine.sql(), Objects.requireNonNull(engine.tables().find(table)))
          .forEach(lost -> engine.recordLostValue(table, lost));
      dropTable(table, enforcesForeignKeys, elements);
      return List.of(table);
    }
    elements = requireParents(after, elements);
    if (before != null) {
      NotNullCheck.checkAll(connection, before, after);
    }
    storeElements(table, TableDecomposer.decompose(after), elements);
    var duplicates = new DuplicateCheck(engine, before == null ? List.of() : List.of(table));
    var violations = new ViolationCheck(engine, before == null ? List.of() : List.of(table));
    materializer.materialize(table, keepDisplacedNames(table, elements));
    if (before != null) {
      AddedColumns.fillRandomDefaults(engine, before, after, UnwrittenCells.Scope.ALL_ROWS);
    }
    completeChange(table, after);
    duplicates.rejectNew();
    violations.rejectNew(List.of(table), _ -> null);
    return List.of(table);
  }

  /// Returns whether a statement drops a column and adds another of the same name, which comparing
  /// the table before and after it would not reveal.
  private static boolean replacesColumn(AlterTable alter) {
    var dropped = new HashSet<String>();
    for (AlterTable.Change change : alter.changes()) {
      if (change instanceof AlterTable.DropColumn drop) {
        dropped.add(drop.column().folded());
      } else if (change instanceof AlterTable.AddColumn add
          && dropped.contains(add.column().name().folded())) {
        return true;
      }
    }
    return false;
  }

  /// Makes displaced tables and columns keep their names if a statement has freed a better one.
  /// Otherwise the statement would rename them as a side effect.
  ///
  /// @param table the table that the statement has changed, by its previous name
  /// @return the updated cluster schema
  private ClusterElements keepDisplacedNames(String table, ClusterElements before) {
    String identity = before.identity(table);
    ClusterElements after = schemaTable.elements();
    Map<String, String> tables = before.naming().tables().movedIn(after.naming().tables());
    Map<String, String> columns =
        before.naming().columns(identity).movedIn(after.naming().columns(identity));
    tables.forEach((other, name) -> schemaTable.rename(other, SchemaElement.Id.TABLE, name));
    columns.forEach(
        (column, name) -> schemaTable.rename(identity, SchemaElement.Id.column(column), name));
    return tables.isEmpty() && columns.isEmpty() ? after : schemaTable.elements();
  }

  private void dropTable(String table, boolean enforcesForeignKeys, ClusterElements before) {
    deleteRows(table, enforcesForeignKeys);
    storeElements(table, List.of(), before);
    ClusterElements elements = keepDisplacedNames(table, before);
    String dropped = elements.naming().tables().nameOf(before.identity(table));
    materializer.materialize(dropped, elements);
    updateChildren(table, elements);
    recordApplied(dropped, elements);
    engine.alterations().finish();
  }

  /// Removes a table that the transaction has created as a copy of another, without retiring its
  /// identity. On a node where the same migration has replaced the table, that is the table's identity.
  ///
  /// @param takesName whether the table is about to get the copy's name
  void eraseCopy(String copy, String table, boolean takesName) {
    ClusterElements elements = schemaTable.elements();
    dropTable(copy, false, elements);
    schemaTable.erase(elements.identity(copy));
    String identity = elements.identity(table);
    lineageTable.linkCopy(
        identity,
        new TableLineage.Copy(
            elements.identity(copy),
            lineageTable.read(elements).lastCopy(identity),
            elements.naming().columns(identity).liveIdentities()));
    if (takesName) {
      lineageTable.restateCopy(identity, elements.identity(copy));
    }
  }

  private void renameTable(
      String table, ParsedSchema.Table after, AlterTable alter, ClusterElements elements) {
    String name = after.name();
    if (ParsedSchema.names(connection).contains(Name.folded(name))) {
      // Let SQLite report the error.
      connection.exec(
          new AlterTable(false, null, alter.table(), alter.changes(), alter.span()).sql());
    }
    if (elements.tables().stream()
        .anyMatch(other -> Name.of(other).is(name) && elements.isLive(other))) {
      throw new SchemaException(
          Code.DEFINED_TWICE, "other nodes already have a table '" + name + "'; use another name");
    }
    rename(table, SchemaElement.Id.TABLE, name, elements);
    materializer.materialize(name, keepDisplacedNames(table, elements));
    completeChange(name, after);
  }

  private void renameColumn(
      ParsedSchema.Table before,
      ParsedSchema.Table after,
      AlterTable.RenameColumn rename,
      ClusterElements elements) {
    String table = before.name();
    String from =
        before.columns().keySet().stream()
            .filter(rename.column()::is)
            .findFirst()
            .orElseThrow(); // SQLite has already validated the name
    Namespace columns = elements.naming().columns(elements.identity(table));
    String identity = columns.identityFor(from);
    String other = columns.resolve(columns.toIdentity(rename.name()));
    if (columns.isLive(other) && !other.equals(identity)) {
      throw new SchemaException(
          Code.DEFINED_TWICE,
          "other nodes already have a column '"
              + rename.name().text()
              + "' in table '"
              + table
              + "'; use another name");
    }
    rename(table, SchemaElement.Id.column(identity), rename.name().text(), elements);
    materializer.materialize(table, keepDisplacedNames(table, elements));
    completeChange(table, after);
  }

  /// Stores the new name of a table or of one of its columns.
  ///
  /// @param id identifies the table or column in terms of identities
  private void rename(String table, SchemaElement.Id id, String name, ClusterElements elements) {
    bindForeignKeys(table, elements);
    schemaTable.rename(elements.identity(table), id, name);
    schemaTable.restateFormerHolders(elements.identity(table), id, name, elements);
  }

  /// Points the foreign keys that reference a table's name at its identity, so that they follow a
  /// rename. They can have another identity if they predate the table.
  private void bindForeignKeys(String table, ClusterElements elements) {
    for (String child : elements.tables()) {
      for (ClusterTable.Stored stored : elements.of(child).values()) {
        if (count(table, stored.element()) > count(elements.identity(table), stored.row())) {
          schemaTable.put(stored.element(), elements);
        }
      }
    }
  }

  /// Counts the foreign keys with which an element references a table.
  private static long count(String parent, SchemaElement element) {
    return ForeignKeyRules.parents(element).stream().filter(name -> name.is(parent)).count();
  }

  /// Returns the definition of a replicated table, as a statement would find it.
  ParsedSchema.Table definitionOf(String table) {
    ParsedSchema.Table local = materializer.localDefinition(table);
    return Objects.requireNonNull(withPendingForeignKeys(local, schemaTable.elements()));
  }

  /// Stores a new definition of a table, without its indexes, but gives the local table another one
  /// until [#finishRedefinition]. The key must stay the same.
  ///
  /// @param interim a `CREATE TABLE` statement with the stored columns of `after`
  void beginRedefinition(ParsedSchema.Table after, String interim) {
    String table = after.name();
    ClusterElements before = schemaTable.elements();
    materializer.loadFailures(schemaTable.applied(), before);
    materializer.localNames().requireCurrent(definitionOf(table), before);
    ClusterElements elements = requireParents(after, adopt(table, before));
    List<SchemaElement> withoutIndexes =
        TableDecomposer.decompose(after).stream()
            .filter(element -> element.kind() != SchemaElement.Kind.INDEX)
            .toList();
    storeElements(table, withoutIndexes, elements, true);
    materializer
        .localNames()
        .nameColumns(table, after.columns().keySet(), keepDisplacedNames(table, elements));
    SchemaChange.applyClusterTable(engine, SchemaText.all("", List.of(interim)));
  }

  /// Gives the local table its new definition. As for a peer's DDL, no row is rejected.
  void finishRedefinition(ParsedSchema.Table after) {
    storeElements(after.name(), TableDecomposer.decompose(after), schemaTable.elements());
    materializer.materialize(after.name(), schemaTable.elements());
    completeChange(after.name(), after);
  }

  /// Completes a client's change: updates the referencing tables and verifies that no element was
  /// omitted.
  ///
  /// @param after the new definition
  private void completeChange(String table, ParsedSchema.Table after) {
    ClusterElements elements = schemaTable.elements();
    updateChildren(table, elements);
    recordApplied(table, elements);
    requireIncluded(TableDecomposer.decompose(after), materializer.compose(table, elements));
    engine.alterations().finish();
  }

  private void updateChildren(String table, ClusterElements elements) {
    for (String other : elements.tables()) {
      if (!other.equals(table)
          && !isFileDefined.test(other)
          && elements.referencesAny(other, Set.of(table))) {
        materializer.materialize(other, elements);
      }
    }
  }

  private void recordApplied(String table, ClusterElements elements) {
    materializer.recordApplied(
        table, elements, schemaTable.applied().get(elements.identity(table)), null);
  }

  /// Alters a local table. Once it has a primary key, it becomes a cluster table with its rows. If
  /// another node has created a table of that name, the missing elements are added to it.
  private void alterLocalOrPromote(ParsedSchema.Table before, ClusterStatement statement) {
    var localTables = new LocalTables(engine);
    if (localTables.tryAlterNatively((AlterTable) statement.command())) {
      return;
    }
    ParsedSchema.Table after =
        Objects.requireNonNull(evaluateAndValidate(before, statement, false));
    if (after.keys().isEmpty()) {
      localTables.replace(before, after);
    } else {
      schemaTable.createIfMissing();
      promote(before, after);
    }
  }

  /// Turns a local table into a cluster table, keeping its rows. If another node has created a
  /// table of that name, the missing elements are added to it.
  ///
  /// @param after the new definition
  private void promote(ParsedSchema.Table before, ParsedSchema.Table after) {
    String table = after.name();
    ClusterElements elements = requireParents(after, schemaTable.elements());
    TableDecomposer.Composed existing = materializer.compose(table, elements);
    if (existing != null && !materializer.parse(existing).hasSameKeyAs(after)) {
      throw new SchemaException(
          Code.TABLE_DIFFERS,
          "other nodes have a table '"
              + table
              + "' with a different primary key; rename the local table with ALTER TABLE … RENAME"
              + " TO …");
    }
    var all = new ArrayList<SchemaElement>();
    if (existing != null) {
      elements.of(table).values().stream()
          .map(ClusterTable.Stored::element)
          .filter(element -> element.definition() != null)
          .forEach(all::add);
    }
    TableDecomposer.decompose(after).stream()
        .filter(element -> all.stream().noneMatch(known -> known.id().equals(element.id())))
        .forEach(all::add);
    storeElements(table, all, elements);
    boolean isNew =
        existing == null
            && engine
                    .tables()
                    .findByIdentity(
                        elements.naming().tables().identityFor(table), after.keys().size())
                == null;
    if (isNew && before.hasSameDefinitionAs(after)) {
      materializer.materialize(table, schemaTable.elements());
    } else {
      new LocalTables(engine)
          .replace(before, after, () -> materializer.materialize(table, schemaTable.elements()));
    }
    completeChange(table, after);
  }

  /// Runs a client's statement on a local table that stays local.
  void alterLocal(ClusterStatement statement) {
    String table = statement.table();
    ParsedSchema.Table local = materializer.localDefinition(table);
    var localTables = new LocalTables(engine);
    if (local != null && !localTables.tryAlterNatively((AlterTable) statement.command())) {
      localTables.replace(local, Objects.requireNonNull(evaluate(local, statement, false)));
    }
  }

  /// Adds to the cluster schema a table that schema files used to define, and likewise the tables
  /// that it references.
  ///
  /// @param elements the current cluster schema
  /// @return the updated cluster schema
  private ClusterElements adopt(String table, ClusterElements elements) {
    ParsedSchema.Table local =
        engine.tables().find(table) == null || isFileDefined.test(table) || elements.isLive(table)
            ? null
            : materializer.localDefinition(table);
    if (local == null) {
      return elements;
    }
    storeElements(table, TableDecomposer.decompose(local), elements);
    return adoptParents(local, schemaTable.elements());
  }

  private ClusterElements adoptParents(ParsedSchema.Table child, ClusterElements elements) {
    ClusterElements known = elements;
    for (Name parent : ForeignKeyRules.parents((CreateTable) Sql.parse(child.sql()))) {
      for (ReplicatedTable table : List.copyOf(engine.tables().present())) {
        known = parent.is(table.name()) ? adopt(table.name(), known) : known;
      }
    }
    return known;
  }

  /// Adopts and validates the tables that a table references.
  ///
  /// @return the updated cluster schema
  /// @throws SchemaException if a foreign key to an existing table is not supported
  private ClusterElements requireParents(ParsedSchema.Table table, ClusterElements known) {
    ClusterElements elements = adoptParents(table, known);
    ForeignKeyRules.checkExistingParents(
        table,
        parent -> {
          if (parent.is(table.name())) {
            return table;
          }
          if (isLocal(parent)) {
            throw new SchemaException(
                Code.FOREIGN_KEY,
                "table '"
                    + table.name()
                    + "' references '"
                    + parent.text()
                    + "', which is a local table; make that table replicated, or remove the foreign"
                    + " key");
          }
          return materializer.parent(parent, elements);
        });
    return elements;
  }

  private boolean isLocal(Name name) {
    String query =
        "SELECT 1 FROM sqlite_schema WHERE type IN ('table', 'view') AND name = ?1 COLLATE NOCASE";
    return connection.query(query, name.text()).exist() && !engine.tables().contains(name.text());
  }

  /// Returns a table including the foreign keys whose parents are still missing, so that altering
  /// it does not drop them.
  private ParsedSchema.@Nullable Table withPendingForeignKeys(
      ParsedSchema.@Nullable Table local, ClusterElements elements) {
    if (local == null
        || elements.parents(local.name()).size()
            == ForeignKeyRules.parents((CreateTable) Sql.parse(local.sql())).size()) {
      return local;
    }
    TableDecomposer.Composed desired = materializer.compose(local.name(), elements);
    return desired == null ? local : materializer.parse(desired);
  }

  private static void requireIncluded(
      List<SchemaElement> created, TableDecomposer.@Nullable Composed desired) {
    for (SchemaElement element : created) {
      if (desired == null || desired.omitted().contains(element.id())) {
        throw new SchemaException(
            Code.DEFINED_TWICE,
            element.id()
                + " of table '"
                + element.table()
                + "' conflicts with changes that other nodes made to the table; use another name");
      }
    }
  }

  /// Evaluates a statement in an empty scratch database.
  ///
  /// @param isReplicated whether the table must stay replicated
  /// @return the resulting table, or null if it is dropped
  private static ParsedSchema.@Nullable Table evaluate(
      ParsedSchema.@Nullable Table before, ClusterStatement statement, boolean isReplicated) {
    try (Connection scratch = Connection.openMemory()) {
      if (before != null) {
        scratch.exec(before.sql());
        before.indexes().values().forEach(scratch::exec);
      }
      if (statement.command() instanceof AlterTable alter) {
        AlterTableEvaluator.run(scratch, statement.table(), isReplicated, alter);
      } else {
        scratch.exec(statement.command().span().text());
      }
      return ParsedSchema.of(scratch).tables().values().stream().findFirst().orElse(null);
    }
  }

  /// Like [#evaluate], and also validates that the result can be replicated.
  private static ParsedSchema.@Nullable Table evaluateAndValidate(
      ParsedSchema.@Nullable Table before, ClusterStatement statement, boolean isReplicated) {
    ParsedSchema.Table after = evaluate(before, statement, isReplicated);
    if (after == null || !isReplicated && after.keys().isEmpty()) {
      return after;
    }
    var statements = new ArrayList<String>(List.of(after.sql()));
    statements.addAll(after.indexes().values());
    return SchemaBuilder.build(SchemaText.all("", statements)).schema().tables().get(after.name());
  }

  /// Deletes all rows of a table that is being dropped, which frees their space on all nodes. User triggers do not fire.
  private void deleteRows(String table, boolean enforcesForeignKeys) {
    dropUserTriggers(table);
    engine.sql().enforceForeignKeys(enforcesForeignKeys);
    connection.exec("DELETE FROM " + Names.quoted(table));
    if (enforcesForeignKeys) {
      connection.checkDeferredForeignKeys();
    }
    engine.sql().enforceForeignKeys(false);
  }

  void dropUserTriggers(String table) {
    engine.sql().triggersOn(table).stream()
        .filter(trigger -> !Names.maintainsClocks(trigger))
        .forEach(trigger -> connection.exec("DROP TRIGGER " + Names.quoted(trigger)));
  }

  /// Stores a table's new elements in the cluster schema. Retained columns keep their identities
  /// and positions.
  private void storeElements(String table, List<SchemaElement> current, ClusterElements elements) {
    storeElements(table, current, elements, false);
  }

  /// @param reorders whether all columns get the positions that they have in `current`
  private void storeElements(
      String table, List<SchemaElement> current, ClusterElements elements, boolean reorders) {
    var existing = new LinkedHashMap<>(elements.of(table));
    existing.values().removeIf(stored -> stored.element().definition() == null);
    if (!elements.identity(table).equals(elements.naming().tables().identityFor(table))) {
      existing.clear(); // they were added concurrently with the drop of an earlier table
    }
    long last =
        existing.values().stream().mapToLong(stored -> stored.element().position()).max().orElse(0);
    for (SchemaElement element : current) {
      ClusterTable.Stored stored = existing.remove(element.id());
      long position =
          reorders
              ? element.position()
              : stored != null
                  ? stored.element().position()
                  : element.kind() == SchemaElement.Kind.COLUMN ? ++last : 0;
      if (stored == null
          || !Objects.equals(stored.element().definition(), element.definition())
          || stored.element().position() != position) {
        schemaTable.put(
            new SchemaElement(
                table, element.kind(), element.name(), position, element.definition()),
            elements);
      }
    }
    // Without the table's own element, these are early arrivals from a node that also created it.
    if (elements.of(table).containsKey(SchemaElement.Id.TABLE)) {
      existing.values().forEach(stored -> drop(stored, current.isEmpty(), elements));
    }
  }

  private void drop(ClusterTable.Stored stored, boolean dropsTable, ClusterElements elements) {
    SchemaElement row = stored.row();
    schemaTable.drop(row, elements);
    if (!dropsTable || row.kind() == SchemaElement.Kind.TABLE) {
      lineageTable.recordRemoval(row, elements);
    }
  }
}
