package dev.verdigris.bench.engine;

import dev.verdigris.bench.harness.Cpu;
import dev.verdigris.bench.harness.Scale;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.database.Store;
import java.util.concurrent.CountDownLatch;

/// Compares concurrent one-row inserts through a store, which uses group commit, with a single
/// plain writer that commits each row separately.
///
/// The replicated variant counts the CPU time of all Java threads: the clients, the store's writer
/// and the checkpoint thread.
final class GroupedInserts implements Benchmark {
  private static final int ROWS = 100_000;
  private static final int WRITERS = 8;

  private final Table table;
  private final Goal goal;

  GroupedInserts(Table table, Goal goal) {
    this.table = table;
    this.goal = goal;
  }

  @Override
  public String name() {
    return table == Table.CORROSION ? "group-commit" : "group-commit-" + table.label();
  }

  @Override
  public String description() {
    return "insert 100 k rows after 1 M, 1 per transaction, "
        + WRITERS
        + " concurrent writers, compared with one plain writer";
  }

  @Override
  public Table table() {
    return table;
  }

  @Override
  public Goal goal() {
    return goal;
  }

  @Override
  public long operations(Scale scale) {
    return (long) rowsEach(scale) * WRITERS;
  }

  private static int rowsEach(Scale scale) {
    return Math.max(1, scale.of(ROWS) / WRITERS);
  }

  @Override
  public Trial plain(DatabaseFactory databases) {
    PlainDatabase database = databases.plainLoaded(table);
    int next = databases.scale().of(Rows.LOADED) + 1;
    return Trial.timed(
        database,
        () -> {
          for (int id = next; id < next + operations(databases.scale()); id++) {
            int row = id;
            database.transact(session -> Rows.insert(session, row, row));
          }
        });
  }

  @Override
  public Trial replicated(DatabaseFactory databases) {
    ReplicaDatabase loaded = databases.replicaLoaded(table);
    loaded.close();
    Store store =
        Store.open(
            StoreConfig.of(ReplicaConfig.file(loaded.file(), ReplicaDatabase.OWNER)),
            ReplicaDatabase.clock(),
            _ -> {});
    int rowsEach = rowsEach(databases.scale());
    int first = databases.scale().of(Rows.LOADED) + 1;
    return new Trial() {
      @Override
      public long run() {
        return Cpu.nanosOfAllThreads(() -> write(store, first, rowsEach));
      }

      @Override
      public void close() {
        store.close();
      }
    };
  }

  /// Writes from virtual threads, as a node does for requests. Their carrier threads outlive them,
  /// so their CPU time is counted.
  private static void write(Store store, int first, int rowsEach) {
    var done = new CountDownLatch(WRITERS);
    for (int i = 0; i < WRITERS; i++) {
      int writer = i;
      Thread.ofVirtual()
          .start(
              () -> {
                for (int n = 0; n < rowsEach; n++) {
                  int id = first + n * WRITERS + writer;
                  store.transact(
                      Deadline.NONE,
                      session -> {
                        Rows.insert(session::prepare, id, id);
                        return true;
                      });
                }
                done.countDown();
              });
    }
    try {
      done.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
