package dev.verdigris.bench.torture;

import dev.verdigris.model.ActorId;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The database layout shared by the victim and its parent.
///
/// Each local transaction adds a `ledger` row that records how many rows it added to `part`, which
/// exposes partial transactions. Each remote version adds [#REMOTE_ROWS] rows to `remote`. The
/// `hot` table is rewritten constantly and gains columns over time.
final class TortureSchema {
  static final ActorId LOCAL_ACTOR = new ActorId(0, 1);
  static final int REMOTE_ROWS = 5;
  static final int HOT_ROWS = 40;
  static final int HOT_COLUMNS_MAX = 100;

  /// The row count of the largest transactions. Their pages exceed the cache, so some spill to the
  /// WAL before the commit.
  static final int BULK_ROWS = 10_000;

  static final String FILE = "victim.db";

  private static final int CACHE_KIB = 256;

  /// A small limit, so that the WAL is restarted and truncated constantly.
  private static final long WAL_BYTES = StoreConfig.WAL_THRESHOLD_BYTES_MIN;

  private TortureSchema() {}

  /// Returns the actor whose versions the victim merges in a round.
  static ActorId peer(long round) {
    return new ActorId(round, 2);
  }

  static ReplicaConfig replica(Path directory) {
    return new ReplicaConfig(
        new ReplicaConfig.Location.File(directory.resolve(FILE)),
        LOCAL_ACTOR,
        CACHE_KIB,
        ReplicaConfig.Durability.NORMAL);
  }

  static StoreConfig store(Path directory) {
    return new StoreConfig(replica(directory), 2, StoreConfig.LOCAL_JOBS_MAX_DEFAULT, WAL_BYTES);
  }

  /// Returns the schema with `hotColumns` non-key columns in `hot`.
  static List<String> schema(int hotColumns) {
    String columns =
        IntStream.range(0, hotColumns).mapToObj(i -> ", c" + i).collect(Collectors.joining());
    return List.of(
        "CREATE TABLE ledger(id TEXT PRIMARY KEY NOT NULL, parts INTEGER)",
        "CREATE TABLE part(id TEXT NOT NULL, n INTEGER NOT NULL, filling TEXT,"
            + " PRIMARY KEY (id, n))",
        "CREATE TABLE remote(id TEXT NOT NULL, n INTEGER NOT NULL, filling TEXT,"
            + " PRIMARY KEY (id, n))",
        "CREATE TABLE hot(id INTEGER PRIMARY KEY NOT NULL" + columns + ")");
  }

  /// Returns the `id` of the rows that a remote version adds to `remote`.
  static String remoteId(long round, long version) {
    return round + "-" + version;
  }

  static HybridClock clock() {
    return new HybridClock(() -> {
      Instant now = Instant.now();
      return now.getEpochSecond() * 1_000_000_000L + now.getNano();
    });
  }
}
