package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.sim.check.LazyAssert;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Checks that a collection removes only tombstones that the stored horizon covers.
final class TombstoneCheck {
  private static final String CLOCK_TABLES =
      "SELECT name FROM sqlite_schema WHERE type = 'table' AND name GLOB '*__vg_clock*'";

  private static final String TOMBSTONES =
      "SELECT site_id, __vg_ver FROM \"%s\" JOIN __vg_site ON ordinal = __vg_site"
          + " WHERE __vg_cl %% 2 = 0";

  private TombstoneCheck() {}

  /// @param collection collects tombstones, and returns the stored horizon
  static GcHorizon around(Connection database, Supplier<GcHorizon> collection) {
    List<GcHorizon.Entry> removed = deletions(database);
    GcHorizon horizon = collection.get();
    removed.removeIf(each -> each.version() <= horizon.versionOf(each.actor()));
    if (!removed.isEmpty()) {
      deletions(database).forEach(removed::remove);
    }
    LazyAssert.check(
        removed.isEmpty(),
        () -> "the tombstones of " + removed + " were removed beyond the horizon " + horizon);
    return horizon;
  }

  /// Returns the version that wrote each tombstone.
  private static List<GcHorizon.Entry> deletions(Connection database) {
    var versions = new ArrayList<GcHorizon.Entry>();
    try (Statement tables = database.prepare(CLOCK_TABLES)) {
      for (String table : tables.rows().texts()) {
        try (Statement clocks = database.prepare(TOMBSTONES.formatted(table))) {
          versions.addAll(clocks.rows().map(TombstoneCheck::versionOf));
        }
      }
    }
    return versions;
  }

  private static GcHorizon.Entry versionOf(Statement row) {
    return new GcHorizon.Entry(ActorId.ofBytes(row.requireBlob(0)), row.columnLong(1));
  }
}
