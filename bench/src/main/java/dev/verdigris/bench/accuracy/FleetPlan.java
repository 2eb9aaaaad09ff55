package dev.verdigris.bench.accuracy;

import java.util.List;
import java.util.stream.IntStream;

/// The scenario of a large cluster, for the products and the simulator. Hosts are numbered from 1.
/// The last ones die, which spares Consul's servers and Verdigris's signer.
public record FleetPlan(int hosts) {
  /// Each service has one instance on every host.
  static final int SERVICES = 10;

  /// A smaller cluster lacks a surviving Consul client for each side of the partition.
  private static final int HOSTS_MIN = 8;

  /// A [Round] has one bit per host.
  private static final int HOSTS_MAX = 63;

  /// @param alive the number of hosts that are not dead
  /// @param side the hosts that are separated from the others
  record Phase(String title, int seconds, int alive, List<Integer> side) {}

  public FleetPlan {
    if (hosts < HOSTS_MIN || hosts > HOSTS_MAX) {
      throw new IllegalArgumentException(
          "--hosts must be from " + HOSTS_MIN + " to " + HOSTS_MAX + ", but is " + hosts);
    }
  }

  /// @param leader Consul's leader, or 0. One of its followers goes to the separated side
  List<Phase> phases(int leader) {
    int alive = survivors();
    int follower = leader == 3 ? 2 : 3;
    List<Integer> side = concat(IntStream.of(follower), IntStream.range(4, 3 + alive / 2));
    return List.of(
        new Phase("no fault", 15, hosts, List.of()),
        new Phase("one host dies", 20, hosts - 1, List.of()),
        new Phase((hosts - 1 - alive) + " more die at once", 25, alive, List.of()),
        new Phase(side.size() + " of " + alive + " are partitioned", 25, alive, side),
        new Phase("the partition ends", 20, alive, List.of()));
  }

  /// Returns the hosts that send DNS queries: up to three on each side, and no server.
  List<Integer> asking() {
    int alive = survivors();
    int count = Math.min(3, Math.min(alive / 2 - 1, alive - alive / 2 - 2));
    return concat(IntStream.range(4, 4 + count), IntStream.rangeClosed(alive - count + 1, alive));
  }

  private static List<Integer> concat(IntStream first, IntStream second) {
    return IntStream.concat(first, second).boxed().toList();
  }

  private int survivors() {
    return hosts - 1 - hosts * 3 / 10;
  }
}
