package dev.verdigris.crr.versions;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.wire.DependenciesCodec;

/// Persists the provisional versions as one entry of `__vg_state`, within the caller's transaction.
/// Releases up to 0.6.0 ignore the entry. See `docs/design/sync.md#provisional-versions`.
public final class ProvisionalVersionsTable {
  private static final String KEY = "provisional_versions";

  private ProvisionalVersionsTable() {}

  public static ProvisionalState load(EngineSql sql) {
    byte[] stored =
        sql.query("SELECT value FROM __vg_state WHERE key = ?1", KEY)
            .first(row -> row.requireBlob(0));
    return stored == null ? ProvisionalState.NONE : DependenciesCodec.decode(stored);
  }

  public static void save(EngineSql sql, ProvisionalState provisional) {
    if (provisional.isEmpty()) {
      sql.get("DELETE FROM __vg_state WHERE key = ?1").bindText(1, KEY).run();
    } else {
      sql.get("REPLACE INTO __vg_state VALUES (?1, ?2)")
          .bindText(1, KEY)
          .bindBlob(2, DependenciesCodec.encode(provisional))
          .run();
    }
  }
}
