package dev.verdigris.cli.devcluster;

import dev.verdigris.cli.nodes.Link;
import dev.verdigris.cli.nodes.Topology;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/// Draws connected topologies.
public final class RandomTopology {
  private RandomTopology() {}

  /// Each node but the first joins through one or two of those before it.
  ///
  /// @param seed the same one draws the same topology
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
