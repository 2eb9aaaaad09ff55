package dev.verdigris.store.database;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.versions.ChangesReader;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.store.connection.DatabaseFiles;
import java.nio.file.Path;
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
    String query =
        "SELECT site, version FROM __vg_log"
            + " GROUP BY site, version ORDER BY max(ts) DESC LIMIT ?1";
    return sql.query(query, limit)
        .map(row ->
            new Need.Whole(
                sites.actor(row.columnLong(0)),
                VersionRange.of(row.columnLong(1), row.columnLong(1))));
  }
}
