package dev.verdigris.crr.reap;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.GcMarks;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.TombstoneGcStateTable;
import dev.verdigris.crr.versions.VersionVectorTables;
import dev.verdigris.protocol.GcHorizon;

/// Derives the [GcHorizon] of a database from which release 0.4.0 or an earlier one has collected
/// tombstones. Those releases recorded only a time, the GC watermark.
public final class HorizonUpgrade {
  private HorizonUpgrade() {}

  /// Runs within the current transaction. Idempotent.
  public static void run(EngineSql sql, Sites sites) {
    var state = new TombstoneGcStateTable(sql);
    var marks = new GcMarks(sql);
    long watermark = state.loadGcWatermark();
    if (watermark == 0 || marks.lengths().base() == 1) {
      return;
    }
    // The time of a cleared version is unknown. Too high a horizon only costs a comparison.
    new VersionVectorTables(sql, sites)
        .load()
        .forEach((actor, versions) -> {
          long last =
              sql.query(
                      "SELECT version - 1 FROM __vg_log WHERE site = ?1 AND (ts >> 32) &"
                          + " 0xffffffff >= ?2 ORDER BY version LIMIT 1",
                      sites.ordinal(actor),
                      watermark)
                  .firstOr(versions.head().value(), row -> row.columnLong(0));
          marks.raise(GcHorizon.EMPTY.with(actor, last));
        });
    state.store(state.load());
  }
}
