package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.conflicts.Conflict;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.schema.SchemaRefused.Code;
import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Sql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Manages the tables that clients create, alter and drop with DDL, across all nodes.
///
/// Their definitions are rows of an internal replicated table, so they are merged, sent and stored
/// like any other rows. A client's statement changes those rows and the local tables in the same
/// transaction. Another node that merges the rows then [reconciles][#reconcile] its tables.
/// Everything runs within the current transaction, while local writes are being captured.
public final class ClusterSchema {
  /// The origin that messages give for statements from the cluster schema.
  private static final String ORIGIN = "the cluster's schema";

  private final Engine engine;
  private final Connection connection;
  private final ClusterTable schemaTable;
  private final Predicate<String> isFileDefined;

  /// The tables whose definition could not be applied on this node, with the reason.
  private final SortedMap<String, String> failures = new TreeMap<>();

  /// Caches composed tables, which one statement requests several times.
  private final Map<CompositionKey, Optional<TableDecomposer.Composed>> compositions =
      new HashMap<>();

  private final Map<TableDecomposer.Composed, ParsedSchema.Table> parsedTables = new HashMap<>();

  /// Creates an instance for one statement or reconciliation.
  ///
  /// @param isFileDefined tests whether schema files manage a table
  public ClusterSchema(Engine engine, Predicate<String> isFileDefined) {
    this.engine = engine;
    this.connection = engine.sql().connection();
    this.schemaTable = new ClusterTable(engine);
    this.isFileDefined = isFileDefined;
  }

  /// Returns whether a merge has changed the cluster schema.
  ///
  /// @param touched the names of the tables that the merge changed
  public static boolean isTouched(Tables tables, Collection<String> touched) {
    return ClusterTable.isKnown(tables)
        && (!ClusterTable.isPresent(tables) || touched.contains(ClusterTable.NAME));
  }

  /// Makes the local tables match the cluster schema. A table that cannot be changed stays as it is,
  /// and is retried next time.
  ///
  /// @param filesChanged whether schema files may have changed tables that cluster tables reference
  public SchemaChange.Outcome follow(boolean filesChanged) {
    if (!ClusterTable.isKnown(engine.tables())) {
      return SchemaChange.Outcome.of(List.of(), List.of());
    }
    boolean isNew = schemaTable.createIfMissing();
    ClusterElements elements = schemaTable.elements();
    SortedMap<String, Map<SchemaElement.Id, ClusterTable.Applied>> before = schemaTable.applied();
    Set<String> recheck = tablesToRecheck(elements);
    Set<String> changedElsewhere =
        elements.tables().stream()
            .filter(
                table ->
                    !isFileDefined.test(table)
                        && (recheck.contains(table)
                            || needsReconciling(table, elements, before.get(table))))
            .collect(Collectors.toSet());
    // Drop tables first, because their names may be reused.
    List<String> pending =
        elements.tables().stream()
            .filter(
                table ->
                    changedElsewhere.contains(table)
                        || !isFileDefined.test(table)
                            && (elements.referencesAny(table, changedElsewhere)
                                || filesChanged && referencesNonClusterTable(table, elements)))
            .sorted(Comparator.comparing(elements::shouldExist))
            .toList();
    loadFailures(before);
    Set<String> failedBefore = Set.copyOf(failures.keySet());
    var changed = new LinkedHashSet<String>();
    var overruled = new ArrayList<String>();
    for (String table : pending) {
      overruled.addAll(reconcileTable(table, elements, before.get(table), changed));
    }
    // A foreign key is created only if its parent could be, so revisit the children of tables whose
    // status changed.
    Set<String> statusChanged =
        Stream.concat(failedBefore.stream(), failures.keySet().stream())
            .filter(table -> !failedBefore.contains(table) || !failures.containsKey(table))
            .collect(Collectors.toSet());
    pending.stream()
        .filter(table -> elements.referencesAny(table, statusChanged))
        .forEach(table -> reconcileTable(table, elements, before.get(table), changed));
    failures.keySet().retainAll(pending);
    if (isNew || !changed.isEmpty()) {
      engine.alterations().finish();
    }
    return new SchemaChange.Outcome(List.copyOf(changed), List.of(), Map.of(), failures, overruled);
  }

  /// Makes one table match the cluster schema, or leaves it unchanged on failure.
  ///
  /// @param completeChange receives the table's name if anything changed
  /// @return the definitions that were overruled
  private List<String> reconcileTable(
      String table,
      ClusterElements elements,
      @Nullable Map<SchemaElement.Id, ClusterTable.Applied> before,
      Set<String> changed) {
    failures.remove(table);
    engine.savepoint(ORIGIN);
    try {
      dropClashingIndexes(table, elements);
      if (materialize(table, elements)) {
        changed.add(table);
      }
      if (elements.isLive(table) && !elements.shouldExist(table)) {
        failures.put(
            table,
            "another node concurrently created a table whose name differs only in case; use that"
                + " table. The rows of this one are kept in shadow storage");
      }
    } catch (SchemaRefused e) {
      engine.rollbackTo(ORIGIN);
      engine.schemaUndone();
      failures.put(table, e.problem());
    }
    engine.release(ORIGIN);
    return recordApplied(table, elements.of(table), before, failures.get(table));
  }

  private void loadFailures(Map<String, Map<SchemaElement.Id, ClusterTable.Applied>> applied) {
    applied.forEach(
        (table, elements) ->
            elements
                .values()
                .forEach(
                    element -> {
                      String reason = element.failure();
                      if (reason != null) {
                        failures.put(table, reason);
                      }
                    }));
  }

  /// Returns whether a cluster table or index is missing locally although its name is free. This
  /// happens when a client drops the local object that had the name.
  public boolean isBehind() {
    if (!ClusterTable.isPresent(engine.tables())) {
      return false;
    }
    Set<String> used = ParsedSchema.names(connection);
    ClusterElements elements = schemaTable.elements();
    return elements.tables().stream()
        .filter(elements::isLive)
        .filter(table -> !isFileDefined.test(table))
        .anyMatch(
            table ->
                !used.contains(Name.of(table).folded())
                    || elements
                        .indexes(table)
                        .filter(index -> !used.contains(Name.of(index).folded()))
                        .anyMatch(index -> hasIndex(table, index, elements)));
  }

  /// Returns whether the local table may differ from the cluster schema.
  private boolean needsReconciling(
      String table,
      ClusterElements elements,
      @Nullable Map<SchemaElement.Id, ClusterTable.Applied> before) {
    if (before == null || elements.shouldExist(table) && engine.tables().find(table) == null) {
      return true;
    }
    return before.values().stream().anyMatch(element -> element.failure() != null)
        || elements.of(table).values().stream()
            .map(ClusterTable.Stored::element)
            .anyMatch(
                element -> {
                  ClusterTable.Applied known = before.get(element.id());
                  return known == null || !Objects.equals(known.definition(), element.definition());
                });
  }

  /// Returns the tables that lack an index locally or are involved in a name clash, since the owner
  /// of a name may have changed.
  private Set<String> tablesToRecheck(ClusterElements elements) {
    Map<String, Map<String, String>> local = ParsedSchema.indexes(connection);
    var recheck = new HashSet<>(elements.tablesWithNameClash());
    elements.tables().stream()
        .filter(elements::isLive)
        .filter(
            table ->
                !local
                    .getOrDefault(table, Map.of())
                    .keySet()
                    .containsAll(elements.indexes(table).toList()))
        .forEach(recheck::add);
    return recheck;
  }

  /// Creates, alters or drops a local table to match the cluster schema.
  ///
  /// @return whether anything changed
  /// @throws SchemaException if that is impossible. The caller must roll back its effects
  private boolean materialize(String table, ClusterElements elements) {
    TableDecomposer.Composed desired = compose(table, elements);
    if (desired != null) {
      return SchemaChange.applyClusterTable(
          engine,
          SchemaText.all(ORIGIN, omitUnresolvedForeignKeys(desired.statements(), elements)));
    }
    boolean exists = engine.tables().find(table) != null;
    if (exists) {
      SchemaChange.drop(engine, table);
    }
    return exists;
  }

  /// Drops other tables' indexes whose names this table or its indexes need. They are due to be
  /// dropped anyway, but their tables may be processed later.
  private void dropClashingIndexes(String table, ClusterElements elements) {
    if (!elements.shouldExist(table)) {
      return;
    }
    for (String other : elements.tables()) {
      if (other.equals(table) || isFileDefined.test(other)) {
        continue;
      }
      List<String> clashing =
          elements.of(other).keySet().stream()
              .filter(element -> element.kind() == SchemaElement.Kind.INDEX)
              .map(SchemaElement.Id::name)
              .filter(index -> elements.names(table).anyMatch(Name.of(index)::is))
              .filter(index -> !hasIndex(other, index, elements))
              .toList();
      if (!clashing.isEmpty()) {
        SchemaChange.dropIndexes(engine, other, clashing);
      }
    }
  }

  private boolean hasIndex(String table, String index, ClusterElements elements) {
    TableDecomposer.Composed desired = compose(table, elements);
    return desired != null && parse(desired).indexes().containsKey(index);
  }

  /// Composes a table, or returns null if it should not exist. If two indexes share a name, the one
  /// whose table sorts first wins. A table wins over an index of the same name.
  private TableDecomposer.@Nullable Composed compose(String table, ClusterElements elements) {
    if (!elements.shouldExist(table)) {
      return null;
    }
    Set<String> taken = elements.takenIndexNames(table);
    var key =
        new CompositionKey(
            elements.of(table).values().stream().map(ClusterTable.Stored::element).toList(), taken);
    Optional<TableDecomposer.Composed> known = compositions.get(key);
    if (known == null) {
      known =
          Optional.ofNullable(
              TableDecomposer.compose(key.elements(), index -> !taken.contains(index)));
      compositions.put(key, known);
    }
    return known.orElse(null);
  }

  /// The inputs that determine a composed table.
  ///
  /// @param taken its index names that belong to a table or to another table's index
  private record CompositionKey(List<SchemaElement> elements, Set<String> taken) {}

  /// Returns whether a table references one that was not created with DDL.
  private boolean referencesNonClusterTable(String table, ClusterElements elements) {
    return elements.parents(table).stream()
        .anyMatch(
            parent ->
                elements.tables().stream()
                    .noneMatch(
                        known ->
                            parent.is(known)
                                && !isFileDefined.test(known)
                                && elements.isLive(known)));
  }

  /// Omits, on all nodes, each foreign key until a suitable parent table exists. Otherwise SQLite
  /// would reject every write to the child.
  private List<String> omitUnresolvedForeignKeys(
      List<String> statements, ClusterElements elements) {
    var table = (CreateTable) Sql.parse(statements.getFirst());
    if (ForeignKeyRules.parents(table).isEmpty()) {
      return statements;
    }
    var adjusted = new ArrayList<>(statements);
    adjusted.set(
        0,
        ForeignKeyRules.withSupportedForeignKeys(table, parent -> parent(parent, elements)).sql());
    return adjusted;
  }

  /// Resolves a parent table. It returns the local definition if the table comes from schema files
  /// or could not be changed, and the cluster's definition otherwise.
  private ParsedSchema.@Nullable Table parent(Name name, ClusterElements elements) {
    String fileTable =
        engine.tables().present().stream()
            .map(ReplicatedTable::name)
            .filter(
                table ->
                    name.is(table)
                        && !Names.isInternal(table)
                        && (isFileDefined.test(table) || !elements.tables().contains(table)))
            .findFirst()
            .orElse(null);
    if (fileTable != null) {
      return localDefinition(fileTable);
    }
    ParsedSchema.Table desired = clusterDefinition(name, elements);
    return desired == null || !failures.containsKey(desired.name())
        ? desired
        : engine.tables().find(desired.name()) == null ? null : localDefinition(desired.name());
  }

  private ParsedSchema.@Nullable Table localDefinition(String table) {
    return ParsedSchema.of(connection, table::equals).tables().get(table);
  }

  private ParsedSchema.@Nullable Table clusterDefinition(Name name, ClusterElements elements) {
    return elements.tables().stream()
        .filter(name::is)
        .map(
            table -> {
              TableDecomposer.Composed desired = compose(table, elements);
              return desired == null ? null : parse(desired);
            })
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  private ParsedSchema.Table parse(TableDecomposer.Composed composed) {
    return parsedTables.computeIfAbsent(
        composed,
        desired ->
            SchemaBuilder.build(SchemaText.all(ORIGIN, desired.statements()))
                .schema()
                .tables()
                .values()
                .iterator()
                .next());
  }

  /// Records the definitions that were applied to a table.
  ///
  /// @return the definitions that were overruled
  private List<String> recordApplied(
      String table,
      Map<SchemaElement.Id, ClusterTable.Stored> elements,
      @Nullable Map<SchemaElement.Id, ClusterTable.Applied> before,
      @Nullable String failure) {
    var overruled = new ArrayList<String>();
    schemaTable.clearApplied(table);
    for (ClusterTable.Stored stored : elements.values()) {
      SchemaElement element = stored.element();
      ClusterTable.Applied previous = before == null ? null : before.get(element.id());
      String lost = previous == null ? null : previous.overruled();
      if (previous != null && !Objects.equals(previous.definition(), element.definition())) {
        boolean isKnown =
            previous.definition() == null || stored.past().contains(previous.definition());
        lost = isKnown ? null : previous.definition();
        if (lost != null) {
          overruled.add(
              "table "
                  + table
                  + ": "
                  + lost
                  + " became "
                  + (element.definition() == null ? "nothing" : element.definition()));
        }
      }
      schemaTable.saveApplied(
          element, lost, element.kind() == SchemaElement.Kind.TABLE ? failure : null);
    }
    return overruled;
  }

  /// Runs a client's DDL statement locally. Other nodes apply it when the schema rows reach them.
  ///
  /// @param enforcesForeignKeys whether dropping a table runs the foreign key checks and actions for
  ///     its rows
  /// @return the tables that were created or changed
  /// @throws SchemaException if a replication rule forbids the statement. The caller must roll back
  ///     its effects
  /// @throws dev.verdigris.sqlite.SqliteException if SQLite rejects it
  public List<String> change(ClusterStatement statement, boolean enforcesForeignKeys) {
    String table = statement.table();
    ParsedSchema.Table local = localDefinition(table);
    if (local == null && statement.command() instanceof AlterTable) {
      return List.of(); // IF EXISTS
    }
    if (local != null && engine.tables().find(table) == null) {
      alterLocalOrPromote(local, statement);
      return List.of(table);
    }
    schemaTable.createIfMissing();
    loadFailures(schemaTable.applied());
    ClusterElements elements = adopt(table, schemaTable.elements());
    ParsedSchema.Table before = withPendingForeignKeys(local, elements);
    ParsedSchema.Table after = evaluateAndValidate(before, statement, true);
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
    materialize(table, schemaTable.elements());
    completeChange(table, after);
    duplicates.rejectNew();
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
      throw new SchemaRefused(
          Code.DEFINED_TWICE, "other nodes already have a table '" + name + "'; use another name");
    }
    rewriteForeignKeys(
        table,
        elements,
        reference ->
            new Constraint.Reference(
                reference.columns(),
                Name.inQuotes(name),
                reference.keys(),
                reference.rules(),
                reference.span()));
    storeElements(table, List.of(), elements);
    recordApplied(table, schemaTable.elements().of(table), null, null);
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
      throw new SchemaRefused(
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
            new Constraint.Reference(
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
    materialize(table, schemaTable.elements());
    completeChange(table, after);
  }

  /// Returns the tables that a table references and that do not exist yet.
  public List<String> awaitedBy(String table) {
    if (!ClusterTable.isPresent(engine.tables())) {
      return List.of(); // there is no cluster schema, so the table is local
    }
    ClusterElements elements = schemaTable.elements();
    return elements.parents(table).stream()
        .filter(name -> parent(name, elements) == null)
        .map(Name::text)
        .distinct()
        .toList();
  }

  /// Rejects a rename while a row has a unique conflict, because its placeholder would be replicated
  /// as a real value.
  ///
  /// @param column the column to check, or null for all
  private void requireNoUniqueConflicts(String table, @Nullable String column) {
    engine.conflicts().ofTable(Conflict.Kind.UNIQUE, table).stream()
        .filter(
            conflict -> column == null || List.of(conflict.columns().split(", ")).contains(column))
        .findFirst()
        .ifPresent(
            conflict -> {
              throw new SchemaRefused(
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
      String table, ClusterElements elements, UnaryOperator<Constraint.Reference> change) {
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
        materialize(other, elements);
      }
    }
    recordApplied(table, elements.of(table), schemaTable.applied().get(table), null);
    if (after != null) {
      requireIncluded(TableDecomposer.decompose(after), compose(table, elements));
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

  /// Turns a local table into a cluster table, keeping its rows. If another node has created a table
  /// of that name, the missing elements are added to it.
  ///
  /// @param after the new definition
  private void promote(ParsedSchema.Table before, ParsedSchema.Table after) {
    String table = after.name();
    ClusterElements elements = requireParents(after, schemaTable.elements());
    TableDecomposer.Composed existing = compose(table, elements);
    if (existing != null && !parse(existing).hasSameKeyAs(after)) {
      throw new SchemaRefused(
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
      materialize(table, schemaTable.elements());
    } else {
      new LocalTables(engine)
          .replace(before, after, () -> materialize(table, schemaTable.elements()));
    }
    completeChange(table, after);
  }

  /// Runs a client's statement on a local table that stays local.
  public void changeOwn(ClusterStatement statement) {
    String table = statement.table();
    ParsedSchema.Table local = localDefinition(table);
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
            : localDefinition(table);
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
            throw new SchemaRefused(
                Code.FOREIGN_KEY,
                "table '"
                    + table.name()
                    + "' references '"
                    + parent.text()
                    + "', which is a local table; make that table replicated, or remove the foreign"
                    + " key");
          }
          return parent(parent, elements);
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

  /// Returns a table including the foreign keys whose parents are still missing, so that altering it
  /// does not drop them.
  private ParsedSchema.@Nullable Table withPendingForeignKeys(
      ParsedSchema.@Nullable Table local, ClusterElements elements) {
    if (local == null
        || elements.parents(local.name()).size()
            == ForeignKeyRules.parents((CreateTable) Sql.parse(local.sql())).size()) {
      return local;
    }
    TableDecomposer.Composed desired = compose(local.name(), elements);
    return desired == null ? local : parse(desired);
  }

  private static void requireIncluded(
      List<SchemaElement> created, TableDecomposer.@Nullable Composed desired) {
    for (SchemaElement element : created) {
      if (desired == null || desired.omitted().contains(element.id())) {
        throw new SchemaRefused(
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
        .filter(trigger -> !Names.keepsClocks(trigger))
        .forEach(trigger -> connection.exec("DROP TRIGGER " + Names.quoted(trigger)));
    engine.sql().enforceReferences(enforcesForeignKeys);
    connection.exec("DELETE FROM " + Names.quoted(table));
    if (enforcesForeignKeys) {
      connection.requireReferences();
    }
    engine.sql().enforceReferences(false);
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

  /// Returns the names of the cluster tables.
  public List<String> tables() {
    if (!ClusterTable.isPresent(engine.tables())) {
      return List.of();
    }
    ClusterElements elements = schemaTable.elements();
    return elements.tables().stream().filter(elements::shouldExist).toList();
  }
}
