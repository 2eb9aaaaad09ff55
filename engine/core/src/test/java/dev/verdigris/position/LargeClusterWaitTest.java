package dev.verdigris.position;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.fork.ForkDetector;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Position;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.WaitGoal;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.ProvisionalVersions;
import dev.verdigris.versionvector.VersionVectorView;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Runs the waits of 1,000 nodes, of which the first is the writer. Messages take no time.
class LargeClusterWaitTest {
  private static final int SIZE = 1_000;
  private static final int NEIGHBORS = 24;

  /// The dials that the transport starts without a delay.
  private static final int DIAL_BURST = 64;

  private static final List<Identity> MEMBERS =
      IntStream.range(0, SIZE)
          .mapToObj(i ->
              new Identity(
                  new ActorId(1, i),
                  NodeAddress.of(new byte[] {127, 0, 0, 1}, i + 1),
                  new Timestamp(1),
                  ClusterId.DEFAULT))
          .toList();
  private static final Position WRITE = new Position(MEMBERS.getFirst().actor(), 100, 1);

  private final List<Node> nodes = IntStream.range(0, SIZE).mapToObj(Node::new).toList();
  private final ArrayDeque<Runnable> inFlight = new ArrayDeque<>();
  private final List<Effect.WaitEnded> results = new ArrayList<>();
  private BiPredicate<Integer, Integer> isCut = (_, _) -> false;
  private int relays = NEIGHBORS;

  @Test
  void waitForAllEndsAtOnceAndNoNodeExceedsItsBurstOfDials() {
    nodes.forEach(Node::store);

    begin(WaitGoal.Replicated.ALL_LIVE);

    assertThat(results).containsExactly(new Effect.WaitEnded(1, true, SIZE - 1));
    assertThat(nodes.getFirst().dialed).hasSize(NEIGHBORS);
    assertThat(nodes).allMatch(node -> node.dialed.size() <= DIAL_BURST);
  }

  @Test
  void waitForAllLastsUntilTheLastMemberHasTheWrite() {
    nodes.subList(0, SIZE - 1).forEach(Node::store);
    begin(WaitGoal.Replicated.ALL_LIVE);
    runSeconds(5);
    assertThat(results).isEmpty();

    nodes.getLast().store();

    assertThat(results).containsExactly(new Effect.WaitEnded(1, true, SIZE - 1));
  }

  @Test
  void waitForAllEndsAlthoughAThirdOfTheRelaysReachOnlyTheWriter() {
    nodes.forEach(Node::store);
    isCut = (from, to) -> from > 0 && to > 0 && Math.min(from, to) <= NEIGHBORS / 3;

    begin(WaitGoal.Replicated.ALL_LIVE);
    runSeconds(5);

    assertThat(results).containsExactly(new Effect.WaitEnded(1, true, SIZE - 1));
  }

  @Test
  void writerWithoutRelaysAsksEveryMemberItself() {
    nodes.forEach(Node::store);
    relays = 0;

    begin(WaitGoal.Replicated.ALL_LIVE);

    assertThat(results).containsExactly(new Effect.WaitEnded(1, true, SIZE - 1));
  }

  @Test
  void slowWaitForOneReplicaStaysBelowTheDialRate() {
    begin(1);
    runSeconds(2);

    assertThat(nodes.stream().mapToInt(node -> node.dialed.size()).sum()).isBetween(100, 400);
    assertThat(nodes.getFirst().dialed).hasSizeLessThan(2 * 100);
  }

  private void begin(int replicas) {
    Node writer = nodes.getFirst();
    writer.waits.begin(1, new WaitGoal.Replicated(WRITE, replicas), writer::perform);
    writer.flushAndDeliver();
  }

  private void runSeconds(int seconds) {
    for (int i = 0; i < seconds * ReplicaWait.REPEAT_TICKS; i++) {
      for (Node node : nodes) {
        node.waits.tick(node::perform);
        node.flushAndDeliver();
      }
    }
  }

  private final class Node implements ClusterView {
    final int index;
    final VersionVectorView versions = new VersionVectorView(new TreeMap<>());
    final PositionWaits waits;
    final Set<Integer> dialed = new HashSet<>();

    Node(int index) {
      this.index = index;
      var forks =
          new ForkDetector(
              MEMBERS.get(index).actor(),
              EpochState.NONE,
              versions,
              () -> SIZE - 1,
              new HybridClock(() -> 1),
              new SplittableRandom(1));
      forks.onEpochs(List.of(new Epoch(WRITE.actor(), WRITE.epoch(), 1, 1)), Moment.START, _ -> {});
      waits =
          new PositionWaits(
              this,
              versions,
              new ProvisionalVersions(self().actor(), versions, Duration.ofMinutes(1)),
              forks);
    }

    void store() {
      versions.update(
          WRITE.actor(), new ActorVersions(new DbVersion(1), RangeSet.EMPTY, new TreeMap<>()));
      flushAndDeliver();
    }

    void flushAndDeliver() {
      waits.flush(this::perform);
      while (!inFlight.isEmpty()) {
        inFlight.remove().run();
      }
    }

    void perform(Effect effect) {
      if (effect instanceof Effect.WaitEnded ended) {
        results.add(ended);
      } else if (effect instanceof Effect.Send(var address, Message.Progress message, _)) {
        Node to = nodes.get(address.port() - 1);
        dialed.add(to.index);
        if (!isCut.test(index, to.index)) {
          inFlight.add(() -> {
            to.waits.onMessage(message.sender(), message.body(), to::perform);
            to.waits.flush(to::perform);
          });
        }
      }
    }

    @Override
    public Identity self() {
      return MEMBERS.get(index);
    }

    @Override
    public List<Peer> peers() {
      return liveIdentities().stream()
          .map(each -> new Peer(each.actor(), each.address(), null))
          .toList();
    }

    @Override
    public List<Peer> ackRelays() {
      return peers().subList(0, relays);
    }

    @Override
    public List<Identity> liveIdentities() {
      return MEMBERS.stream().filter(each -> !each.equals(self())).toList();
    }

    @Override
    public List<Identity> absentMembers() {
      return List.of();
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
