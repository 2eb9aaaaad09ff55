package dev.verdigris.bench.engine;

import dev.verdigris.bench.harness.Scale;

/// Measures the file size after an insert, an update, a delete and a checkpoint.
///
/// @param table the table to write to
record FileSize(Table table) implements Benchmark {
  @Override
  public String name() {
    return table == Table.CORROSION ? "file" : "file-" + table.label();
  }

  @Override
  public String description() {
    return "file after insert of 1 M, update of 100 k, delete of 50 k rows and a checkpoint";
  }

  @Override
  public Goal goal() {
    return Goal.ratio(1.7);
  }

  @Override
  public Quantity quantity() {
    return Quantity.BYTES;
  }

  @Override
  public long operations(Scale scale) {
    return scale.of(Rows.LOADED);
  }

  @Override
  public Trial plain(DatabaseFactory databases) {
    return trial(databases.plainLoaded(table), databases);
  }

  @Override
  public Trial replicated(DatabaseFactory databases) {
    return trial(databases.replicaLoaded(table), databases);
  }

  private Trial trial(Database database, DatabaseFactory databases) {
    return Trial.measured(
        database,
        () -> {
          LocalWrites.update(RowSelection.SPREAD, table).work().accept(database, databases.scale());
          LocalWrites.delete(RowSelection.RANGE, table).work().accept(database, databases.scale());
          database.checkpoint();
          return DatabaseFactory.size(database.file());
        });
  }
}
