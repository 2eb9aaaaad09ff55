package dev.verdigris.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TopologyTest {
  /// @param joins two-letter strings, each consisting of a node's name and the name of its
  ///     bootstrap peer
  private static Topology of(String... joins) {
    var bootstrapPeers = new LinkedHashMap<String, Set<String>>();
    for (String join : joins) {
      bootstrapPeers.put(join.substring(0, 1), Set.of(join.substring(1)));
      bootstrapPeers.putIfAbsent(join.substring(1), Set.of());
    }
    return new Topology(bootstrapPeers, Map.of(), Link.DIRECT);
  }

  @Test
  void unlinkedNodesFormSeparateClusters() {
    assertThat(of("AB", "CD", "DB", "EF").clusters())
        .satisfiesExactlyInAnyOrder(
            first -> assertThat(first).containsExactlyInAnyOrder("A", "B", "C", "D"),
            second -> assertThat(second).containsExactlyInAnyOrder("E", "F"));
  }

  @Test
  void nodesStartAfterTheirBootstrapPeers() {
    Topology chain = of("AB", "BC", "CD");
    List<NodeProcess> nodes =
        chain.nodes().stream()
            .map(name -> new NodeProcess(name, new NodeFiles(Path.of(name)), false))
            .toList();
    assertThat(chain.inStartOrder(nodes))
        .extracting(NodeProcess::name)
        .containsExactly("D", "C", "B", "A");
    assertThat(of("AB", "BA").inStartOrder(nodes.subList(0, 2))).hasSize(2);
  }
}
