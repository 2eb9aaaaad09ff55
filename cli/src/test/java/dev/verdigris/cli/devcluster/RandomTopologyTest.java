package dev.verdigris.cli.devcluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.cli.nodes.Link;
import dev.verdigris.cli.nodes.Topology;
import org.junit.jupiter.api.Test;

class RandomTopologyTest {
  @Test
  void allNodesAreConnectedWhateverTheSeed() {
    for (int nodes = 1; nodes <= 32; nodes++) {
      for (long seed = 0; seed < 20; seed++) {
        Topology drawn = RandomTopology.draw(nodes, seed, Link.DIRECT);
        assertThat(drawn.nodes()).hasSize(nodes);
        assertThat(drawn.clusters()).as("%d nodes, seed %d", nodes, seed).hasSize(1);
      }
    }
  }

  @Test
  void aSeedDrawsTheSameAgain() {
    assertThat(RandomTopology.draw(9, 7, Link.DIRECT))
        .isEqualTo(RandomTopology.draw(9, 7, Link.DIRECT))
        .isNotEqualTo(RandomTopology.draw(9, 8, Link.DIRECT));
  }
}
