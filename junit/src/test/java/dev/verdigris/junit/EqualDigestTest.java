package dev.verdigris.junit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.node.VerdigrisNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(180)
class EqualDigestTest {
  @RegisterExtension final VerdigrisCluster cluster = VerdigrisCluster.ofSize(2);

  /// A node commits a table's definition, and creates the table in its next transaction. The test
  /// polls without a pause to read a digest between the two.
  @Test
  void nodeWithAnEqualDigestHasTheNewTable() throws InterruptedException {
    VerdigrisNode creating = cluster.node(0);
    VerdigrisNode receiving = cluster.node(1);
    for (int i = 0; i < 10; i++) {
      creating.execute("CREATE TABLE t" + i + " (id INTEGER PRIMARY KEY)");
      String expected = creating.digest();
      while (!receiving.digest().equals(expected)) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
      }

      assertThat(receiving.query("SELECT id FROM t" + i)).isEmpty();
    }
  }
}
