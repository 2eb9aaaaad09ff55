package dev.verdigris.stability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.GcWatermarks;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.stability.Stability.SyncVerdict;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class StabilityTest {
  private static final ActorId SELF = new ActorId(0, 1);
  private static final ActorId FIRST = new ActorId(0, 2);
  private static final ActorId SECOND = new ActorId(0, 3);
  private static final GcWatermarks PEER_WATERMARKS = new GcWatermarks(1_000, 1_000, 1);

  private final HybridClock clock = new HybridClock(() -> 1_000_000_000L);
  private final Stability stability =
      new Stability(
          StabilityConfig.DEFAULT,
          new Identity(SELF, new NodeAddress(0, 1, 1), clock.now(), ClusterId.DEFAULT),
          TombstoneGcState.NEW,
          clock);
  private final List<Effect> effects = new ArrayList<>();

  private SyncVerdict evaluate(ActorId peer) {
    var versionsByActor =
        new TreeMap<>(Map.of(SELF, ActorVersions.EMPTY, FIRST, ActorVersions.EMPTY));
    var state = new SyncState(versionsByActor);
    return stability.evaluatePeer(
        peer, PEER_WATERMARKS, state, false, true, new Moment(0), effects::add);
  }

  @Test
  void nodeIsStaleOnlyAfterSecondPeerReportsIt() {
    assertThat(evaluate(FIRST)).isEqualTo(SyncVerdict.REJECT);
    assertThat(evaluate(FIRST)).isEqualTo(SyncVerdict.REJECT);
    assertThat(effects).containsExactly(new Effect.EmitEvent(new Event.StalenessReported(FIRST)));
    assertThat(evaluate(SECOND)).isEqualTo(SyncVerdict.STALE);
    assertThat(effects).hasSize(1);
  }
}
