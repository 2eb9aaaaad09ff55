package dev.verdigris.store.replica;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.schema.ClusterSchema;
import dev.verdigris.schema.ClusterStatement;
import dev.verdigris.schema.TableCopy;
import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Name;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Recognizes the rebuilds in one client transaction: it creates a table, copies another one into
/// it, drops that one, and gives the copy its name. The last step is then run as a change of the
/// original table.
///
/// That step is a rename that directly follows the drop, which is undone for it. Or it is the drop,
/// if the original was renamed before the copy was created under its name.
///
/// In every other way in which a table takes the place of a dropped one, the client gets a notice.
final class TableRebuilds {
  /// Chosen so that it does not collide with the savepoint names of clients.
  private static final String BEFORE_DROP = "a drop that may be part of a rebuild";

  /// Runs DDL for the cluster.
  interface Executor {
    void execute(ClusterStatement statement);

    /// Returns false, and changes nothing, if the table cannot be changed to match its copy.
    boolean tryRebuild(TableCopy copy, String name);

    /// Warns the client that a table does not continue the dropped one whose name it has.
    void warnOfReplacement(String name);

    /// Returns whether a dropped table has had this name.
    boolean wasDropped(String name);

    /// See [ClusterSchema#wasDroppedByClient].
    boolean wasDroppedByClient(String name);

    /// See [ClusterSchema#successorOf].
    @Nullable String successorOf(String table);
  }

  /// The drop of a table that has a copy. The savepoint [#BEFORE_DROP] precedes it.
  private record Drop(ClusterStatement statement, TableCopy copy) {}

  private final Engine engine;

  /// The identities of which this node had rows or a definition before the first DDL. Null until then.
  private @Nullable Set<String> earlierTables;

  /// The names, folded, that the transaction has freed by renaming a table, until a table is dropped under one.
  private final Set<String> freedNames = new HashSet<>();

  /// The latest copy of each table, by the table's ID.
  private final Map<Integer, TableCopy> copies = new HashMap<>();

  private final Set<Integer> droppedCopies = new HashSet<>();
  private @Nullable Drop lastDrop;

  TableRebuilds(Engine engine) {
    this.engine = engine;
  }

  /// Runs a DDL statement, as part of a rebuild if it completes one.
  void execute(ClusterStatement statement, Executor executor) {
    if (earlierTables == null) {
      earlierTables = new HashSet<>(ClusterSchema.knownIdentities(engine));
      for (ReplicatedTable table : engine.tables().all()) {
        earlierTables.add(table.identity());
      }
    }
    Drop previous = lastDrop;
    lastDrop = null;
    ReplicatedTable table = engine.tables().find(statement.table());
    if (table != null
        && statement.command() instanceof Command.Drop drop
        && drop.objectType() == Command.Drop.ObjectType.TABLE) {
      drop(statement, table, executor);
    } else if (table != null && statement.command() instanceof AlterTable alter) {
      if (alter.changes().getFirst() instanceof AlterTable.RenameTo rename) {
        rename(statement, table, rename.name(), previous, executor);
      } else {
        forgetCopiesOf(table); // their columns may no longer match
        executor.execute(statement);
      }
    } else if (table == null && statement.command() instanceof CreateTable) {
      create(statement, executor);
    } else {
      executor.execute(statement);
    }
  }

  private void create(ClusterStatement statement, Executor executor) {
    executor.execute(statement);
    String name = statement.table();
    // A table under a freed name may yet turn out to be the copy of a rebuild.
    if (!freedNames.contains(Name.folded(name)) && executor.wasDroppedByClient(name)) {
      executor.warnOfReplacement(name);
    }
  }

  private void drop(ClusterStatement statement, ReplicatedTable table, Executor executor) {
    TableCopy copy = copies.get(table.id());
    forgetCopiesOf(table);
    freedNames.remove(Name.folded(table.name()));
    String successorName = executor.successorOf(table.name());
    ReplicatedTable successor = successorName == null ? null : engine.tables().find(successorName);
    if (successor != null && (copy == null || copy.target() == successor.id())) {
      if (copy == null || !tryRebuild(copy, successor.name(), executor)) {
        executor.execute(statement);
        executor.warnOfReplacement(successor.name());
      }
    } else if (copy != null) {
      engine.savepoint(BEFORE_DROP);
      executor.execute(statement);
      lastDrop = new Drop(statement, copy);
    } else {
      executor.execute(statement);
    }
  }

  private void rename(
      ClusterStatement statement,
      ReplicatedTable table,
      Name name,
      @Nullable Drop previous,
      Executor executor) {
    if (previous != null
        && previous.copy().target() == table.id()
        && name.text().equals(previous.statement().table())) {
      engine.rollbackTo(BEFORE_DROP);
      engine.release(BEFORE_DROP);
      engine.onSchemaRollback();
      if (tryRebuild(previous.copy(), name.text(), executor)) {
        return;
      }
      executor.execute(previous.statement());
    }
    executor.execute(statement);
    freedNames.add(Name.folded(table.name()));
    if (executor.wasDropped(name.text())) {
      executor.warnOfReplacement(name.text());
    }
  }

  private boolean tryRebuild(TableCopy copy, String name, Executor executor) {
    boolean isRebuilt = executor.tryRebuild(copy, name);
    if (isRebuilt) {
      droppedCopies.add(copy.target());
    }
    return isRebuilt;
  }

  private void forgetCopiesOf(ReplicatedTable table) {
    copies.values().removeIf(copy -> copy.source() == table.id() || copy.target() == table.id());
  }

  /// Returns whether the transaction has created a table, and no other node is known to have it.
  private boolean isNew(ReplicatedTable table) {
    return earlierTables != null && !earlierTables.contains(table.identity());
  }

  /// Must be called, without the authorizer, for each statement that [#execute] does not get.
  void beforeOtherStatement(String sql) {
    if (!sql.regionMatches(true, 0, "SELECT ", 0, "SELECT ".length())) {
      lastDrop = null;
      TableCopy copy = TableCopy.read(engine, sql);
      if (copy != null && isNew(engine.tables().byId(copy.target()))) {
        copies.put(copy.source(), copy);
      }
    }
  }

  /// Returns whether the transaction has run DDL, without which its statements do not matter here.
  boolean isActive() {
    return earlierTables != null;
  }

  /// Must be called if the transaction has written in another way than by a statement, or has used
  /// a savepoint. The last drop can then no longer be undone alone.
  void keepLastDrop() {
    lastDrop = null;
  }

  /// Must be called after a rollback to a savepoint, which can give a table's ID to another one.
  void onRollback() {
    lastDrop = null;
    copies.clear();
  }

  /// Keeps the dropped copies out of the transaction's version. Call it last.
  void finish() {
    droppedCopies.forEach(engine::omitDroppedTable);
  }
}
