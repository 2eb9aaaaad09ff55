package dev.verdigris.bench.engine;

/// What is on disk after the insert, the update, the delete and a checkpoint, one after the other.
///
/// @param table where
record FileSize(Table table) implements Benchmark {
  @Override
  public String name() {
    return table == Table.UPSTREAM ? "file" : "file-" + table.label();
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
  public Measure measure() {
    return Measure.BYTES;
  }

  @Override
  public String unit() {
    return "rows";
  }

  @Override
  public long operations(Scale scale) {
    return scale.of(Rows.LOADED);
  }

  @Override
  public Trial plain(DatabaseFactory lab) {
    return trial(lab.plainLoaded(table), lab);
  }

  @Override
  public Trial ours(DatabaseFactory lab) {
    return trial(lab.replicaLoaded(table), lab);
  }

  private static Trial trial(Database database, DatabaseFactory lab) {
    return Trial.measured(
        database,
        () -> {
          BulkUpdate.update(database, lab.scale(), RowSelection.SPREAD);
          BulkDelete.delete(database, lab.scale(), RowSelection.RANGE);
          database.checkpoint();
          return DatabaseFactory.size(database.file());
        });
  }
}
