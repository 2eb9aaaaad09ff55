package dev.verdigris.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.Position;
import dev.verdigris.protocol.WaitGoal;
import dev.verdigris.store.Commit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node overwrites a value, lets another sync the now empty earlier version, and is lost before it has
/// sent its own. A client keeps reading with the token of the earlier write.
class LostOverwriteSimulationTest {
  private static final int WRITER = 0;
  private static final int LOST = 1;
  private static final int READER = 2;
  private static final int SECOND_READER = 3;
  private static final Duration SYNC_TIME = Duration.ofSeconds(60);

  /// Keeps the lost node's versions out of all other databases.
  private static final class Loss implements BugInjection {
    @Nullable ActorId actor;

    @Override
    public List<Changeset> filterBatch(int host, List<Changeset> batch) {
      return batch.stream().filter(each -> !each.actor().equals(actor)).toList();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = 1)
  void tokenFailsUntilANodeWithTheWriteIsReachable(long seed) {
    var loss = new Loss();
    try (var cluster = new SimCluster(SimConfig.withoutFaults(4), seed, loss)) {
      loss.actor = cluster.world().hosts.get(LOST).actor;
      cluster.run(SYNC_TIME);
      write(cluster, WRITER, "INSERT INTO service (id, name) VALUES (1, 'old')");
      cluster.crash(READER);
      cluster.crash(SECOND_READER);
      Position token = write(cluster, WRITER, "UPDATE service SET name = 'written'");
      cluster.crash(WRITER);
      write(cluster, LOST, "UPDATE service SET name = 'lost'");
      cluster.restart(READER);
      cluster.run(SYNC_TIME);
      cluster.crash(LOST);
      cluster.restart(SECOND_READER);

      cluster.run(Duration.ofMinutes(5));
      assertThat(
              requireNonNull(cluster.world().hosts.get(SECOND_READER).process())
                  .node()
                  .versionsOf(token.actor())
                  .head()
                  .value())
          .isEqualTo(token.version());
      assertThat(read(cluster, token)).isEmpty();

      cluster.restart(WRITER);
      assertThat(read(cluster, token)).containsExactly("written", "written");
    }
  }

  private static Position write(SimCluster cluster, int index, String sql) {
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
    cluster.run(SYNC_TIME);
    return tokens.getFirst();
  }

  /// Returns the values of the reads that succeed on the two nodes that have synced the empty version.
  private static List<String> read(SimCluster cluster, Position token) {
    var values = new ArrayList<String>();
    for (int index : List.of(READER, SECOND_READER)) {
      requireNonNull(cluster.world().hosts.get(index).process())
          .await(
              new WaitGoal.Applied(List.of(token)),
              SYNC_TIME,
              ended -> {
                if (ended.isSatisfied()) {
                  values.add(
                      cluster.query(index, "SELECT name FROM service").getFirst().getFirst());
                }
              });
    }
    cluster.run(SYNC_TIME.plusSeconds(1));
    return values;
  }
}
