package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.tables.DropMarks;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.schema.SchemaElement.Kind;
import dev.verdigris.sql.Name;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Gives each [split table][TableLineage] one live identity, its *heir*, and moves to it what the drops
/// of the other identities had not seen: columns, indexes and rows.
///
/// These are ordinary local writes, which every release can merge. Nodes that make them at the same
/// time write the same rows.
final class SplitTables {
  private final Engine engine;
  private final ClusterTable schemaTable;
  private final Predicate<String> isFileDefined;
  private final TableMaterializer materializer;
  private final DroppedDefinitions droppedDefinitions;

  SplitTables(
      Engine engine,
      ClusterTable schemaTable,
      Predicate<String> isFileDefined,
      TableMaterializer materializer) {
    this.engine = engine;
    this.schemaTable = schemaTable;
    this.isFileDefined = isFileDefined;
    this.materializer = materializer;
    this.droppedDefinitions = new DroppedDefinitions(engine.sql());
  }

  /// Changes the cluster schema. Call it before the local tables are reconciled.
  void uniteDefinitions() {
    schemaTable.createIfMissing();
    ClusterElements elements = schemaTable.elements();
    TableLineage lineage = schemaTable.lineage(elements);
    if (lineage.hasUnmarkedDrops()) {
      keepDroppedDefinitions(elements);
    }
    for (String dropped : droppedDefinitions.identities()) {
      if (recreateIfLost(dropped, elements, lineage)) {
        elements = schemaTable.elements();
        lineage = schemaTable.lineage(elements);
      }
    }
    List<String> duplicates = lineage.duplicates();
    for (String duplicate : duplicates) {
      String name = elements.naming().tables().nameOf(duplicate);
      schemaTable.drop(
          Objects.requireNonNull(elements.of(name).get(SchemaElement.Id.TABLE)), elements);
    }
    if (!duplicates.isEmpty()) {
      lineage = schemaTable.lineage(schemaTable.elements());
    }
    lineage.heirs().forEach(this::moveRenames);
    lineage.heirs().forEach(this::moveElements);
  }

  private void keepDroppedDefinitions(ClusterElements elements) {
    for (ReplicatedTable table : engine.tables().present()) {
      if (elements.naming().rows(table.identity()).retired().contains(SchemaElement.Id.TABLE)
          && !isFileDefined.test(table.name())) {
        droppedDefinitions.keep(table.identity());
      }
    }
  }

  /// Creates an heir for a table that [has none][TableLineage#findLoss].
  private boolean recreateIfLost(String dropped, ClusterElements elements, TableLineage lineage) {
    Namespace tables = elements.naming().tables();
    var marks = new DropMarks(engine.sql(), engine.tables());
    TableLineage.Rebuild loss =
        lineage.findLoss(
            dropped,
            storedAs(dropped).anyMatch(marks::hasLiveRows),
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
    String heir = tables.identityFor(name);
    // Another node can have the same columns under other identities, but has the same names.
    UnaryOperator<String> columns = elements.naming().columns(dropped)::requestedName;
    for (SchemaElement element : droppedDefinitions.of(dropped)) {
      schemaTable.write(translate(element, heir, columns), elements);
    }
    for (String former : lineage.identitiesOf(loss)) {
      schemaTable.linkHeir(heir, former, name);
      shareColumnNames(dropped, former, elements);
    }
    droppedDefinitions.remove(dropped);
    return true;
  }

  /// Lets the rows of another dropped identity find their columns even if they arrive before its renames.
  private void shareColumnNames(String dropped, String other, ClusterElements elements) {
    Map<SchemaElement.Id, String> known = elements.naming().rows(other).renames();
    elements.naming().rows(dropped).renames().entrySet().stream()
        .filter(
            rename -> rename.getKey().kind() == Kind.COLUMN && !known.containsKey(rename.getKey()))
        .sorted(Comparator.comparing(rename -> rename.getKey().name()))
        .forEach(rename -> schemaTable.rename(other, rename.getKey(), rename.getValue()));
  }

  /// Renames the columns that were renamed in the dropped table, and never in the heir.
  private void moveRenames(String dropped, String heir) {
    ClusterNames naming = schemaTable.elements().naming();
    naming
        .matchColumns(dropped, heir)
        .forEach(
            (from, to) -> {
              String name =
                  naming.rows(dropped).renames().get(new SchemaElement.Id(Kind.COLUMN, from));
              var column = new SchemaElement.Id(Kind.COLUMN, to);
              if (name != null
                  && !Name.of(name).is(naming.columns(heir).nameOf(to))
                  && !naming.rows(heir).renames().containsKey(column)) {
                schemaTable.rename(heir, column, name);
              }
            });
  }

  /// Moves the columns and indexes that a table's drop had not seen, unless the heir has or had them.
  private void moveElements(String dropped, String heir) {
    ClusterElements elements = schemaTable.elements();
    ClusterNames.Rows from = elements.naming().rows(dropped);
    ClusterNames.Rows to = elements.naming().rows(heir);
    Map<String, String> columns = elements.naming().matchColumns(dropped, heir);
    for (ClusterNames.Row row : from.elements().values()) {
      SchemaElement element = row.element();
      if (element.kind() == Kind.TABLE
          || element.definition() == null
          || element.definition().isEmpty() // a key column
          || from.retired().contains(element.id())) {
        continue;
      }
      boolean isMatched = element.kind() == Kind.COLUMN && columns.containsKey(element.name());
      if (!isMatched && !to.elements().containsKey(element.id())) {
        schemaTable.write(translate(element, heir, it -> columns.getOrDefault(it, it)), elements);
        String name = from.renames().get(element.id());
        if (name != null) {
          schemaTable.rename(heir, element.id(), name);
        }
      }
      schemaTable.write(element.withDefinition(null), elements);
    }
  }

  /// Returns an element as one of the heir.
  ///
  /// @param columns returns the heir's identity of a column
  private static SchemaElement translate(
      SchemaElement element, String heir, UnaryOperator<String> columns) {
    var rewriter =
        new DefinitionRewriter(
            table -> table.is(element.table()) ? Name.of(heir) : table,
            column -> {
              String identity = columns.apply(column.text());
              return identity.equals(column.text()) ? column : Name.of(identity);
            },
            (_, key) -> key);
    return new SchemaElement(
        heir,
        element.kind(),
        element.kind() == Kind.COLUMN ? columns.apply(element.name()) : element.name(),
        element.position(),
        rewriter.rewrite(element.kind(), element.definition()));
  }

  /// Moves the rows of dropped identities to their heirs. Call it after the local tables are
  /// reconciled. Rows that cannot be moved stay in shadow storage, and are retried next time.
  ///
  /// @return the names of the tables that have received rows
  List<String> moveRows(ClusterElements elements) {
    var changed = new ArrayList<String>();
    schemaTable
        .lineage(elements)
        .heirs()
        .forEach(
            (dropped, heir) -> {
              String name = elements.naming().tables().nameOf(heir);
              if (hasRowsFor(dropped, name, elements) && tryMoveRows(dropped, name, elements)) {
                changed.add(name);
              }
            });
    return changed;
  }

  private boolean hasRowsFor(String dropped, String heir, ClusterElements elements) {
    ReplicatedTable to = engine.tables().find(heir);
    ReplicatedTable from =
        to == null ? null : engine.tables().findByIdentity(dropped, to.keys().size());
    return from != null
        && !from.isPresent()
        && !isFileDefined.test(heir)
        && !materializer.failures().containsKey(heir)
        && materializer.localNames().areCurrent(heir, elements)
        && new DropMarks(engine.sql(), engine.tables()).hasLiveRows(from);
  }

  private boolean tryMoveRows(String dropped, String heir, ClusterElements elements) {
    String failure = new RowTransfer(engine, materializer, elements, dropped, heir).tryRun();
    if (failure == null) {
      schemaTable.announceMove(dropped, elements.identity(heir));
    } else {
      String reason = "the rows that it has under the identity " + dropped + " cannot be moved: ";
      materializer.failures().put(heir, reason + failure);
      materializer.recordApplied(heir, elements, null, reason + failure);
    }
    return failure == null;
  }

  private Stream<ReplicatedTable> storedAs(String identity) {
    return engine.tables().all().stream().filter(table -> table.identity().equals(identity));
  }
}
