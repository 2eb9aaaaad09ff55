package dev.verdigris.swim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ClusterId;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NeighborsTest {
  private static final int SIZE = 200;

  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void allMembersOfASmallClusterAreNeighbors() {
    assertThat(neighborsIn(listOf(0, SwimConfig.Rings.DEFAULT.allMax() + 1)))
        .hasSize(SwimConfig.Rings.DEFAULT.allMax());
  }

  @Test
  void neighborsInALargeClusterAreFewAndMutual() {
    List<List<Integer>> all = allNeighbors();
    for (int node = 0; node < SIZE; node++) {
      assertThat(all.get(node)).hasSizeBetween(16, 24);
      for (int neighbor : all.get(node)) {
        assertThat(all.get(neighbor)).contains(node);
      }
    }
  }

  @Test
  void helpersAreNeighborsOfBothNodes() {
    List<List<Integer>> all = allNeighbors();
    Members members = listOf(0, SIZE);
    for (Member target : members.neighbors().all()) {
      List<Integer> helpers = indexes(members.neighbors().helpersFor(target, 3, random));
      assertThat(helpers)
          .hasSize(3)
          .isSubsetOf(all.getFirst())
          .isSubsetOf(all.get(SwimCluster.indexOf(target.actor())));
    }
  }

  @Test
  void neighborsDependOnlyOnTheActiveMembersAndNotOnTheirHistory() {
    Members members = listOf(0, SIZE);
    var isActive = new boolean[SIZE];
    Arrays.fill(isActive, true);
    for (int step = 1; step <= 1_000; step++) {
      // The cluster shrinks below the size at which all members are neighbors, and grows again.
      int changed = random.nextInt(1, SIZE);
      isActive[changed] = step > 600;
      apply(members, changed, step + 1, isActive[changed] ? Liveness.ALIVE : Liveness.DOWN);

      var fresh = new Members(SwimCluster.actor(0), SIZE);
      IntStream.range(1, SIZE)
          .filter(index -> isActive[index])
          .forEach(index -> apply(fresh, index, 1, Liveness.ALIVE));
      assertThat(neighborsIn(members)).as("step %d", step).isEqualTo(neighborsIn(fresh));
    }
  }

  private static List<List<Integer>> allNeighbors() {
    return IntStream.range(0, SIZE).mapToObj(node -> neighborsIn(listOf(node, SIZE))).toList();
  }

  private static Members listOf(int self, int size) {
    var members = new Members(SwimCluster.actor(self), size);
    IntStream.range(0, size)
        .filter(index -> index != self)
        .forEach(index -> apply(members, index, 1, Liveness.ALIVE));
    return members;
  }

  private static void apply(Members members, int index, long generation, Liveness liveness) {
    var identity =
        new Identity(
            SwimCluster.actor(index),
            SwimCluster.address(index),
            new Timestamp(generation),
            ClusterId.DEFAULT);
    members.apply(new MemberUpdate(identity, 0, liveness), false);
  }

  private static List<Integer> neighborsIn(Members members) {
    return indexes(members.neighbors().all());
  }

  private static List<Integer> indexes(List<Member> members) {
    return members.stream().map(member -> SwimCluster.indexOf(member.actor())).sorted().toList();
  }
}
