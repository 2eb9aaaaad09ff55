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
  public static Topology draw(int nodes, long seed, Link usual) {
    var random = new SplittableRandom(seed);
    var joins = new LinkedHashMap<String, Set<String>>();
    joins.put(name(1), Set.of());
    for (int i = 2; i <= nodes; i++) {
      var through = new TreeSet<String>();
      through.add(name(random.nextInt(1, i)));
      if (random.nextBoolean()) {
        through.add(name(random.nextInt(1, i)));
      }
      joins.put(name(i), through);
    }
    return new Topology(joins, Map.of(), usual);
  }

  private static String name(int number) {
    return "node" + number;
  }
}
