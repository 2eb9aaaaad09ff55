package dev.verdigris.schema;

import static dev.verdigris.schema.TableMaterializer.ORIGIN;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.tables.DropMarks;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.sql.Name;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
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
  private static final String ALL_TABLES = "all tables of the cluster";

  private final Engine engine;
  private final Connection connection;
  private final ClusterTable schemaTable;
  private final Predicate<String> isFileDefined;
  private final TableMaterializer materializer;
  private final DdlExecutor executor;
  private final SplitTables splitTables;

  /// Creates an instance for one statement or reconciliation.
  ///
  /// @param isFileDefined tests whether schema files manage a table
  public ClusterSchema(Engine engine, Predicate<String> isFileDefined) {
    this.engine = engine;
    this.connection = engine.sql().connection();
    this.schemaTable = new ClusterTable(engine);
    this.isFileDefined = isFileDefined;
    this.materializer = new TableMaterializer(engine, schemaTable, isFileDefined);
    this.executor = new DdlExecutor(engine, schemaTable, isFileDefined, materializer);
    this.splitTables = new SplitTables(engine, schemaTable, isFileDefined, materializer);
  }

  /// Returns whether a merge has changed the cluster schema, or has written to a dropped table, whose
  /// rows may belong to [another identity][SplitTables].
  ///
  /// @param touched the names of the tables that the merge changed
  public static boolean isTouched(Engine engine, Collection<String> touched) {
    Tables tables = engine.tables();
    return ClusterTable.isKnown(tables)
        && (!ClusterTable.isPresent(tables)
            || touched.contains(ClusterTable.NAME)
            || touched.stream().anyMatch(table -> isDropped(engine, table)));
  }

  private static boolean isDropped(Engine engine, String name) {
    Tables tables = engine.tables();
    return tables.find(name) == null
        && new DropMarks(engine.sql(), tables)
            .tables()
            .contains(tables.identities().tables().identityOf(name));
  }

  /// Returns whether [#reconcile] must run again once the engine [awaits no dependencies][Engine#awaitsDependencies].
  public boolean hasDeferredTransfer() {
    return splitTables.hasDeferredTransfer();
  }

  /// Records the writes that the drops among some merged rows discard. Call it before [#reconcile].
  public void recordDroppedWrites(List<RowKey> merged) {
    schemaTable.recordDroppedWrites(merged, isFileDefined);
  }

  /// Makes the local tables match the cluster schema. A table that cannot be changed stays as it
  /// is, and is retried next time.
  ///
  /// Local triggers are checked against the result of all changes. Only if that breaks one are
  /// they checked after each table, to find the changes that must wait.
  ///
  /// @param filesChanged whether schema files may have changed tables that cluster tables reference
  public SchemaChange.Outcome reconcile(boolean filesChanged) {
    if (!ClusterTable.isKnown(engine.tables())) {
      return SchemaChange.Outcome.of(List.of(), List.of());
    }
    if (ClusterTable.isPresent(engine.tables())) {
      splitTables.uniteDefinitions();
    }
    var triggers = new UserTriggers(engine);
    triggers.recordWorking();
    SchemaChange.Outcome outcome;
    engine.savepoint(ALL_TABLES);
    try {
      outcome = reconcileTables(filesChanged, triggers, false);
      triggers.requireStillWorking();
    } catch (SchemaException _) {
      engine.rollbackTo(ALL_TABLES);
      engine.onSchemaRollback();
      materializer.failures().clear();
      outcome = reconcileTables(filesChanged, triggers, true);
    }
    engine.release(ALL_TABLES);
    return outcome;
  }

  /// @param protectsTriggers whether a change that breaks a trigger waits, if it [can][#canWait]
  private SchemaChange.Outcome reconcileTables(
      boolean filesChanged, UserTriggers triggers, boolean protectsTriggers) {
    boolean isNew = schemaTable.createIfMissing();
    ClusterElements elements = schemaTable.elements();
    SortedMap<String, Map<SchemaElement.Id, ClusterTable.Applied>> before = schemaTable.applied();
    List<String> pending = pendingTables(elements, before, filesChanged);
    materializer.loadFailures(before, elements);
    Set<String> failedBefore = Set.copyOf(materializer.failures().keySet());
    var changed = new LinkedHashSet<String>();
    var overruled = new ArrayList<String>();
    Function<String, List<String>> reconcile =
        table ->
            reconcileTable(
                table, elements, before.get(elements.identity(table)), changed, protectsTriggers);
    // Drop and rename tables first, because their names may be reused.
    Map<Boolean, List<String>> byExistence =
        pending.stream().collect(Collectors.partitioningBy(elements::shouldExist));
    List<String> existing = byExistence.getOrDefault(true, List.of());

    for (String table : byExistence.getOrDefault(false, List.of())) {
      overruled.addAll(reconcile.apply(table));
    }
    // Views and triggers follow a rename only while all their tables exist. So first put the tables
    // in place that take the names of the dropped ones. The loop below completes them.
    for (String table : existing.stream().filter(changed::contains).toList()) {
      reconcileTable(
          table, elements, before.get(elements.identity(table)), changed, protectsTriggers);
    }
    changed.addAll(tryNameTables(existing, elements));
    for (String table : existing) {
      overruled.addAll(reconcile.apply(table));
      if (changed.contains(table)) {
        elements.naming().describeDisplaced(elements.identity(table)).stream()
            .map(description -> "table " + description)
            .forEach(overruled::add);
      }
    }
    // A foreign key is created only if its parent could be, and SQLite rewrites it when a column of
    // its parent is renamed. So revisit the children of those tables.
    var parents = new HashSet<>(materializer.withRenamedColumns());
    Stream.concat(failedBefore.stream(), materializer.failures().keySet().stream())
        .filter(
            table -> !failedBefore.contains(table) || !materializer.failures().containsKey(table))
        .forEach(parents::add);
    for (String table : pending) {
      if (elements.referencesAny(table, parents)) {
        reconcileTable(
            table, elements, before.get(elements.identity(table)), changed, protectsTriggers);
      }
    }
    materializer.failures().keySet().retainAll(pending);
    reportFileMismatches(elements);
    changed.addAll(splitTables.moveRows(elements));
    if (isNew || !changed.isEmpty()) {
      engine.alterations().finish();
    }

    var failures = new TreeMap<String, String>();
    materializer.failures().forEach((table, why) -> failures.put(elements.displayName(table), why));
    return new SchemaChange.Outcome(
        List.copyOf(changed), List.of(), Map.of(), failures, overruled, triggers.dropped());
  }

  /// Returns the tables that may differ from the cluster schema, followed by those whose foreign
  /// keys may be affected.
  private List<String> pendingTables(
      ClusterElements elements,
      Map<String, Map<SchemaElement.Id, ClusterTable.Applied>> before,
      boolean filesChanged) {
    Set<String> recheck = tablesToRecheck(elements);
    List<String> managed = elements.tables().stream().filter(isFileDefined.negate()).toList();
    Set<String> changedElsewhere =
        managed.stream()
            .filter(table ->
                recheck.contains(table)
                    || needsReconciling(table, elements, before.get(elements.identity(table))))
            .collect(Collectors.toSet());
    var parents = new HashSet<>(changedElsewhere);
    for (String table : changedElsewhere) {
      parents.add(materializer.localNames().localName(table, elements));
      parents.add(elements.displayName(table));
    }
    return managed.stream()
        .filter(table ->
            changedElsewhere.contains(table)
                || elements.referencesAny(table, parents)
                || referencesDroppedTable(table, elements)
                || filesChanged && referencesNonClusterTable(table, elements))
        .sorted(Comparator.comparing(table -> !changedElsewhere.contains(table)))
        .toList();
  }

  /// Renames tables together. If that fails, each is tried again, and reports its own failure.
  private List<String> tryNameTables(List<String> tables, ClusterElements elements) {
    List<String> renamed = List.of();
    engine.savepoint(ORIGIN);
    try {
      renamed = materializer.localNames().nameTables(tables, elements);
    } catch (SchemaException _) {
      engine.rollbackTo(ORIGIN);
      engine.onSchemaRollback();
    }
    engine.release(ORIGIN);
    return renamed;
  }

  /// Reports the tables from schema files that do not share their data with the cluster's table of
  /// the same name.
  private void reportFileMismatches(ClusterElements elements) {
    for (String table : elements.tables().stream().filter(isFileDefined).toList()) {
      if (elements.isLive(table) && !materializer.localNames().areCurrent(table, elements)) {
        String reason = LocalNames.describeFileMismatch(table);
        materializer.failures().put(table, reason);
        materializer.recordApplied(table, elements, null, reason);
      } else {
        schemaTable.clearApplied(elements.identity(table));
      }
    }
  }

  /// Makes one table match the cluster schema, or leaves it unchanged on failure.
  ///
  /// @param changed receives the table's name if anything changed
  /// @return the definitions that were overruled
  private List<String> reconcileTable(
      String table,
      ClusterElements elements,
      @Nullable Map<SchemaElement.Id, ClusterTable.Applied> before,
      Set<String> changed,
      boolean protectsTriggers) {
    var triggers = new UserTriggers(engine);
    if (protectsTriggers && canWait(table, elements)) {
      triggers.recordWorking();
    }
    materializer.failures().remove(table);
    engine.savepoint(ORIGIN);
    try {
      materializer.dropClashingIndexes(table, elements);
      String local = materializer.localNames().localName(table, elements);
      if (materializer.materialize(table, elements)) {
        triggers.requireStillWorking();
        changed.add(elements.shouldExist(table) ? table : local);
      }
      if (elements.isLive(table) && !elements.shouldExist(table)) {
        materializer
            .failures()
            .put(
                table,
                "another node concurrently created a table whose name differs only in case; use"
                    + " that table. The rows of this one are kept in shadow storage");
      }
    } catch (SchemaException e) {
      engine.rollbackTo(ORIGIN);
      engine.onSchemaRollback();
      materializer.failures().put(table, e.problem());
    }
    engine.release(ORIGIN);
    return materializer.recordApplied(table, elements, before, materializer.failures().get(table));
  }

  /// Returns whether this node can keep its definition of a table without harm to other tables. The
  /// rows of a dropped table are already deleted. If it stayed, it would leave its children without
  /// parents, and receive the writes that are meant for its successor.
  private boolean canWait(String table, ClusterElements elements) {
    String local = materializer.localNames().localName(table, elements);
    return elements.shouldExist(table)
        || elements.tables().stream()
            .filter(elements::isLive)
            .noneMatch(
                other -> Name.of(other).is(local) || elements.referencesAny(other, Set.of(local)));
  }

  /// Returns whether [#reconcile] has anything to retry after a client has changed local objects.
  public boolean hasWaitingChanges() {
    return ClusterTable.hasFailures(engine.sql()) || hasMissingObjects();
  }

  /// Returns whether a cluster table or index is missing locally although its name is free. This
  /// happens when a client drops the local object that had the name.
  private boolean hasMissingObjects() {
    if (!ClusterTable.isPresent(engine.tables())) {
      return false;
    }
    Set<String> used = ParsedSchema.names(connection);
    ClusterElements elements = schemaTable.elements();
    return elements.tables().stream()
        .filter(elements::isLive)
        .filter(table -> !isFileDefined.test(table))
        .anyMatch(table ->
            !used.contains(Name.of(table).folded())
                || elements
                    .indexes(table)
                    .filter(index -> !used.contains(Name.of(index).folded()))
                    .anyMatch(index -> materializer.hasIndex(table, index, elements)));
  }

  /// Returns whether the local table may differ from the cluster schema.
  private boolean needsReconciling(
      String table,
      ClusterElements elements,
      @Nullable Map<SchemaElement.Id, ClusterTable.Applied> before) {
    if (before == null
        || elements.shouldExist(table)
            && (engine.tables().find(table) == null
                || !materializer.localNames().areCurrent(table, elements))) {
      return true;
    }
    return before.values().stream().anyMatch(element -> element.failure() != null)
        || elements.of(table).values().stream()
            .map(ClusterTable.Stored::row)
            .anyMatch(element -> {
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
        .filter(table ->
            !local
                .getOrDefault(table, Map.of())
                .keySet()
                .containsAll(elements.indexes(table).toList()))
        .forEach(recheck::add);
    return recheck;
  }

  /// Returns whether a table references a dropped one. The foreign key then goes by that table's
  /// last name, which a concurrent rename can still change.
  private static boolean referencesDroppedTable(String table, ClusterElements elements) {
    Namespace tables = elements.naming().tables();
    return elements.of(table).values().stream()
        .flatMap(stored -> ForeignKeyRules.parents(stored.row()).stream())
        .map(tables::resolve)
        .anyMatch(parent -> !tables.isLive(parent) && elements.identities().containsValue(parent));
  }

  /// Returns whether a table references one that was not created with DDL.
  private boolean referencesNonClusterTable(String table, ClusterElements elements) {
    return elements.parents(table).stream()
        .anyMatch(parent ->
            elements.tables().stream()
                .noneMatch(known ->
                    parent.is(known) && !isFileDefined.test(known) && elements.isLive(known)));
  }

  /// Runs a client's DDL statement locally. Other nodes apply it when the schema rows reach them.
  ///
  /// @param enforcesForeignKeys whether dropping a table runs the foreign key checks and actions
  ///     for its rows
  /// @return the tables that were created or changed
  /// @throws SchemaException if a replication rule forbids the statement. The caller must roll back
  ///     its effects
  /// @throws dev.verdigris.sqlite.SqliteException if SQLite rejects it
  public List<String> change(ClusterStatement statement, boolean enforcesForeignKeys) {
    return executor.change(statement, enforcesForeignKeys);
  }

  /// Changes a table to match its copy, and drops the copy; see [TableRebuild].
  ///
  /// @param name the name that the table has afterwards
  /// @param enforcesForeignKeys as for [#change]
  /// @return the columns whose values the copy has converted, or null if the table cannot be
  ///     changed in this way. Nothing was changed then
  public @Nullable List<String> tryRebuild(
      TableCopy copy, String name, boolean enforcesForeignKeys) {
    var rebuild = new TableRebuild(engine, executor, copy);
    if (!rebuild.isPossible(enforcesForeignKeys)) {
      return null;
    }
    List<String> converted = null;
    engine.savepoint(ORIGIN);
    try {
      rebuild.run(name);
      converted = rebuild.convertedColumns();
    } catch (SchemaException | SqliteException e) {
      if (e instanceof SqliteException failure && (failure.isFatal() || failure.isInterrupted())) {
        throw e;
      }
      engine.rollbackTo(ORIGIN);
      engine.onSchemaRollback();
    }
    engine.release(ORIGIN);
    return converted;
  }

  /// Returns the identities of which this node has received any part of a definition.
  public static Set<String> knownIdentities(Engine engine) {
    return ClusterTable.isPresent(engine.tables())
        ? new ClusterTable(engine).identities()
        : Set.of();
  }

  /// Returns whether a table that has been dropped had this name.
  public boolean wasDropped(String name) {
    return droppedUnder(name, schemaTable.elements()).findAny().isPresent();
  }

  /// Like [#wasDropped], but ignores drops by earlier releases, which include the copies of their rebuilds.
  public boolean wasDroppedByClient(String name) {
    if (!ClusterTable.isPresent(engine.tables())) {
      return false;
    }
    ClusterElements elements = schemaTable.elements();
    var lineageTable = new LineageTable(engine, schemaTable);
    return droppedUnder(name, elements)
        .anyMatch(identity -> lineageTable.read(elements).hasMarkedDrop(identity));
  }

  private static Stream<String> droppedUnder(String name, ClusterElements elements) {
    return elements.naming().tables().formerHolders(name).stream()
        .filter(holder -> holder.isRetired() && Name.of(name).is(holder.requestedName()))
        .map(Namespace.Entry::identity);
  }

  /// Returns the name that a table had before its latest rename, if another table has it now.
  public @Nullable String successorOf(String table) {
    if (!ClusterTable.isPresent(engine.tables())) {
      return null;
    }
    ClusterElements elements = schemaTable.elements();
    String successor = schemaTable.successorOf(elements.identity(table), elements);
    return successor == null ? null : elements.naming().tables().nameOf(successor);
  }

  /// Runs a client's statement on a local table that stays local.
  public void alterLocal(ClusterStatement statement) {
    executor.alterLocal(statement);
  }

  /// Returns the tables that a table references and that do not exist yet.
  public List<String> missingParents(String table) {
    if (!ClusterTable.isPresent(engine.tables())) {
      return List.of(); // there is no cluster schema, so the table is local
    }
    ClusterElements elements = schemaTable.elements();
    return elements.parents(table).stream()
        .filter(name -> materializer.parent(name, elements) == null)
        .map(Name::text)
        .distinct()
        .toList();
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
