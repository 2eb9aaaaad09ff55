package dev.verdigris.schema;

import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.Renames;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.TableColumns;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Moves the rows of a dropped table from shadow storage to its [heir][SplitTables], as local writes.
/// If the heir has or had a row with the same key, that row wins.
final class RowTransfer {
  private static final String SAVEPOINT = "a transfer of rows";

  /// The name under which the dropped table is visible meanwhile.
  private static final String SOURCE = "rows of a dropped table";

  private final Engine engine;
  private final Connection connection;
  private final TableMaterializer materializer;
  private final ClusterElements elements;
  private final Split split;
  private final String heir;
  private final TableColumns heirColumns;
  private final InterimDefinition interim;

  /// @param split one whose heir is a local table with the same number of key columns
  RowTransfer(
      Engine engine, TableMaterializer materializer, ClusterElements elements, Split split) {
    this.engine = engine;
    this.connection = engine.sql().connection();
    this.materializer = materializer;
    this.elements = elements;
    this.split = split;
    this.heir = elements.naming().tables().nameOf(split.heir());
    this.heirColumns = TableColumns.of(engine.sql(), heir);
    this.interim =
        new InterimDefinition(
            Objects.requireNonNull(materializer.localDefinition(heir)), heirColumns);
  }

  /// Returns null if the rows were moved, and otherwise the reason. Nothing was changed then.
  @Nullable String tryRun() {
    String rollback = engine.sql().triggerRollbacks().errorOfMove(heir);
    if (rollback != null) {
      return rollback;
    }
    // Lifting the constraints rebuilds the table twice, so do it only if a row violates one.
    return tryRun(false) == null ? null : tryRun(true);
  }

  private @Nullable String tryRun(boolean liftsConstraints) {
    String failure = null;
    engine.savepoint(SAVEPOINT);
    try {
      run(liftsConstraints);
    } catch (SchemaException e) {
      failure = e.problem();
    } catch (SqliteException e) {
      if (e.isFatal() || e.isInterrupted()) {
        throw e;
      }
      if (!connection.inTransaction()) {
        engine.sql().triggerRollbacks().addMove(heir, e.message());
        throw e;
      }
      failure = e.message();
    }
    if (failure != null) {
      engine.rollbackTo(SAVEPOINT);
      engine.onSchemaRollback();
    }
    engine.release(SAVEPOINT);
    return failure;
  }

  private void run(boolean liftsConstraints) {
    String columns = Names.quotedList(showDroppedTable());
    String keys = Names.quotedList(heirColumns.keys());
    if (liftsConstraints) {
      create(interim.sql());
    }
    connection.exec(
        "DELETE FROM %s WHERE (%2$s) IN (SELECT %2$s FROM %3$s)"
            .formatted(
                quoted(SOURCE),
                keys,
                quoted(Objects.requireNonNull(engine.tables().find(heir)).clock())));
    connection.exec(
        "INSERT OR ABORT INTO %s(%2$s) SELECT %2$s FROM %3$s"
            .formatted(quoted(heir), columns, quoted(SOURCE)));
    connection.exec("DELETE FROM " + quoted(SOURCE));
    SchemaChange.drop(engine, SOURCE);
    materializer.localNames().release(split.dropped());
    if (liftsConstraints) {
      materializer.materialize(heir, elements); // lists the violations as conflicts
    }
  }

  /// Creates [#SOURCE], and returns its columns, which have the names of the heir's.
  private List<String> showDroppedTable() {
    Namespace namespace = elements.naming().columns(split.heir());
    var names = new TreeMap<>(ColumnPairs.of(split, elements.naming()));
    names.values().removeIf(identity -> !namespace.isLive(identity));
    names.replaceAll((_, identity) -> namespace.nameOf(identity));
    names.values().retainAll(heirColumns.all());
    var renames = new Renames(engine.sql(), engine.tables());
    renames.nameTables(Map.of(split.dropped(), SOURCE));
    renames.nameColumns(split.dropped(), names);
    create(interim.sql(SOURCE, names.values()));
    var columns = new LinkedHashSet<>(heirColumns.keys());
    columns.addAll(names.values());
    return List.copyOf(columns);
  }

  private void create(String definition) {
    SchemaChange.applyClusterTable(engine, SchemaText.all("", List.of(definition)));
  }
}
