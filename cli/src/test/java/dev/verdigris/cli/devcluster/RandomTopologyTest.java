package dev.verdigris.cli.devcluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.cli.nodes.Link;
import dev.verdigris.cli.nodes.Topology;
import org.junit.jupiter.api.Test;

class RandomTopologyTest {
  @Test
  void topologyIsConnectedForEverySeed() {
    for (int nodes = 1; nodes <= 32; nodes++) {
      for (long seed = 0; seed < 20; seed++) {
        Topology topology = RandomTopology.generate(nodes, seed, Link.DIRECT);
        assertThat(topology.nodes()).hasSize(nodes);
        assertThat(topology.clusters()).as("%d nodes, seed %d", nodes, seed).hasSize(1);
      }
    }
  }

  @Test
  void sameSeedGeneratesSameTopology() {
    assertThat(RandomTopology.generate(9, 7, Link.DIRECT))
        .isEqualTo(RandomTopology.generate(9, 7, Link.DIRECT))
        .isNotEqualTo(RandomTopology.generate(9, 8, Link.DIRECT));
  }
}
