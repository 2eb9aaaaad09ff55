package dev.verdigris.sim;

import static java.util.Objects.requireNonNull;

import dev.verdigris.model.Position;
import dev.verdigris.protocol.WaitGoal;
import dev.verdigris.store.Commit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Writes and waits with position tokens in a scripted simulation.
record TokenClient(SimCluster cluster) {
  /// Commits a statement, runs the cluster for a time, and returns the write's token.
  Position write(int index, String sql, Duration then) {
    SimHost host = cluster.world().hosts.get(index);
    var tokens = new ArrayList<Position>();
    requireNonNull(host.process())
        .transact(
            1,
            () -> {
              Commit commit = requireNonNull(host.store.transact(List.of(Workload.Sql.of(sql))));
              tokens.add(new Position(host.actor, commit.epochId(), commit.version().value()));
              return commit;
            });
    cluster.run(then);
    return tokens.getFirst();
  }

  /// Returns the name of service 1 on `reader` at the moment when a wait on `waiter` succeeds, or nothing if it fails.
  List<String> nameAfter(int waiter, WaitGoal goal, Duration timeout, int reader) {
    var values = new ArrayList<String>();
    requireNonNull(cluster.world().hosts.get(waiter).process())
        .await(
            goal,
            timeout,
            ended -> {
              if (ended.isSatisfied()) {
                values.add(
                    cluster
                        .query(reader, "SELECT name FROM service WHERE id = 1")
                        .getFirst()
                        .getFirst());
              }
            });
    cluster.run(timeout.plusSeconds(1));
    return values;
  }
}
