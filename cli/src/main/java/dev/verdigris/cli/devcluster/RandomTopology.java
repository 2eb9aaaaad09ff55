package dev.verdigris.cli.devcluster;

import dev.verdigris.cli.nodes.Link;
import dev.verdigris.cli.nodes.Topology;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/// Generates random connected topologies.
public final class RandomTopology {
  private RandomTopology() {}

  /// Generates a topology in which every node except the first joins through one or two earlier
  /// nodes.
  ///
  /// @param seed the random seed; the same seed gives the same topology
  public static Topology generate(int nodes, long seed, Link defaultLink) {
    var random = new SplittableRandom(seed);
    var joins = new LinkedHashMap<String, Set<String>>();
    joins.put(name(1), Set.of());
    for (int i = 2; i <= nodes; i++) {
      var bootstrapPeers = new TreeSet<String>();
      bootstrapPeers.add(name(random.nextInt(1, i)));
      if (random.nextBoolean()) {
        bootstrapPeers.add(name(random.nextInt(1, i)));
      }
      joins.put(name(i), bootstrapPeers);
    }
    return new Topology(joins, Map.of(), defaultLink);
  }

  private static String name(int number) {
    return "node" + number;
  }
}
