package dev.verdigris.bench.engine;

import dev.verdigris.bench.harness.Scale;
import dev.verdigris.model.Changeset;
import java.util.List;

/// A benchmark that merges a remote actor's changes, compared with plain statements that write the
/// same rows in the same transactions.
abstract class MergeBenchmark implements Benchmark {
  private final String name;
  private final Goal goal;

  MergeBenchmark(String name, Goal goal) {
    this.name = name;
    this.goal = goal;
  }

  abstract Script script(Scale scale);

  /// Creates a plain database in the script's initial state.
  abstract PlainDatabase preparePlain(DatabaseFactory databases);

  /// Creates a replica in the script's initial state.
  abstract ReplicaDatabase prepareReplica(DatabaseFactory databases);

  /// Returns the incoming changesets, grouped by transaction.
  List<List<Changeset>> arriving(Script script) {
    return script.completeChangesets(1);
  }

  @Override
  public final String name() {
    return name;
  }

  @Override
  public final Goal goal() {
    return goal;
  }

  @Override
  public String unit() {
    return "changes";
  }

  @Override
  public Table table() {
    return Table.CORROSION;
  }

  @Override
  public long operations(Scale scale) {
    return script(scale).changeCount();
  }

  @Override
  public final Trial plain(DatabaseFactory databases) {
    Script script = script(databases.scale());
    PlainDatabase database = preparePlain(databases);
    return Trial.timed(database, () -> script.run(database));
  }

  @Override
  public Trial replicated(DatabaseFactory databases) {
    List<List<Changeset>> arriving = arriving(script(databases.scale()));
    ReplicaDatabase database = prepareReplica(databases);
    return Trial.timed(database, () -> apply(database, arriving));
  }

  static void apply(ReplicaDatabase database, List<List<Changeset>> arriving) {
    for (List<Changeset> batch : arriving) {
      database.replica().apply(batch);
    }
  }
}
