package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.conflicts.Conflict;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.schema.SchemaException.Code;
import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Runs a client's DDL statement: validates it, stores the result in the cluster schema, and
/// changes the local tables in the same transaction.
final class DdlExecutor {
  private final Engine engine;
  private final Connection connection;
  private final ClusterTable schemaTable;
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
    this.isFileDefined = isFileDefined;
    this.materializer = materializer;
  }

  /// See [ClusterSchema#change].
  List<String> change(ClusterStatement statement, boolean enforcesForeignKeys) {
    String table = statement.table();
    ParsedSchema.Table local = materializer.localDefinition(table);
    if (local == null && statement.command() instanceof AlterTable) {
      return List.of(); // IF EXISTS
    }
    if (local != null && engine.tables().find(table) == null) {
      alterLocalOrPromote(local, statement);
      return List.of(table);
    }
    schemaTable.createIfMissing();
    materializer.loadFailures(schemaTable.applied());
    ClusterElements elements = adopt(table, schemaTable.elements());
    ParsedSchema.Table before = withPendingForeignKeys(local, elements);
    ParsedSchema.Table after =
        evaluateAndValidate(before, AddedColumns.withCurrentDefaults(engine, statement), true);
    if (after != null && !after.name().equals(table)) {
      rename(table, after, (AlterTable) statement.command());
      return List.of(table, after.name());
    }
    if (before != null
        && after != null
        && statement.command() instanceof AlterTable alter
        && alter.changes().getFirst() instanceof AlterTable.RenameColumn rename) {
      renameColumn(before, after, alter, rename);
      return List.of(table);
    }
    if (after != null) {
      elements = requireParents(after, elements);
    }
    if (after == null) {
      deleteRows(table, enforcesForeignKeys);
    } else if (before != null) {
      NotNullCheck.checkAll(connection, before, after);
    }
    storeElements(table, after == null ? List.of() : TableDecomposer.decompose(after), elements);
    var duplicates = new DuplicateCheck(engine, before == null ? List.of() : List.of(table));
    var violations = new ViolationCheck(engine, before == null ? List.of() : List.of(table));
    materializer.materialize(table, schemaTable.elements());
    if (before != null && after != null) {
      AddedColumns.fillRandomDefaults(engine, before, after);
    }
    completeChange(table, after);
    duplicates.rejectNew();
    violations.rejectNew(List.of(table), _ -> null);
    return List.of(table);
  }

  /// Renames a table. Peers identify rows by table name, so they see a new table with all the rows
  /// and a drop of the old one. SQLite updates this node's indexes, triggers, views and local
  /// tables.
  private void rename(String table, ParsedSchema.Table after, AlterTable alter) {
    String name = after.name();
    requireNoUniqueConflicts(table, null);
    ClusterElements elements = schemaTable.elements();
    if (engine.tables().find(name) == null
        && elements.tables().stream()
            .anyMatch(
                other ->
                    !other.equals(table) && Name.of(other).is(name) && elements.isLive(other))) {
      throw new SchemaException(
          Code.DEFINED_TWICE, "other nodes already have a table '" + name + "'; use another name");
    }
    rewriteForeignKeys(
        table,
        elements,
        reference ->
            new Constraint.ForeignKey(
                reference.columns(),
                Name.inQuotes(name),
                reference.keys(),
                reference.rules(),
                reference.span()));
    storeElements(table, List.of(), elements);
    materializer.recordApplied(table, schemaTable.elements().of(table), null, null);
    engine.alterations().makeLocal(Objects.requireNonNull(engine.tables().find(table)));
    connection.exec(nativeSql(alter));
    UserTriggers.renameKeyTarget(connection, table, name);
    promote(
        Objects.requireNonNull(ParsedSchema.of(connection, name::equals).tables().get(name)),
        after);
  }

  private static String nativeSql(AlterTable alter) {
    return new AlterTable(false, null, alter.table(), alter.changes(), alter.span()).sql();
  }

  /// Renames a column. Peers see a new column with the old one's position and values.
  private void renameColumn(
      ParsedSchema.Table before,
      ParsedSchema.Table after,
      AlterTable alter,
      AlterTable.RenameColumn rename) {
    String table = before.name();
    String from =
        before.columns().keySet().stream()
            .filter(rename.column()::is)
            .findFirst()
            .orElseThrow(); // SQLite has already validated the name
    String to = rename.name().text();
    ReplicatedTable local = Objects.requireNonNull(engine.tables().find(table));
    if (before.keys().contains(from) && local.columns().contains(to)) {
      throw new SchemaException(
          Code.KEY_REPLACED,
          "other nodes have a column '"
              + to
              + "' of table '"
              + table
              + "' that is not part of its primary key; use another name");
    }
    requireNoUniqueConflicts(table, from);
    ClusterElements elements = schemaTable.elements();
    rewriteForeignKeys(
        table,
        elements,
        reference ->
            new Constraint.ForeignKey(
                reference.columns(),
                reference.table(),
                reference.keys().stream().map(key -> key.is(from) ? rename.name() : key).toList(),
                reference.rules(),
                reference.span()));
    ClusterTable.Stored previous =
        Objects.requireNonNull(
            elements.of(table).get(new SchemaElement.Id(SchemaElement.Kind.COLUMN, from)));
    List<SchemaElement> current = TableDecomposer.decompose(after);
    current.stream()
        .filter(element -> element.id().equals(new SchemaElement.Id(SchemaElement.Kind.COLUMN, to)))
        .forEach(
            element ->
                schemaTable.put(
                    element.withPosition(previous.element().position()),
                    elements.of(table).get(element.id())));
    storeElements(table, current, schemaTable.elements());
    engine.alterations().renameColumn(local, from, to, nativeSql(alter));
    engine.alterations().reloadTables();
    materializer.materialize(table, schemaTable.elements());
    completeChange(table, after);
  }

  /// Rejects a rename while a row has a unique conflict, because its placeholder would be
  /// replicated as a real value.
  ///
  /// @param column the column to check, or null for all
  private void requireNoUniqueConflicts(String table, @Nullable String column) {
    engine.conflicts().ofTable(Conflict.Kind.UNIQUE, table).stream()
        .filter(
            conflict -> column == null || List.of(conflict.columns().split(", ")).contains(column))
        .findFirst()
        .ifPresent(
            conflict -> {
              throw new SchemaException(
                  Code.ROWS_DO_NOT_FIT,
                  "the row with key "
                      + Keys.values(conflict.row().key())
                      + " of table '"
                      + table
                      + "' has an unresolved UNIQUE conflict on "
                      + conflict.columns()
                      + "; change the value in one of the two rows first",
                  null,
                  ResultCode.CONSTRAINT_UNIQUE);
            });
  }

  /// Rewrites the foreign keys with which other cluster tables reference a table.
  private void rewriteForeignKeys(
      String table, ClusterElements elements, UnaryOperator<Constraint.ForeignKey> change) {
    for (String other : elements.tables()) {
      if (other.equals(table) || isFileDefined.test(other)) {
        continue;
      }
      for (ClusterTable.Stored stored : elements.of(other).values()) {
        if (ForeignKeyRules.parents(stored.element()).stream().anyMatch(Name.of(table)::is)) {
          schemaTable.put(
              ForeignKeyRules.rewrite(
                  stored.element(),
                  reference -> reference.table().is(table) ? change.apply(reference) : reference),
              stored);
        }
      }
    }
  }

  /// Completes a client's change: updates the referencing tables and verifies that no element was
  /// omitted.
  ///
  /// @param after the new definition, or null if the table was dropped
  private void completeChange(String table, ParsedSchema.@Nullable Table after) {
    ClusterElements elements = schemaTable.elements();
    for (String other : elements.tables()) {
      if (!other.equals(table)
          && !isFileDefined.test(other)
          && elements.referencesAny(other, Set.of(table))) {
        materializer.materialize(other, elements);
      }
    }
    materializer.recordApplied(table, elements.of(table), schemaTable.applied().get(table), null);
    if (after != null) {
      requireIncluded(TableDecomposer.decompose(after), materializer.compose(table, elements));
    }
    engine.alterations().finish();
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
    boolean isNew = existing == null && engine.tables().find(table, after.keys().size()) == null;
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
    try (Statement row =
        connection.prepare(
            "SELECT 1 FROM sqlite_schema WHERE type IN "
                + "('table', 'view') AND name = ?1 COLLATE NOCASE")) {
      return row.bindText(1, name.text()).step() && !engine.tables().contains(name.text());
    }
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

  /// Deletes all rows of a table that is being dropped, so that a new table of the same name starts
  /// empty, as in any database. User triggers do not fire.
  private void deleteRows(String table, boolean enforcesForeignKeys) {
    var triggers = new ArrayList<String>();
    try (Statement names =
        connection.prepare(
            "SELECT name FROM sqlite_schema "
                + "WHERE type = 'trigger' AND tbl_name = ?1 COLLATE NOCASE")) {
      names.bindText(1, table);
      while (names.step()) {
        triggers.add(Objects.requireNonNull(names.columnText(0)));
      }
    }
    triggers.stream()
        .filter(trigger -> !Names.maintainsClocks(trigger))
        .forEach(trigger -> connection.exec("DROP TRIGGER " + Names.quoted(trigger)));
    engine.sql().enforceForeignKeys(enforcesForeignKeys);
    connection.exec("DELETE FROM " + Names.quoted(table));
    if (enforcesForeignKeys) {
      connection.checkDeferredForeignKeys();
    }
    engine.sql().enforceForeignKeys(false);
  }

  /// Stores a table's new elements in the cluster schema. Retained columns keep their positions.
  private void storeElements(String table, List<SchemaElement> current, ClusterElements elements) {
    Map<SchemaElement.Id, ClusterTable.Stored> existing = elements.of(table);
    long last =
        existing.values().stream()
            .map(ClusterTable.Stored::element)
            .filter(element -> element.definition() != null)
            .mapToLong(SchemaElement::position)
            .max()
            .orElse(0);
    var removed = new ArrayList<>(existing.keySet());
    for (SchemaElement element : current) {
      ClusterTable.Stored stored = existing.get(element.id());
      removed.remove(element.id());
      long position =
          stored != null && stored.element().definition() != null
              ? stored.element().position()
              : element.kind() == SchemaElement.Kind.COLUMN ? ++last : 0;
      schemaTable.put(
          new SchemaElement(table, element.kind(), element.name(), position, element.definition()),
          stored);
    }
    for (SchemaElement.Id id : removed) {
      ClusterTable.Stored stored = Objects.requireNonNull(existing.get(id));
      if (stored.element().definition() != null) {
        schemaTable.put(stored.element().dropped(), stored);
      }
    }
  }
}
