package dev.verdigris.removal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Samples;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberRemovals;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.time.Moment;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AbsentMembersTest {
  private static final ActorId MEMBER = Samples.actor(2);
  private static final NodeAddress FIRST = address(2);
  private static final NodeAddress SECOND = address(3);

  private final RemovalTracker removals = new RemovalTracker(Samples.actor(1), MemberRemovals.NONE);
  private final AbsentMembers absent = new AbsentMembers(address(1), new TreeMap<>(), removals);

  @Test
  void removalRetiresTheLastAddressOfAMemberThatHasMoved() {
    absent.update(known(FIRST, Liveness.ALIVE), Moment.START);
    absent.update(known(SECOND, Liveness.DOWN), Moment.START);

    removals.remove(MEMBER, 1, _ -> {});

    assertThat(absent.retiredAddresses(() -> known(SECOND, Liveness.DOWN))).containsExactly(SECOND);
    assertThat(absent.retiredAddresses(List::of)).containsExactly(SECOND);
  }

  @Test
  void removedMemberThatReturnsElsewhereDoesNotRetireItsNewAddress() {
    absent.update(known(FIRST, Liveness.DOWN), Moment.START);
    removals.remove(MEMBER, 1, _ -> {});

    absent.update(known(SECOND, Liveness.ALIVE), Moment.START);

    assertThat(absent.retiredAddresses(() -> known(SECOND, Liveness.DOWN))).containsExactly(FIRST);
    assertThat(absent.retiredAddresses(List::of)).containsExactly(FIRST);
  }

  @Test
  void addressOfARemovedMemberIsNotRetiredWhileItRunsThere() {
    absent.update(known(FIRST, Liveness.DOWN), Moment.START);
    removals.remove(MEMBER, 1, _ -> {});

    assertThat(absent.retiredAddresses(() -> known(FIRST, Liveness.ALIVE))).isEmpty();
  }

  private static List<PersistedMember> known(NodeAddress address, Liveness liveness) {
    var identity = new Identity(MEMBER, address, new Timestamp(1), ClusterId.DEFAULT);
    return List.of(new PersistedMember(new MemberUpdate(identity, 0, liveness), null));
  }

  private static NodeAddress address(int port) {
    return NodeAddress.of(new byte[] {127, 0, 0, 1}, port);
  }
}
