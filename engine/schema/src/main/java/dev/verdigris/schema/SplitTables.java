package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.tables.DropMarks;
import dev.verdigris.crr.tables.Identities;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.sql.Name;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Gives each [split table][TableLineage] one live identity, its *heir*, and moves to it what the drops
/// of the other identities had not seen: [later DDL][DefinitionTransfer] and [rows][RowTransfer].
///
/// These are ordinary local writes, which every release can merge. Nodes that make them at the same
/// time write the same rows.
final class SplitTables {
  /// The first generation of the heirs that nodes create. A node that replays migrations counts the
  /// generations of a name from 1, and must not find one of them taken.
  private static final int CREATED_HEIR_GENERATION = 1_000_000;

  private final Engine engine;
  private final ClusterTable schemaTable;
  private final LineageTable lineageTable;
  private final Predicate<String> isFileDefined;
  private final TableMaterializer materializer;
  private final DroppedDefinitions droppedDefinitions;
  private boolean hasDeferredTransfer;

  SplitTables(
      Engine engine,
      ClusterTable schemaTable,
      Predicate<String> isFileDefined,
      TableMaterializer materializer) {
    this.engine = engine;
    this.schemaTable = schemaTable;
    this.lineageTable = new LineageTable(engine, schemaTable);
    this.isFileDefined = isFileDefined;
    this.materializer = materializer;
    this.droppedDefinitions = new DroppedDefinitions(engine.sql());
  }

  /// Changes the cluster schema. Call it before the local tables are reconciled.
  void uniteDefinitions() {
    schemaTable.createIfMissing();
    ClusterElements elements = schemaTable.elements();
    LossFinder losses = findLosses(elements);
    keepDroppedDefinitions(elements, losses);
    for (String dropped : droppedDefinitions.identities()) {
      if (recreateIfLost(dropped, elements, losses)) {
        elements = schemaTable.elements();
        losses = findLosses(elements);
      }
    }
    elements = dropDuplicates(dropObsoleteHeirs(elements));
    transferDefinitions(elements);
  }

  private LossFinder findLosses(ClusterElements elements) {
    return new LossFinder(lineageTable.read(elements), elements.naming());
  }

  private SplitFinder findSplits(ClusterElements elements) {
    return new SplitFinder(lineageTable.read(elements), elements.naming());
  }

  /// @return the updated cluster schema
  private ClusterElements dropObsoleteHeirs(ClusterElements elements) {
    List<Split> obsolete = findSplits(elements).obsoleteHeirs();
    for (Split split : obsolete) {
      schemaTable.recordDroppedWrites(
          split, SchemaElement.Id.TABLE, SchemaElement.Id.TABLE, elements.naming());
      drop(split.heir(), elements);
    }
    return obsolete.isEmpty() ? elements : schemaTable.elements();
  }

  /// @return the updated cluster schema
  private ClusterElements dropDuplicates(ClusterElements elements) {
    List<String> duplicates = findSplits(elements).duplicates();
    duplicates.forEach(duplicate -> drop(duplicate, elements));
    return duplicates.isEmpty() ? elements : schemaTable.elements();
  }

  /// A transfer can change how the identities compare, so each is repeated once.
  private void transferDefinitions(ClusterElements before) {
    ClusterElements elements = before;
    SplitFinder finder = findSplits(elements);
    List<Split> splits = finder.splits();
    // Sync delivers versions in any order, and a later migration must not be repeated before an
    // earlier one.
    if (!splits.isEmpty() && engine.awaitsDependencies()) {
      hasDeferredTransfer = true;
      return;
    }
    for (int i = 0; i < 2 * splits.size(); i++) {
      Split split = splits.get(i % splits.size());
      if (new DefinitionTransfer(schemaTable, lineageTable, finder, elements, split).run()) {
        elements = schemaTable.elements();
        finder = findSplits(elements);
        splits = finder.splits();
      }
    }
  }

  /// Drops a table, but leaves its rows in shadow storage.
  private void drop(String identity, ClusterElements elements) {
    String name = elements.naming().tables().nameOf(identity);
    schemaTable.drop(
        Objects.requireNonNull(elements.of(name).get(SchemaElement.Id.TABLE)).row(), elements);
  }

  private void keepDroppedDefinitions(ClusterElements elements, LossFinder losses) {
    for (ReplicatedTable table : engine.tables().present()) {
      if (elements.naming().rows(table.identity()).retired().contains(SchemaElement.Id.TABLE)
          && losses.mayBeLost(table.identity())
          && !isFileDefined.test(table.name())) {
        droppedDefinitions.keep(table.identity());
      }
    }
  }

  /// Creates an heir for a table that [has none][LossFinder#findLoss].
  private boolean recreateIfLost(String dropped, ClusterElements elements, LossFinder losses) {
    Namespace tables = elements.naming().tables();
    var marks = new DropMarks(engine.sql(), engine.tables());
    LossFinder.Rebuild loss =
        losses.findLoss(
            dropped,
            identity -> storedAs(identity).anyMatch(marks::hasLiveRows),
            copy -> storedAs(copy).anyMatch(marks::hasRowsDeletedByDrop));
    // A rebuild that begins with a rename leaves the original with a temporary name.
    String name =
        tables.requestedName(loss != null && loss.isRenamedFirst() ? loss.copy() : dropped);
    if (elements.tables().stream().filter(elements::isLive).anyMatch(Name.of(name)::is)) {
      droppedDefinitions.remove(dropped);
      return false;
    }
    if (loss == null) {
      return false;
    }
    // The heir has the columns of one identity, so nodes that had another create another heir.
    // Its long identity and its rename make it yield the name to a table that a later migration
    // has created.
    int generation = CREATED_HEIR_GENERATION * (dropped.equals(loss.original()) ? 2 : 1);
    String heir = tables.unusedIdentity(Identities.initialName(loss.copy()), generation);
    schemaTable.rename(heir, SchemaElement.Id.TABLE, name);
    for (SchemaElement element : droppedDefinitions.of(dropped)) {
      schemaTable.write(DefinitionTransfer.translate(element, heir, column -> column), elements);
    }
    for (String former : losses.identitiesOf(loss)) {
      lineageTable.linkHeir(heir, former, name);
    }
    droppedDefinitions.remove(dropped);
    return true;
  }

  /// Moves the rows of dropped identities to their heirs. Call it after the local tables are
  /// reconciled. Rows that cannot be moved stay in shadow storage, and are retried next time.
  ///
  /// @return the names of the tables that have received rows
  List<String> moveRows(ClusterElements elements) {
    var changed = new ArrayList<String>();
    for (Split split : findSplits(elements).splits()) {
      String heir = elements.naming().tables().nameOf(split.heir());
      if (!hasRowsFor(split, heir, elements)) {
        continue;
      }
      // A row that this node moves wins as a whole, so it must have all its cells.
      if (engine.awaitsDependencies()) {
        hasDeferredTransfer = true;
      } else if (tryMoveRows(split, heir, elements)) {
        changed.add(heir);
      }
    }
    return changed;
  }

  boolean hasDeferredTransfer() {
    return hasDeferredTransfer;
  }

  private boolean hasRowsFor(Split split, String heir, ClusterElements elements) {
    ReplicatedTable to = engine.tables().find(heir);
    ReplicatedTable from =
        to == null ? null : engine.tables().findByIdentity(split.dropped(), to.keys().size());
    return from != null
        && !from.isPresent()
        && !isFileDefined.test(heir)
        && !materializer.failures().containsKey(heir)
        && materializer.localNames().areCurrent(heir, elements)
        && new DropMarks(engine.sql(), engine.tables()).hasLiveRows(from)
        && !awaitsColumn(split, from, elements.naming());
  }

  /// Returns whether rows may have arrived before the version that gives the heir one of their columns.
  /// Moving them now would lose those values. If no version is missing, that column is gone for good.
  private boolean awaitsColumn(Split split, ReplicatedTable table, ClusterNames naming) {
    Set<String> paired = ColumnPairs.of(split, naming).keySet();
    Set<SchemaElement.Id> retired = naming.rows(split.dropped()).retired();
    return IntStream.range(0, table.columns().size())
            .mapToObj(table::columnIdentity)
            .anyMatch(it -> !paired.contains(it) && !retired.contains(SchemaElement.Id.column(it)))
        && !engine.storedActorVersions().values().stream().allMatch(ActorVersions::isComplete);
  }

  private boolean tryMoveRows(Split split, String heir, ClusterElements elements) {
    String failure = new RowTransfer(engine, materializer, elements, split).tryRun();
    if (failure == null) {
      lineageTable.announceMove(split.dropped(), split.heir());
    } else {
      String reason =
          "the rows that it has under the identity " + split.dropped() + " cannot be moved: ";
      materializer.failures().put(heir, reason + failure);
      materializer.recordApplied(heir, elements, null, reason + failure);
    }
    return failure == null;
  }

  private Stream<ReplicatedTable> storedAs(String identity) {
    return engine.tables().all().stream().filter(table -> table.identity().equals(identity));
  }
}
