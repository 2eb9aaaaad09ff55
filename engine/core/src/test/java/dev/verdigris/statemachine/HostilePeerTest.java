package dev.verdigris.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.Samples;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.SyncEnd;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.sync.SyncStats;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.ApplyDecision;
import dev.verdigris.versionvector.VersionVector;
import dev.verdigris.wire.MessageCodec;
import dev.verdigris.wire.SyncCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Feeds a node anything that the codecs accept, in any order. The node must never throw, never
/// emit an impossible effect, and preserve its own history and its limits.
class HostilePeerTest {
  private static final long SEEDS = Long.getLong("verdigris.core.seeds", 12);
  private static final int STEPS = 1_500;

  private static final ActorId SELF = Samples.actor(0);
  private static final List<SyncStats> STATS = new ArrayList<>();

  static LongStream seeds() {
    return LongStream.range(0, SEEDS);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("long")
  void nodeSurvivesArbitraryPeerInput(long seed) {
    var harness = new Harness(seed);
    try {
      harness.run();
    } catch (Throwable thrown) {
      fail("seed " + seed + " after " + harness.last, thrown);
    }
    STATS.add(harness.node.stats().sync());
  }

  /// One seed alone may not get that far.
  @AfterAll
  static void assertInputsReachedBothSidesOfSyncAndItsValidation() {
    List<SyncStats> stats = List.copyOf(STATS);
    STATS.clear();
    if (stats.size() > 1) {
      assertThat(stats)
          .anyMatch(each -> each.changesetsReceived() > 0, "received changesets through sync")
          .anyMatch(each -> each.served() > 0, "served a session")
          .anyMatch(each -> each.malformed() > 0, "closed a session as malformed");
    }
  }

  /// The node under test, with a driver that honors the input contract regardless of what peers do.
  private static final class Harness {
    private final SplittableRandom random;
    private final HostileInputs peers;
    private final VersionVector versionVector = new VersionVector(new TreeMap<>());
    private final NodeStateMachine node;
    private final LinkedHashSet<TimerKey> timers = new LinkedHashSet<>();
    private final TreeSet<SyncId> sessions = new TreeSet<>();
    private final TreeSet<SyncId> serving = new TreeSet<>();
    private final TreeMap<SyncId, List<Need>> requested = new TreeMap<>();
    private @Nullable List<Changeset> applying;
    private Moment now = Moment.START;
    private long accepted;
    private long ownVersions;
    private @Nullable Input last;

    Harness(long seed) {
      random = new SplittableRandom(seed);
      peers = new HostileInputs(random);
      var clock = new HybridClock(() -> 1_000_000_000_000L + now.nanos());
      var self = new Identity(SELF, TestCluster.address(0), clock.now(), ClusterId.DEFAULT);
      node =
          new NodeStateMachine(
              ProtocolConfig.DEFAULT,
              self,
              versionVector.snapshot(),
              List.of(),
              TombstoneGcState.NEW,
              EpochState.NONE,
              clock,
              random.split());
    }

    void run() {
      node.start(now, this::perform);
      for (int i = 0; i < STEPS; i++) {
        now = now.plus(Duration.ofMillis(random.nextInt(300)));
        feed(next());
        if (i == STEPS - 50) {
          feed(new Input.Leave());
        }
      }
      assertThat(node.versionsOf(SELF).head().value()).isEqualTo(ownVersions);
    }

    private void feed(Input input) {
      last = input;
      node.handle(input, now, this::perform);
      assertThat(node.stats().sync().serverOpen())
          .isLessThanOrEqualTo(
              ProtocolConfig.DEFAULT.sync().serverSessionsMax() + 1); // a near peer
      assertThat(node.stats().sync().clientOpen())
          .isLessThanOrEqualTo(ProtocolConfig.DEFAULT.sync().clientSessionsMax());
    }

    private Input next() {
      return switch (random.nextInt(10)) {
        case 0, 1, 2 -> new Input.Received(peers.message());
        case 3 ->
            new Input.SyncAccepted(accept(), peers.start(), random.nextBoolean() ? 1 << 20 : 0);
        case 4, 5, 6 -> sessions.isEmpty() ? new Input.Rejoin() : received(any(sessions));
        case 7 -> serving.isEmpty() ? timer() : served();
        case 8 -> timer();
        default -> storeInput();
      };
    }

    private Input received(SyncId id) {
      return new Input.SyncReceived(
          id,
          switch (id.role()) {
            case CLIENT -> peers.toClient(requested.getOrDefault(id, List.of()));
            case SERVER -> peers.toServer();
          });
    }

    private SyncId accept() {
      var id = new SyncId(SyncId.Role.SERVER, accepted++);
      sessions.add(id);
      return id;
    }

    private Input served() {
      SyncId id = any(serving);
      serving.remove(id);
      if (random.nextInt(4) > 0) {
        return new Input.SyncServed(id);
      }
      sessions.remove(id);
      return new Input.SyncClosed(id, SyncEnd.BROKEN);
    }

    private Input timer() {
      if (timers.isEmpty()) {
        return new Input.BootstrapResolved(List.of(TestCluster.address(1)));
      }
      TimerKey key = any(timers);
      timers.remove(key);
      return new Input.TimerFired(key);
    }

    private Input storeInput() {
      List<Changeset> batch = applying;
      if (batch == null) {
        var pending = versionVector.beginTransaction();
        pending.recordLocalCommit(SELF, pending.get(SELF).head().next());
        versionVector.publish(pending);
        ownVersions++;
        return new Input.Committed(versionVector.get(SELF));
      }
      applying = null;
      return random.nextInt(8) == 0 ? new Input.ApplyFailed() : new Input.Applied(apply(batch));
    }

    private SortedMap<ActorId, ActorVersions> apply(List<Changeset> batch) {
      var pending = versionVector.beginTransaction();
      for (Changeset changeset : batch) {
        assertThat(changeset.actor()).isNotEqualTo(SELF);
        if (pending.decide(changeset) instanceof ApplyDecision.ToStore decision) {
          pending.recordStored(decision);
        }
      }
      return versionVector.publish(pending);
    }

    private void perform(Effect effect) {
      switch (effect) {
        case Effect.Send(_, var message, _) -> MessageCodec.encode(message);
        case Effect.SendSync(var id, var message) -> {
          assertThat(sessions).contains(id);
          SyncCodec.encode(message);
          if (message instanceof SyncMessage.Request(var needs)) {
            requested.computeIfAbsent(id, _ -> new ArrayList<>()).addAll(needs);
          }
        }
        case Effect.StartTimer(var key, var after) -> {
          assertThat(after.isNegative()).isFalse();
          timers.add(key);
        }
        case Effect.StopTimer(var key) -> timers.remove(key);
        case Effect.Apply(var batch, _, _, _, _) -> {
          assertThat(applying).as("only one batch is applied at a time").isNull();
          applying = batch;
        }
        case Effect.OpenSync(var id, _, var first) -> {
          sessions.add(id);
          SyncCodec.encode(first);
        }
        case Effect.ServeChanges(var id, _, _) ->
            assertThat(serving.add(id)).as("only one response is sent at a time").isTrue();
        case Effect.SendSnapshot(var id) ->
            assertThat(serving.add(id)).as("only one response is sent at a time").isTrue();
        case Effect.ReceiveSnapshot(var id, _) -> assertThat(sessions).contains(id);
        case Effect.GrantSyncCredit(var id, var bytes) -> {
          assertThat(sessions).contains(id);
          assertThat(bytes).isPositive();
        }
        case Effect.CloseSync(var id, _) -> {
          assertThat(sessions.remove(id)).as("a session is closed only once").isTrue();
          serving.remove(id);
        }
        case Effect.Rebroadcast _,
            Effect.ResolveBootstrap _,
            Effect.SaveMembers _,
            Effect.EmitEvent _,
            Effect.SaveGcState _,
            Effect.AllowTombstoneGc _,
            Effect.CompareKeys _,
            Effect.RepairRows _,
            Effect.Reissue _,
            Effect.WaitEnded _ -> {}
      }
    }

    private <T> T any(Iterable<T> from) {
      var all = new ArrayList<T>();
      from.forEach(all::add);
      return all.get(random.nextInt(all.size()));
    }
  }
}
