package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.Changeset;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A writer that is short of CPU time reads a large transaction back long after its commit.
class LateReadBackTest {
  private static final int WRITER = 0;
  private static final int ROWS = 500;

  @Test
  void promptlyReadTransactionIsPushed() {
    assertThat(pushedChunks(Duration.ofMillis(100))).hasSizeGreaterThan(1);
  }

  @Test
  void lateTransactionIsLeftToSyncExceptForItsLastChunk() {
    assertThat(pushedChunks(Duration.ofSeconds(5)))
        .singleElement()
        .matches(chunk -> chunk.seqs().last().equals(chunk.lastSeq()));
  }

  /// Returns what the writer pushes of one large transaction, which must reach its peer either way.
  private static List<Changeset.Full> pushedChunks(Duration readBackDelay) {
    var pushed = new ArrayList<Changeset.Full>();
    var recorder =
        new BugInjection() {
          @Override
          public List<Effect> filterEffect(int host, Effect effect) {
            if (host == WRITER && effect instanceof Effect.Send(_, Message.Push push, _)) {
              push.rumors().forEach(rumor -> pushed.add(rumor.changeset()));
            }
            return List.of(effect);
          }
        };
    try (var cluster = new SimCluster(SimConfig.withoutFaults(2).withClientDdl(), 1, recorder)) {
      cluster.run(Duration.ofSeconds(15));
      cluster.world().hosts.get(WRITER).readBackDelay = readBackDelay;
      pushed.clear();

      cluster.write(
          WRITER,
          "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?)"
              + " INSERT INTO piece (lot, number, body) SELECT 1, i, ? FROM n",
          ROWS,
          "x".repeat(1_000));
      cluster.run(Duration.ofSeconds(10));

      assertThat(cluster.query(1, "SELECT count(*) FROM piece"))
          .containsExactly(List.of(Integer.toString(ROWS)));
      return pushed;
    }
  }
}
