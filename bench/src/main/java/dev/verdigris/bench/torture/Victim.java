package dev.verdigris.bench.torture;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Commit;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalResult;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.Replica;
import dev.verdigris.store.database.Store;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/// The process that is killed. It writes, merges and changes the schema as fast as it can, and
/// prints one line to standard output after each acknowledged operation:
///
/// - `own ID VERSION ROWS`: a local transaction and its version
/// - `merged FIRST LAST`: versions of this round's peer
/// - `columns N`: a schema in which `hot` has N non-key columns
/// - `copied`: a checkpoint that copied at least one frame
/// - `begun`: each of the above has occurred at least once
public final class Victim {
  private static final int WRITERS = 4;

  private final PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
  private final Store store;
  private final long round;
  private final long seed;
  private final Path file;
  private final Set<String> reportedKinds = ConcurrentHashMap.newKeySet();
  private final AtomicInteger kindsLeft = new AtomicInteger(4); // own, merged, columns, copied
  private int hotColumns;

  private Victim(Path directory, long round, long seed) {
    this.file = directory.resolve(TortureSchema.FILE);
    this.round = round;
    this.seed = seed;
    this.store = Store.open(TortureSchema.store(directory), TortureSchema.clock(), _ -> {});
    this.hotColumns =
        store.query(
            Deadline.NONE,
            session -> {
              try (Statement row =
                  session.prepare("SELECT max(count(*), 1) - 1 FROM pragma_table_info('hot')")) {
                row.step();
                return (int) row.columnLong(0);
              }
            });
    store.applySchema(Deadline.NONE, TortureSchema.schema(hotColumns));
  }

  /// Runs the victim. The arguments are the directory, the round and the seed.
  public static void main(String[] args) {
    // Exit when standard input closes, because the parent is then gone and cannot kill this
    // process.
    Thread.ofPlatform().daemon().start(Victim::exitWithParent);
    new Victim(Path.of(args[0]), Long.parseLong(args[1]), Long.parseLong(args[2])).run();
  }

  private static void exitWithParent() {
    try {
      while (System.in.read() >= 0) {
        // The parent never writes anything.
      }
    } catch (IOException failure) {
      // Treat an error as end of input.
    }
    Runtime.getRuntime().halt(1);
  }

  private void run() {
    for (int i = 0; i < WRITERS; i++) {
      int writer = i;
      Thread.ofPlatform().start(() -> write(writer, new Random(seed + writer)));
    }
    Thread.ofPlatform().start(() -> merge(new Random(seed - 1)));
    Thread.ofPlatform().start(() -> changeSchema(new Random(seed - 2)));
    Thread.ofPlatform().start(() -> runCheckpoints(new Random(seed - 3)));
  }

  private void report(String kind, String detail) {
    out.println(kind + detail);
    if (reportedKinds.add(kind) && kindsLeft.decrementAndGet() == 0) {
      out.println("begun");
    }
  }

  private void write(int writer, Random random) {
    for (long i = 0; true; i++) {
      String id = round + "-" + writer + "-" + i;
      int parts =
          switch (random.nextInt(100)) {
            case 0 -> TortureSchema.BULK_ROWS;
            case 1, 2 -> 500;
            case 3, 4, 5, 6, 7, 8, 9 -> 30;
            case 10, 11, 12, 13, 14, 15, 16, 17, 18, 19 -> 3;
            default -> 0;
          };
      LocalResult<Long> result =
          store.transact(
              Deadline.NONE,
              session -> {
                session.execute("INSERT INTO ledger VALUES ('" + id + "', " + parts + ")");
                if (parts > 0) {
                  session.execute(
                      "WITH c(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c "
                          + "WHERE n < "
                          + parts
                          + ") INSERT INTO part SELECT '"
                          + id
                          + "', n, hex(zeroblob("
                          + random.nextInt(100)
                          + ")) FROM c");
                }
                return session.execute(hot(random));
              });
      Commit commit = result.commit();
      report("own", " " + id + " " + (commit == null ? 0 : commit.version().value()) + " " + parts);
    }
  }

  private static String hot(Random random) {
    int row = random.nextInt(TortureSchema.HOT_ROWS);
    return switch (random.nextInt(6)) {
      case 0 -> "DELETE FROM hot WHERE id = " + row;
      case 1 ->
          "UPDATE OR REPLACE hot SET id = "
              + random.nextInt(TortureSchema.HOT_ROWS)
              + " WHERE id = "
              + row;
      default -> "INSERT OR REPLACE INTO hot(id) VALUES (" + row + ")";
    };
  }

  /// Generates remote versions and merges them in chunks, out of order and with duplicates.
  private void merge(Random random) {
    ActorId peer = TortureSchema.peer(round);
    try (Replica source = Replica.open(ReplicaConfig.memory(peer), TortureSchema.clock())) {
      source.applySchema(TortureSchema.schema(0));
      var pending = new ArrayList<Changeset>();
      for (long version = 1; true; version++) {
        write(source, TortureSchema.remoteId(round, version), random);
        source.read(
            new Need.Whole(peer, VersionRange.single(new DbVersion(version))), pending::add);
        if (random.nextBoolean()) {
          Collections.shuffle(pending, random);
          int batchSize = 1 + random.nextInt(pending.size());
          List<Changeset> batch = List.copyOf(pending.subList(0, batchSize));
          apply(batch);
          pending.subList(0, random.nextInt(batchSize + 1)).clear();
        }
      }
    }
  }

  private static void write(Replica source, String id, Random random) {
    // large values split the version into several chunks
    int filling = random.nextInt(8) == 0 ? 4_000 : 20;
    source.transact(session ->
        session.execute(
            "WITH c(n) AS (SELECT 1 UNION ALL "
                + "SELECT n + 1 FROM c WHERE n < "
                + TortureSchema.REMOTE_ROWS
                + ") INSERT INTO remote "
                + "SELECT '"
                + id
                + "', n, hex(zeroblob("
                + filling
                + ")) FROM c"));
  }

  private void apply(List<Changeset> batch) {
    var done = new CountDownLatch(1);
    store.apply(
        batch,
        result -> {
          if (result != null) {
            result
                .updatedVersions()
                .forEach((_, actorVersions) ->
                    actorVersions
                        .completeVersions()
                        .ranges()
                        .forEach(
                            range -> report("merged", " " + range.first() + " " + range.last())));
          }
          done.countDown();
        });
    try {
      done.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Adds columns at random intervals.
  private void changeSchema(Random random) {
    do {
      hotColumns = Math.min(hotColumns + 1, TortureSchema.HOT_COLUMNS_MAX);
      store.applySchema(Deadline.NONE, TortureSchema.schema(hotColumns));
      report("columns", " " + hotColumns);
      pause(20 + random.nextInt(200));
    } while (hotColumns < TortureSchema.HOT_COLUMNS_MAX);
  }

  /// Runs extra checkpoints, because the store's own are too infrequent for such a short-lived
  /// process.
  private void runCheckpoints(Random random) {
    try (Connection connection = Connection.open(file, OpenMode.READ_WRITE)) {
      connection.exec("SELECT 1 FROM sqlite_schema"); // makes the connection open the WAL
      for (int before = 0; true; ) {
        int copied = connection.checkpoint(Checkpoint.Mode.PASSIVE).copiedFrames();
        if (copied > 0 && copied != before) {
          report("copied", "");
        }
        before = copied;
        pause(random.nextInt(50));
      }
    }
  }

  private static void pause(int millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
