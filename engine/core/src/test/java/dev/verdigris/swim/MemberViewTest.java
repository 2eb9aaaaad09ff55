package dev.verdigris.swim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberViewTest {
  private static final int OWN_PORT = 1;

  @ParameterizedTest
  @CsvSource({
    "DOWN, 1, ALIVE, 2",
    "ALIVE, 1, ALIVE, 2",
    "DOWN, 1, DOWN, 2",
    "DOWN, 9, ALIVE, 2", // the clock was set back
    "SUSPECT, 9, ALIVE, 2",
  })
  void successorReplacesMemberAtItsAddress(
      Liveness former, long formerGeneration, Liveness current, long currentGeneration) {
    MemberView replaced = member(1, 2, former, formerGeneration);
    MemberView successor = member(2, 2, current, currentGeneration);

    for (var members : List.of(List.of(replaced, successor), List.of(successor, replaced))) {
      assertThat(MemberView.withoutReplaced(members, address(OWN_PORT))).containsExactly(successor);
    }
  }

  @Test
  void omitsFormerActorOfThisNodeAndKeepsOtherDownMembers() {
    MemberView other = member(2, 2, Liveness.DOWN, 1);
    List<MemberView> members = List.of(member(1, OWN_PORT, Liveness.DOWN, 1), other);

    assertThat(MemberView.withoutReplaced(members, address(OWN_PORT))).containsExactly(other);
  }

  private static MemberView member(long actor, int port, Liveness liveness, long generation) {
    var identity =
        new Identity(
            new ActorId(0, actor), address(port), new Timestamp(generation), ClusterId.DEFAULT);
    return new MemberView(identity, 0, liveness, List.of(), null);
  }

  private static NodeAddress address(int port) {
    return NodeAddress.of(new byte[] {127, 0, 0, 1}, port);
  }
}
