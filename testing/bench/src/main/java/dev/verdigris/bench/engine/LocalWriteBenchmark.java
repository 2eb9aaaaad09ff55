package dev.verdigris.bench.engine;

import dev.verdigris.bench.harness.Scale;

/// A benchmark of local transactions that runs the same statements on both databases.
abstract class LocalWriteBenchmark implements Benchmark {
  private final String name;
  private final Table table;
  private final Goal goal;

  /// Creates the benchmark.
  ///
  /// @param name its name for the Corrosion table; for other tables, the table's label is appended
  /// @param goal its goal, which applies only to the Corrosion table
  LocalWriteBenchmark(String name, Table table, Goal goal) {
    this.name = table == Table.CORROSION ? name : name + "-" + table.label();
    this.table = table;
    this.goal = table == Table.CORROSION ? goal : Goal.NONE;
  }

  /// Returns whether the table starts populated rather than empty.
  abstract boolean isLoaded();

  abstract void run(Database database, Scale scale);

  @Override
  public final String name() {
    return name;
  }

  @Override
  public final Table table() {
    return table;
  }

  @Override
  public final Goal goal() {
    return goal;
  }

  @Override
  public final Trial plain(DatabaseFactory databases) {
    return trial(
        isLoaded() ? databases.plainLoaded(table) : databases.plain(table), databases.scale());
  }

  @Override
  public final Trial replicated(DatabaseFactory databases) {
    return trial(
        isLoaded() ? databases.replicaLoaded(table) : databases.replica(table), databases.scale());
  }

  private Trial trial(Database database, Scale scale) {
    return Trial.timed(database, () -> run(database, scale));
  }
}
