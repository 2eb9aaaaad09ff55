package dev.verdigris.store.database;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.util.List;

/// The child process of [SmallHeapTest], which runs with a 32 MiB heap.
final class SmallHeap {
  /// The keys alone would fill the heap if each were an object.
  static final int ROWS = 400_000;

  private SmallHeap() {}

  /// @param arguments the directory for the databases
  public static void main(String[] arguments) {
    Path directory = Path.of(arguments[0]);
    try (Replica one = open(directory, 1);
        Replica two = open(directory, 2)) {
      insert(one, "i", ROWS);
      var first = new Need.Whole(one.actor(), VersionRange.of(1, 1));
      Changeset[] last = new Changeset[1];
      one.read(
          first,
          chunk -> {
            if (last[0] != null) {
              two.apply(List.of(last[0]));
            }
            last[0] = chunk;
          });
      long[] rows = {((Changeset.Full) last[0]).changes().size()};
      two.read(first, chunk -> rows[0] += ((Changeset.Full) chunk).changes().size());
      System.out.println("relayed " + rows[0]);

      two.apply(List.of(last[0]));
      System.out.println("merged " + Rows.text(two, "SELECT count(*) FROM t"));

      try {
        insert(two, "format('%01000d', i) || 'x'", ROWS);
      } catch (SqliteException rejection) {
        System.out.println(rejection.getMessage());
      }
      System.out.println("remaining " + Rows.text(two, "SELECT count(*) FROM t"));
    }
  }

  private static Replica open(Path directory, int number) {
    Replica replica =
        Replica.open(
            ReplicaConfig.file(directory.resolve(number + ".db"), new ActorId(0, number)),
            new HybridClock(() -> 1_700_000_000_000_000_000L));
    replica.applySchema(List.of("CREATE TABLE t(id BLOB PRIMARY KEY NOT NULL, a)"));
    return replica;
  }

  private static void insert(Replica replica, String key, int rows) {
    replica.transact(session -> {
      session.execute(
          "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n "
              + "WHERE i < "
              + rows
              + ") INSERT INTO t SELECT "
              + key
              + ", i FROM n");
      return true;
    });
  }
}
