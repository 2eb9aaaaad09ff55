package dev.verdigris.crr.references;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.KeyBinder;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.model.PackedKey;
import dev.verdigris.sqlite.Statement;
import java.util.List;

/// Deletes rows that others have deleted, where something may refer to them.
///
/// What others did to the replicated rows that referred to one has come with its deletion. If there
/// are more, SQLite must not act on them: see [Orphans]. Plain tables have nobody else who would
/// do to their rows what they say.
public final class Deletions {
  private final EngineSql sql;
  private final References references;

  public Deletions(EngineSql sql, References references) {
    this.sql = sql;
    this.references = references;
  }

  /// Whether a deletion has to be run here: replicated rows refer to each other, and something to
  /// this table.
  public boolean concern(ReplicatedTable table) {
    return !references.isEmpty() && !references.referrers(table).isEmpty();
  }

  /// Runs the statement that deletes a row.
  ///
  /// @throws dev.verdigris.sqlite.SqliteException if a plain table does not let go of the row
  public void run(ReplicatedTable table, PackedKey key, Runnable deletion) {
    List<Referrer> left =
        references.referrers(table).stream().filter(referrer -> refers(referrer, key)).toList();
    List<Referrer> plain = left.stream().filter(Referrer::isPlain).toList();
    if (plain.isEmpty()) {
      if (!left.isEmpty()) {
        sql.enforceReferences(false);
      }
      deletion.run();
      return;
    }
    boolean enforced = sql.enforcesReferences();
    sql.enforceReferences(true);
    try {
      if (plain.size() < left.size()
          && plain.stream().noneMatch(referrer -> referrer.onDelete() == Reference.Action.KEEP)) {
        plain.forEach(referrer -> act(referrer, key));
        enforced = false;
        sql.enforceReferences(false);
      }
      deletion.run();
      sql.connection().requireReferences();
    } finally {
      sql.enforceReferences(enforced);
    }
  }

  private boolean refers(Referrer referrer, PackedKey key) {
    Statement row = KeyBinder.bind(sql.get(referrer.exists()), key);
    boolean refers = row.step() && row.columnLong(0) != 0;
    row.reset();
    return refers;
  }

  private void act(Referrer referrer, PackedKey key) {
    KeyBinder.bind(
            sql.get(referrer.act(references.defaults(referrer.child(), referrer.columns()))), key)
        .run();
  }
}
