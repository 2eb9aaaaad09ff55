package dev.verdigris.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.ReleaseMark;
import dev.verdigris.swim.MemberView;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutdatedMembersTest {
  private static final Timestamp TIME = new Timestamp(1_798_761_600L << 32);

  private static MemberView member(int port, Timestamp generation, Liveness liveness) {
    var address = NodeAddress.of(new byte[] {127, 0, 0, 1}, port);
    var identity = new Identity(new ActorId(1, port), address, generation, ClusterId.DEFAULT);
    return new MemberView(identity, 0, liveness, List.of(), null);
  }

  @Test
  void onlyActiveMembersWithoutTheMarkAreOutdated() {
    assertThat(
            OutdatedMembers.among(
                List.of(
                    member(1, TIME, Liveness.ALIVE),
                    member(2, TIME, Liveness.SUSPECT),
                    member(3, TIME, Liveness.DOWN),
                    member(4, ReleaseMark.atOrBefore(TIME), Liveness.ALIVE))))
        .containsExactly("127.0.0.1:1", "127.0.0.1:2");
  }
}
