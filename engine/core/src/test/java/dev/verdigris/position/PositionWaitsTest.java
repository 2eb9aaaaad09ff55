package dev.verdigris.position;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.fork.Branch;
import dev.verdigris.fork.ForkDetector;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Position;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.ProgressBody;
import dev.verdigris.protocol.WaitGoal;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.ProvisionalVersions;
import dev.verdigris.versionvector.VersionVectorView;
import dev.verdigris.wire.Decoded;
import dev.verdigris.wire.MessageCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Drives the waits of one node. Every message passes through the codec.
class PositionWaitsTest {
  private static final long EPOCH = 100;
  private static final Identity SELF = identity(0);
  private static final ActorId WRITER = identity(1).actor();

  private final List<Identity> members = new ArrayList<>(List.of(identity(1), identity(2)));
  private final VersionVectorView versions = new VersionVectorView(new TreeMap<>());
  private final ForkDetector forks =
      new ForkDetector(
          SELF.actor(),
          EpochState.NONE,
          versions,
          members::size,
          new HybridClock(() -> 1),
          new SplittableRandom(1));
  private final ProvisionalVersions provisional =
      new ProvisionalVersions(SELF.actor(), versions, Duration.ofMinutes(1));
  private final PositionWaits waits =
      new PositionWaits(new Cluster(), versions, provisional, forks);
  private final List<Effect> effects = new ArrayList<>();
  private final List<Identity> absent = new ArrayList<>();

  @Test
  void positionNeedsItsEpochAndAllEarlierVersionsOfThatEpoch() {
    waits.begin(1, new WaitGoal.Applied(List.of(new Position(WRITER, EPOCH, 5))), effects::add);
    store(WRITER, 5, RangeSet.EMPTY);
    assertThat(ended()).as("the versions may be those of another epoch").isEmpty();

    store(WRITER, 5, RangeSet.of(4, 4));
    learn(new Epoch(WRITER, EPOCH, 3, 5));
    assertThat(ended()).isEmpty();

    store(WRITER, 5, RangeSet.of(1, 2));
    assertThat(ended()).containsExactly(new Effect.WaitEnded(1, true, 0));
  }

  @Test
  void contestedPositionNeedsEverythingThatTheMembersHaveAfterTheirRecovery() {
    learn(new Epoch(WRITER, EPOCH, 1, 1));
    learn(new Epoch(WRITER, EPOCH + 1, 1, 1));
    storeAndReissue(1);
    waits.begin(1, new WaitGoal.Applied(List.of(new Position(WRITER, EPOCH + 1, 1))), effects::add);
    tick();
    assertThat(sent()).hasSize(2).allMatch(body -> body instanceof ProgressBody.RecoveryRequest);

    var reissuer = new ActorId(9, 9);
    receive(1, new ProgressBody.RecoveryReport(WRITER, 1, new TreeMap<>()));
    tick();
    receive(2, new ProgressBody.RecoveryReport(WRITER, 1, new TreeMap<>(Map.of(reissuer, 1L))));
    tick();
    assertThat(ended()).isEmpty();

    store(reissuer, 1, RangeSet.EMPTY);
    tick();
    assertThat(ended()).containsExactly(new Effect.WaitEnded(1, true, 0));
  }

  @Test
  void contestedPositionNeedsAMarkerOfItsVersionAndEverythingBeforeThatMarker() {
    learn(new Epoch(WRITER, EPOCH, 1, 2));
    learn(new Epoch(WRITER, EPOCH + 1, 1, 2));
    storeAndReissueWithoutMarkers(2);
    waits.begin(1, new WaitGoal.Applied(List.of(new Position(WRITER, EPOCH, 2))), effects::add);
    tick();
    receive(1, new ProgressBody.RecoveryReport(WRITER, 2, new TreeMap<>()));
    receive(2, new ProgressBody.RecoveryReport(WRITER, 2, new TreeMap<>()));
    tick();

    var other = new ActorId(8, 8);
    learn(new Epoch(other, markerId(EPOCH, 1), 1, 1));
    learn(new Epoch(other, markerId(EPOCH + 1, 2), 2, 2));
    store(other, 2, RangeSet.EMPTY);
    assertThat(ended()).as("those markers are of an earlier version and another epoch").isEmpty();

    var reissuer = new ActorId(9, 9);
    learn(new Epoch(reissuer, markerId(EPOCH, 2), 2, 2));
    store(reissuer, 2, RangeSet.of(1, 1));
    assertThat(ended()).as("the reissued version is missing").isEmpty();

    store(reissuer, 2, RangeSet.EMPTY);
    assertThat(ended()).containsExactly(new Effect.WaitEnded(1, true, 0));
  }

  @Test
  void markerDoesNotCoverAnEarlierVersionThatAnotherForkContests() {
    learn(new Epoch(WRITER, EPOCH, 1, 2));
    learn(new Epoch(WRITER, EPOCH + 1, 2, 2));
    storeAndReissue(2);
    learn(new Epoch(WRITER, EPOCH + 2, 1, 1));
    storeAndReissueWithoutMarkers(2);
    waits.begin(1, new WaitGoal.Applied(List.of(new Position(WRITER, EPOCH, 1))), effects::add);
    tick();
    receive(1, new ProgressBody.RecoveryReport(WRITER, 2, new TreeMap<>()));
    receive(2, new ProgressBody.RecoveryReport(WRITER, 2, new TreeMap<>()));
    tick();
    assertThat(ended()).isEmpty();

    var reissuer = new ActorId(9, 9);
    learn(new Epoch(reissuer, markerId(EPOCH, 2), 1, 1));
    store(reissuer, 1, RangeSet.EMPTY);
    assertThat(ended()).containsExactly(new Effect.WaitEnded(1, true, 0));
  }

  @Test
  void contestedPositionDoesNotWaitForTheVersionsOfAMemberThatIsLost() {
    storeRecoveredFork();
    waits.begin(1, new WaitGoal.Applied(List.of(new Position(WRITER, EPOCH, 1))), effects::add);
    tick();
    var onlyThere = new TreeMap<>(Map.of(identity(2).actor(), 1L));
    receive(1, new ProgressBody.RecoveryReport(WRITER, 1, new TreeMap<>()));
    receive(2, new ProgressBody.RecoveryReport(WRITER, 1, onlyThere));

    members.removeLast();
    tick();
    receive(1, new ProgressBody.RecoveryReport(WRITER, 1, new TreeMap<>()));
    tick();

    assertThat(ended()).containsExactly(new Effect.WaitEnded(1, true, 0));
  }

  @Test
  void whileAForkedWriterIsDownItsPositionIsAcknowledgedOnlyToLiveMembers() {
    storeRecoveredFork();
    absent.add(members.removeFirst());
    var position = new Position(WRITER, EPOCH, 1);
    waits.begin(1, new WaitGoal.Applied(List.of(position)), effects::add);
    receive(1, new ProgressBody.AckRequest(List.of(position)));
    receive(2, new ProgressBody.AckRequest(List.of(position)));
    tick();
    effects.clear();

    receive(2, new ProgressBody.RecoveryReport(WRITER, 1, new TreeMap<>()));
    tick();

    var ack = new Message.Progress(SELF, new ProgressBody.Ack(List.of(position)));
    assertThat(effects)
        .filteredOn(Effect.Send.class::isInstance)
        .containsExactly(new Effect.Send(identity(2).address(), ack));
    assertThat(ended()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1000, false", "10, true"})
  void contestedPositionWaitsForAnAbsentMemberOnlyIfThatMayBeACopyOfTheWriter(
      long startSeconds, boolean isServed) {
    long forkEpoch =
        Epoch.nextId(EPOCH, Timestamp.ofUnixNanos(Duration.ofSeconds(500).toNanos()), 1);
    learn(new Epoch(WRITER, EPOCH, 1, 1));
    learn(new Epoch(WRITER, forkEpoch, 1, 1));
    storeAndReissue(1);
    Identity other = identity(3);
    Timestamp start = Timestamp.ofUnixNanos(Duration.ofSeconds(startSeconds).toNanos());
    absent.add(new Identity(other.actor(), other.address(), start, other.cluster()));
    waits.begin(1, new WaitGoal.Applied(List.of(new Position(WRITER, forkEpoch, 1))), effects::add);
    tick();

    receive(1, new ProgressBody.RecoveryReport(WRITER, 1, new TreeMap<>()));
    receive(2, new ProgressBody.RecoveryReport(WRITER, 1, new TreeMap<>()));
    tick();

    assertThat(ended()).hasSize(isServed ? 1 : 0);
  }

  private void storeRecoveredFork() {
    learn(new Epoch(WRITER, EPOCH, 1, 1));
    learn(new Epoch(WRITER, EPOCH + 1, 1, 1));
    storeAndReissue(1);
  }

  @Test
  void recoveryDoesNotCoverAContestedVersionThatArrivesLater() {
    learn(new Epoch(WRITER, EPOCH, 1, 2));
    learn(new Epoch(WRITER, EPOCH + 1, 1, 2));
    storeAndReissue(1);
    for (int version = 1; version <= 2; version++) {
      waits.begin(
          version,
          new WaitGoal.Applied(List.of(new Position(WRITER, EPOCH, version))),
          effects::add);
    }
    tick();
    receive(1, new ProgressBody.RecoveryReport(WRITER, 2, new TreeMap<>()));
    receive(2, new ProgressBody.RecoveryReport(WRITER, 2, new TreeMap<>()));
    tick();

    store(WRITER, 2, RangeSet.EMPTY);

    assertThat(ended()).containsExactly(new Effect.WaitEnded(1, true, 0));
  }

  @Test
  void peerIsAcknowledgedOnlyAfterTheCommit() {
    var position = new Position(WRITER, EPOCH, 1);
    receive(1, new ProgressBody.AckRequest(List.of(position)));
    learn(new Epoch(WRITER, EPOCH, 1, 1));
    assertThat(sent()).isEmpty();

    store(WRITER, 1, RangeSet.EMPTY);
    assertThat(sent()).containsExactly(new ProgressBody.Ack(List.of(position)));
  }

  @Test
  void provisionalPositionIsNeitherAppliedNorAcknowledged() {
    var position = new Position(WRITER, EPOCH, 1);
    provisional.onDependencies(WRITER, Dependencies.of(Map.of(WRITER, RangeSet.of(1, 2))));
    waits.begin(1, new WaitGoal.Applied(List.of(position)), effects::add);
    receive(1, new ProgressBody.AckRequest(List.of(position)));
    learn(new Epoch(WRITER, EPOCH, 1, 2));
    store(WRITER, 1, RangeSet.EMPTY);
    assertThat(ended()).isEmpty();
    assertThat(sent()).isEmpty();

    store(WRITER, 2, RangeSet.EMPTY);
    assertThat(ended()).hasSize(1);
    assertThat(sent()).hasSize(1);
  }

  @Test
  void hostThatRestartsAsANewActorCountsAsOneReplica() {
    var position = new Position(SELF.actor(), EPOCH, 1);
    waits.begin(1, new WaitGoal.Replicated(position, 2), effects::add);
    var ack = new ProgressBody.Ack(List.of(position));
    receive(1, ack);
    waits.onMessage(newActorAt(identity(1)), ack, effects::add);
    assertThat(ended()).isEmpty();

    receive(2, ack);
    assertThat(ended()).containsExactly(new Effect.WaitEnded(1, true, 2));
  }

  @Test
  void previousActorAtTheOwnAddressIsNotAsked() {
    members.clear();
    members.add(newActorAt(SELF));
    waits.begin(1, new WaitGoal.Replicated(new Position(SELF.actor(), EPOCH, 1), 1), effects::add);
    tick();

    assertThat(sent()).isEmpty();
  }

  private static Identity newActorAt(Identity host) {
    return new Identity(new ActorId(7, 7), host.address(), new Timestamp(2), ClusterId.DEFAULT);
  }

  @Test
  void rangeAfterAGapIsAcknowledgedWithoutTheEarlierVersions() {
    Position range = new Position(WRITER, EPOCH, 5).from(4);
    receive(1, new ProgressBody.AckRequest(List.of(range)));
    learn(new Epoch(WRITER, EPOCH, 1, 5));
    store(WRITER, 5, RangeSet.of(3, 4));
    assertThat(sent()).isEmpty();

    store(WRITER, 5, RangeSet.of(3, 3));
    assertThat(sent()).containsExactly(new ProgressBody.Ack(List.of(range)));
  }

  @Test
  void rangeIsNotAcknowledgedWithTheVersionsOfAnotherEpoch() {
    learn(new Epoch(WRITER, EPOCH + 1, 1, 5));
    store(WRITER, 5, RangeSet.EMPTY);
    receive(1, new ProgressBody.AckRequest(List.of(new Position(WRITER, EPOCH, 5).from(4))));
    tick();
    assertThat(sent()).isEmpty();
  }

  @Test
  void repeatedAcknowledgmentCountsOnceAndLostRequestIsRepeated() {
    var position = new Position(SELF.actor(), EPOCH, 1);
    waits.begin(1, new WaitGoal.Replicated(position, 2), effects::add);
    receive(1, new ProgressBody.Ack(List.of(position)));
    receive(1, new ProgressBody.Ack(List.of(position)));
    for (int i = 0; i < ReplicaWait.REPEAT_TICKS; i++) {
      tick();
    }
    assertThat(sent()).hasSize(3);

    waits.cancel(1, effects::add);
    assertThat(ended()).containsExactly(new Effect.WaitEnded(1, false, 1));
  }

  @Test
  void waitForAllEndsWhenTheLastUnconfirmedMemberIsDown() {
    var position = new Position(SELF.actor(), EPOCH, 1);
    waits.begin(1, new WaitGoal.Replicated(position, WaitGoal.Replicated.ALL_LIVE), effects::add);
    receive(1, new ProgressBody.Ack(List.of(position)));
    tick();
    assertThat(ended()).isEmpty();

    members.removeLast();
    tick();
    assertThat(ended()).containsExactly(new Effect.WaitEnded(1, true, 1));
  }

  @Test
  void nodeWithoutWaitsHasNoEffects() {
    store(WRITER, 1, RangeSet.EMPTY);
    assertThat(effects).isEmpty();
  }

  @Test
  void contestedPositionAsksAThousandMembersAFewAtATime() {
    IntStream.rangeClosed(3, 1_000).forEach(i -> members.add(identity(i)));
    learn(new Epoch(WRITER, EPOCH, 1, 1));
    learn(new Epoch(WRITER, EPOCH + 1, 1, 1));
    storeAndReissue(1);
    waits.begin(1, new WaitGoal.Applied(List.of(new Position(WRITER, EPOCH + 1, 1))), effects::add);

    tick();
    assertThat(sent()).hasSize(16);

    IntStream.range(0, 1_000 / 16).forEach(_ -> tick());
    assertThat(effects)
        .filteredOn(Effect.Send.class::isInstance)
        .hasSize(1_000)
        .doesNotHaveDuplicates();
  }

  @Test
  void relayForwardsTheAcksThatArriveAndForgetsASilentMember() {
    members.add(identity(3));
    var position = new Position(WRITER, EPOCH, 1);
    ActorId prompt = identity(2).actor();
    receive(1, new ProgressBody.IndirectAckRequest(position, List.of(prompt, identity(3).actor())));
    effects.clear();

    receive(2, new ProgressBody.Ack(List.of(position)));
    IntStream.range(0, 20).forEach(_ -> tick());
    assertThat(sent()).containsExactly(new ProgressBody.ForwardedAcks(position, List.of(prompt)));

    effects.clear();
    tick();
    assertThat(effects).isEmpty();
  }

  private static Identity identity(int index) {
    return new Identity(
        new ActorId(1, index),
        NodeAddress.of(new byte[] {127, 0, 0, 1}, 1000 + index),
        new Timestamp(1),
        ClusterId.DEFAULT);
  }

  private void store(ActorId actor, long head, RangeSet gaps) {
    versions.update(actor, new ActorVersions(new DbVersion(head), gaps, new TreeMap<>()));
    provisional.onVersionsChanged();
    waits.flush(effects::add);
  }

  /// Reissues the writer's versions, and receives the markers of all its epochs.
  private void storeAndReissue(long head) {
    storeAndReissueWithoutMarkers(head);
    int reissuer = 0;
    for (Epoch epoch : List.copyOf(forks.epochs(WRITER))) {
      var actor = new ActorId(8, reissuer++);
      learn(new Epoch(actor, markerId(epoch.id(), epoch.last()), 1, 1));
      store(actor, 1, RangeSet.EMPTY);
    }
  }

  private long markerId(long epochId, long last) {
    Epoch epoch =
        forks.epochs(WRITER).stream().filter(each -> each.id() == epochId).findAny().orElseThrow();
    return new Branch(epoch, forks.contested(WRITER)).markerId(last);
  }

  private void storeAndReissueWithoutMarkers(long head) {
    store(WRITER, head, RangeSet.EMPTY);
    forks.onVersionsChanged(WRITER, Moment.START);
    Moment due = Moment.START.plus(Duration.ofHours(1));
    forks.flush(due, _ -> {});
    forks.onReissued(true, due);
  }

  private void learn(Epoch epoch) {
    forks.onEpochs(List.of(epoch), Moment.START, _ -> {});
    waits.flush(effects::add);
  }

  private void tick() {
    waits.tick(effects::add);
    waits.flush(effects::add);
  }

  private void receive(int from, ProgressBody body) {
    waits.onMessage(
        identity(from), roundTrip(new Message.Progress(identity(from), body)), effects::add);
    waits.flush(effects::add);
  }

  private List<Effect> ended() {
    return effects.stream().filter(effect -> effect instanceof Effect.WaitEnded).toList();
  }

  private List<ProgressBody> sent() {
    var bodies = new ArrayList<ProgressBody>();
    for (Effect effect : effects) {
      if (effect instanceof Effect.Send(_, Message.Progress message, _)) {
        bodies.add(roundTrip(message));
      }
    }
    return bodies;
  }

  private static ProgressBody roundTrip(Message.Progress message) {
    byte[] frame = MessageCodec.encode(message);
    assertThatThrownBy(() -> MessageCodec.decode(Arrays.copyOf(frame, frame.length - 1)))
        .isInstanceOf(MalformedMessageException.class);
    try {
      assertThat(MessageCodec.decode(frame)).isEqualTo(new Decoded.Known<>(message, 0));
    } catch (MalformedMessageException malformed) {
      throw new AssertionError(malformed);
    }
    return message.body();
  }

  private final class Cluster implements ClusterView {
    @Override
    public Identity self() {
      return SELF;
    }

    @Override
    public List<Peer> peers() {
      return members.stream()
          .map(member -> new Peer(member.actor(), member.address(), null))
          .toList();
    }

    @Override
    public List<Peer> ackRelays() {
      return peers().subList(0, 24);
    }

    @Override
    public List<Identity> liveIdentities() {
      return members;
    }

    @Override
    public List<Identity> absentMembers() {
      return absent;
    }

    @Override
    public boolean isJoining() {
      return false;
    }

    @Override
    public boolean isIsolated() {
      return false;
    }
  }
}
