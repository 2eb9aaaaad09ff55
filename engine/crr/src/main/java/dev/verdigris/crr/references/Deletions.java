package dev.verdigris.crr.references;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ForcedWrite;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.SqliteException;
import java.util.List;

/// Applies remote deletions to rows that foreign keys may reference.
///
/// The peer's actions on replicated child rows arrive together with the deletion. SQLite must not
/// act on any remaining replicated children; see [Orphans]. The actions of local tables must run
/// here, because no other node can run them.
public final class Deletions {
  private final EngineSql sql;
  private final References references;

  public Deletions(EngineSql sql, References references) {
    this.sql = sql;
    this.references = references;
  }

  /// Returns whether deletions from the table need this class, because a foreign key references it.
  public boolean appliesTo(ReplicatedTable table) {
    return !references.referrers(table).isEmpty();
  }

  /// Runs the statement that deletes a row. A local table cannot prevent that: its rows remain as
  /// orphans unless their foreign key has an action that succeeds.
  public void run(ReplicatedTable table, PackedKey key, Runnable deletion) {
    List<Referrer> withChildren =
        references.referrers(table).stream()
            .filter(referrer -> hasChildren(referrer, key))
            .toList();
    List<Referrer> local = withChildren.stream().filter(Referrer::isLocal).toList();
    if (local.isEmpty()) {
      if (!withChildren.isEmpty()) {
        sql.enforceForeignKeys(false);
      }
      runWithoutLocalChildren(deletion);
      return;
    }
    sql.control("SAVEPOINT vg_local_actions");
    try {
      runWithActions(table, key, deletion, local, local.size() < withChildren.size());
    } catch (SqliteException e) {
      if (!ForcedWrite.isRetryable(sql, e)) {
        throw e;
      }
      sql.control("ROLLBACK TO vg_local_actions");
      sql.enforceForeignKeys(false);
      deletion.run();
    }
    sql.control("RELEASE vg_local_actions");
  }

  /// Returns whether an update of the table can make SQLite change the rows of a local table.
  public boolean hasLocalUpdateAction(ReplicatedTable table) {
    return references.referrers(table).stream()
        .anyMatch(referrer -> referrer.isLocal() && referrer.hasUpdateAction());
  }

  /// SQLite compiles the triggers of child tables even if no action runs, and they may be broken.
  private void runWithoutLocalChildren(Runnable deletion) {
    try {
      deletion.run();
    } catch (SqliteException e) {
      if (!ForcedWrite.isRetryable(sql, e) || !sql.enforcesForeignKeys()) {
        throw e;
      }
      sql.enforceForeignKeys(false);
      deletion.run();
    }
  }

  private void runWithActions(
      ReplicatedTable table,
      PackedKey key,
      Runnable deletion,
      List<Referrer> local,
      boolean hasReplicatedChildren) {
    boolean enforced = sql.enforcesForeignKeys();
    sql.enforceForeignKeys(true);
    try {
      if (hasReplicatedChildren
          || local.stream().anyMatch(referrer -> referrer.onDelete() == Reference.Action.KEEP)) {
        local.stream()
            .filter(referrer -> referrer.onDelete() != Reference.Action.KEEP)
            .forEach(referrer -> runAction(referrer, new RowKey(table.name(), key)));
        enforced = false;
        sql.enforceForeignKeys(false);
      }
      deletion.run();
      sql.connection().checkDeferredForeignKeys();
    } finally {
      sql.enforceForeignKeys(enforced);
    }
  }

  private boolean hasChildren(Referrer referrer, PackedKey key) {
    return sql.queryByKey(referrer.childExistsSql(), key).number() != 0;
  }

  private void runAction(Referrer referrer, RowKey parent) {
    String action = referrer.actionSql(references.defaults(referrer.child(), referrer.columns()));
    ForcedWrite.run(sql, parent, () -> KeyBinder.bind(sql.get(action), parent.key()));
  }
}
