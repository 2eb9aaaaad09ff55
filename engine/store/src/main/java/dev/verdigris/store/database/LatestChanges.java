package dev.verdigris.store.database;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.versions.ChangesReader;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.connection.DatabaseFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Reads the most recent transactions in a database, from any actor. A node may be running on it.
public final class LatestChanges {
  private LatestChanges() {}

  /// Passes their changesets to `sink`, newest first. Call this on a platform thread.
  ///
  /// @param limit the maximum number of transactions
  public static void read(Path database, int limit, Consumer<Changeset.Full> sink) {
    DatabaseFiles.read(
        database,
        connection -> {
          try (var sql = new EngineSql(connection)) {
            var reader = new ChangesReader(sql);
            for (Need need : latest(sql, limit)) {
              reader.readAll(
                  need,
                  changeset -> {
                    if (changeset instanceof Changeset.Full full) {
                      sink.accept(full);
                    }
                  });
            }
          }
          return true;
        });
  }

  private static List<Need> latest(EngineSql sql, int limit) {
    var sites = new Sites(sql);
    var latest = new ArrayList<Need>();
    try (Statement rows =
        sql.connection()
            .prepare(
                "SELECT site, version FROM __vg_log"
                    + " GROUP BY site, version ORDER BY max(ts) DESC LIMIT ?1")) {
      rows.bindLong(1, limit);
      while (rows.step()) {
        long version = rows.columnLong(1);
        latest.add(
            new Need.Whole(sites.actor(rows.columnLong(0)), VersionRange.of(version, version)));
      }
    }
    return latest;
  }
}
