package dev.verdigris.crr.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.time.HybridClock;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyGeneratorTest {
  private static final ActorId SELF = new ActorId(0, 1);
  private static final ActorId PARTITIONED = new ActorId(0, 2);

  @Test
  void oldMemberThatIsDownKeepsItsKeysAfterARestart() {
    try (Connection connection = Connection.openMemory()) {
      try (Engine first = Engine.open(connection, SELF)) {
        var sites = new Sites(first.sql());
        sites.ordinal(PARTITIONED);
        for (int past = 0; past < 2 * SlotOwners.RECENT_MAX; past++) {
          sites.ordinal(new ActorId(1, past));
        }
        var member =
            new Identity(PARTITIONED, new NodeAddress(0, 1, 1), Timestamp.ZERO, ClusterId.DEFAULT);
        first.saveMembers(
            List.of(new PersistedMember(new MemberUpdate(member, 0, Liveness.DOWN), null)));
      }
      try (Engine restarted = Engine.open(connection, SELF)) {
        restarted.advanceClock(new HybridClock(() -> 0));
        assertThat(restarted.keys().owners()).contains(PARTITIONED);
      }
    }
  }
}
