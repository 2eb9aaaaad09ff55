package dev.verdigris.bench.live;

import dev.verdigris.bench.harness.Scale;
import dev.verdigris.bench.harness.Scenario;
import java.util.List;

/// The live query scenarios, each of which runs on a new database.
public final class LiveBench {
  private LiveBench() {}

  /// @param scale applies to rows, queries and transactions
  public static List<Scenario> scenarios(Scale scale) {
    int orders = scale.of(1_000_000);
    return List.of(
        new ManyQueries(orders, scale.of(1_000), scale.of(20_000)),
        new OneTemplate(orders, scale.of(10_000), scale.of(20_000)),
        new IdleQueries(scale.of(5_000), scale.of(5_000)),
        new IdleHttpSubscribers(scale.of(5_000)));
  }
}
