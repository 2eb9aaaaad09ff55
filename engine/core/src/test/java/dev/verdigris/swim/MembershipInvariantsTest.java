package dev.verdigris.swim;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.ClusterId;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Event.DownReason;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Shows that each check can fail, by changing a member without updating the list.
class MembershipInvariantsTest {
  private static final int SIZE = SwimConfig.Rings.DEFAULT.allMax() + 20;

  private final Members members = new Members(SwimCluster.actor(0), 1_000);

  @BeforeEach
  void fillList() {
    IntStream.rangeClosed(1, SIZE).forEach(i -> members.apply(update(i, Liveness.ALIVE), true));
    members.neighbors().all();
    members.peers();
    checkAll();
  }

  @Test
  void uncountedSuspicionFailsTheNextChange() {
    member(1).transitionTo(update(1, Liveness.SUSPECT));

    assertViolated(() -> members.apply(update(1, Liveness.DOWN), false), "may be suspected");
  }

  @Test
  void memberWithoutAnIndexFails() {
    assertViolated(() -> MembershipInvariants.checkCounts(members, SIZE + 1), "active or down");
  }

  @Test
  void verdictWithoutASuspicionFails() {
    MemberChange change = Objects.requireNonNull(members.apply(update(1, Liveness.DOWN), false));

    MembershipInvariants.checkChange(change, DownReason.REPORTED);
    assertViolated(
        () -> MembershipInvariants.checkChange(change, DownReason.UNRESPONSIVE), "a suspicion");
  }

  @Test
  void outdatedPeerEntryFails() {
    member(1).setZone(7);

    assertViolated(this::checkAll, "list of peers");
  }

  @Test
  void downMemberAmongTheActiveOnesFails() {
    member(SIZE).transitionTo(update(SIZE, Liveness.DOWN));

    assertViolated(this::checkAll, "counts must match");
  }

  @Test
  void wrongPositionInTheIndexFails() {
    member(1).setIndex = member(2).setIndex;

    assertViolated(this::checkAll, "index of active members");
  }

  @Test
  void activeMemberOfAnotherClusterFails() {
    Identity moved = identity(0).withGeneration(new Timestamp(2), new ClusterId(5));

    assertViolated(() -> MembershipInvariants.checkAll(moved, members), "this node's cluster");
  }

  @Test
  void missedChangeOfNeighborsFails() {
    Member neighbor = members.neighbors().all().getFirst();
    neighbor.isNeighbor = false;

    assertViolated(this::checkAll, "neighbors");
  }

  private void checkAll() {
    MembershipInvariants.checkAll(identity(0), members);
  }

  private Member member(int index) {
    return Objects.requireNonNull(members.find(SwimCluster.actor(index)));
  }

  private static MemberUpdate update(int index, Liveness liveness) {
    return new MemberUpdate(identity(index), 0, liveness);
  }

  private static Identity identity(int index) {
    return new Identity(
        SwimCluster.actor(index), SwimCluster.address(index), new Timestamp(1), ClusterId.DEFAULT);
  }

  private static void assertViolated(Runnable action, String invariant) {
    assertThatThrownBy(action::run)
        .isInstanceOf(InvariantViolationError.class)
        .hasMessageContaining(invariant);
  }
}
