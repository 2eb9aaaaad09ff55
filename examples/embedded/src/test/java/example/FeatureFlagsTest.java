package example;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.verdigris.junit.VerdigrisCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class FeatureFlagsTest {
  @RegisterExtension
  final VerdigrisCluster cluster = VerdigrisCluster.ofSize(3).withSchema(FeatureFlags.SCHEMA);

  private FeatureFlags flagsAt(int node) {
    return new FeatureFlags(cluster.node(node));
  }

  @Test
  void partitionedNodeKeepsServingAndCatchesUp() {
    cluster.partition(2);
    flagsAt(0).set("dark-mode", true);
    cluster.awaitConvergence(0, 1);

    assertTrue(flagsAt(1).isEnabled("dark-mode"));
    assertFalse(flagsAt(2).isEnabled("dark-mode"));

    cluster.heal();
    cluster.awaitConvergence();

    assertTrue(flagsAt(2).isEnabled("dark-mode"));
  }
}
