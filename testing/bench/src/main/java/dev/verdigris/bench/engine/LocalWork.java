package dev.verdigris.bench.engine;

/// A work of one's own transactions: the same statements on either database.
abstract class LocalWork implements Benchmark {
  private final String name;
  private final Table table;
  private final Goal goal;

  /// @param name its name on the table of the goals; on another it gets the table's name too
  /// @param goal on that table
  LocalWork(String name, Table table, Goal goal) {
    this.name = table == Table.UPSTREAM ? name : name + "-" + table.label();
    this.table = table;
    this.goal = table == Table.UPSTREAM ? goal : Goal.NONE;
  }

  /// Whether the table is full before, else it is empty.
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
  public final Trial plain(DatabaseFactory lab) {
    return trial(isLoaded() ? lab.plainLoaded(table) : lab.plain(table), lab.scale());
  }

  @Override
  public final Trial ours(DatabaseFactory lab) {
    return trial(isLoaded() ? lab.replicaLoaded(table) : lab.replica(table), lab.scale());
  }

  private Trial trial(Database database, Scale scale) {
    return Trial.timed(database, () -> run(database, scale));
  }
}
