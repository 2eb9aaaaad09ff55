package dev.verdigris.junit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.node.VerdigrisNode;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class EmbeddedPositionsTest {
  @RegisterExtension
  final VerdigrisCluster cluster =
      VerdigrisCluster.ofSize(2)
          .withSchema("CREATE TABLE t (id INTEGER PRIMARY KEY)")
          .withNodeSettings(node -> node.timeout(Duration.ofSeconds(90)));

  @Test
  void otherNodeSeesWritesAfterEachKindOfWait() {
    VerdigrisNode writer = cluster.node(0);
    VerdigrisNode reader = cluster.node(1);
    for (int rows = 0; rows < 30; ) {
      writer.execute("INSERT INTO t VALUES (?)", ++rows);
      reader.awaitPosition(writer.position());
      assertThat(reader.query("SELECT id FROM t")).hasSize(rows);

      writer.execute("INSERT INTO t VALUES (?)", ++rows);
      writer.awaitReplicas(1);
      assertThat(reader.query("SELECT id FROM t")).hasSize(rows);
    }
  }
}
