package dev.verdigris.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Samples;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.GcLimits;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.MemberRemovals;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Quorum;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LateDeletionTest {
  private static final ActorId PEER = Samples.actor(1);
  private static final long NOW = 1_800_000_000;

  /// The node has the peer's first version, which the peer broadcasts again after each start.
  @ParameterizedTest
  @CsvSource({"1, 0", "2, 1"})
  void oldDeletionDelaysCollectionOnlyIfItIsNew(long version, int holds) {
    var clock = new HybridClock(() -> NOW * 1_000_000_000L);
    var node =
        new NodeStateMachine(
            ProtocolConfig.DEFAULT,
            new Identity(Samples.actor(0), TestCluster.address(0), clock.now(), ClusterId.DEFAULT),
            new TreeMap<>(
                Map.of(PEER, new ActorVersions(new DbVersion(1), RangeSet.EMPTY, new TreeMap<>()))),
            List.of(),
            new TombstoneGcState(
                NOW,
                1,
                0,
                1,
                false,
                Duration.ZERO,
                new TreeMap<>(),
                MemberRemovals.NONE,
                Quorum.NONE,
                GcLimits.NONE),
            EpochState.NONE,
            clock,
            new SplittableRandom(1));
    node.start(Moment.START, _ -> {});
    var key = PackedKey.pack(List.of(SqlValue.of(1)));
    var deletion =
        new Changeset.Full(
            PEER,
            new DbVersion(version),
            List.of(new Change("t", key, Change.ROW, SqlValue.NULL, 2, 2, Seq.ZERO)),
            SeqRange.of(0, 0),
            Seq.ZERO,
            new Timestamp((NOW - Duration.ofDays(5).toSeconds()) << Integer.SIZE));
    var rumor = new Message.Rumor(deletion, new RelayInstruction.Hops(0));
    var push = new Message.Push(PEER, ClusterId.DEFAULT, List.of(rumor), List.of(), List.of(), NOW);

    node.handle(new Input.Received(push), Moment.START, _ -> {});

    assertThat(node.stability().state().limits().holds()).hasSize(holds);
  }
}
