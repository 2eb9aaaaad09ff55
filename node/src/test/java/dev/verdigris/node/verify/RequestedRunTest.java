package dev.verdigris.node.verify;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.model.VersionRange;
import dev.verdigris.node.status.ProblemRegistry;
import dev.verdigris.node.transport.LargeRowLimits;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.database.Store;
import dev.verdigris.swim.MemberView;
import dev.verdigris.time.HybridClock;
import dev.verdigris.verify.PeerStatus;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `cluster verify` with thousands of members. They share two databases, one of which lacks a row.
@Tag("long")
class RequestedRunTest {
  private static final int DOWN = 9_000;

  private final Set<Identity> open = ConcurrentHashMap.newKeySet();
  private final AtomicInteger openMax = new AtomicInteger();
  private final AtomicInteger opened = new AtomicInteger();
  private final AtomicInteger judged = new AtomicInteger();
  @TempDir private Path directory;
  private Store intact;
  private Store damaged;

  @BeforeEach
  void openStores() throws InterruptedException {
    intact = openStore(1);
    damaged = openStore(2);
    intact.transact(Deadline.NONE, session -> session.execute("INSERT INTO t VALUES (1, 'x')"));
    var merged = new CountDownLatch(1);
    damaged.apply(
        List.of(new Changeset.Cleared(intact.actor(), VersionRange.of(1, 1))),
        _ -> merged.countDown());
    merged.await();
  }

  @AfterEach
  void closeStores() {
    intact.close();
    damaged.close();
  }

  @Test
  void oneWrongMemberAmongAThousandIsRepairedWithFewConnections() throws Exception {
    VerifyReport report = run(1_000, index -> index == 777 ? damaged : intact, true);

    assertThat(report.isComplete()).isTrue();
    assertThat(
            report.peers().stream()
                .collect(
                    Collectors.groupingBy(peer -> peer.status().state(), Collectors.counting())))
        .isEqualTo(Map.of(PeerStatus.State.COMPARED, 1_000L, PeerStatus.State.DOWN, (long) DOWN));
    assertThat(report.differences())
        .extracting(row -> row.difference().node())
        .containsExactly(identity(777).actor());
    assertThat(report.repaired()).isOne();
    assertThat(report.rows()).isOne();
    assertThat(openMax).hasValueLessThanOrEqualTo(64);
    assertThat(opened).as("twice for the barrier, and once for all tables").hasValueLessThan(3_100);
    assertThat(open).isEmpty();
  }

  @Test
  void wrongLocalRowIsJudgedOncePerGroupOfPeers() throws Exception {
    VerifyReport report = run(60, index -> index == 0 ? damaged : intact, false);

    assertThat(report.unrepaired()).isOne();
    assertThat(judged).as("a peer and 15 witnesses for each of two groups").hasValue(32);
  }

  @Test
  void runWithoutALiveMemberIsIncomplete() throws Exception {
    assertThat(run(0, _ -> intact, false).isComplete()).isFalse();
  }

  /// @param stores the database of each node, of which 0 is the local one
  private VerifyReport run(int live, IntFunction<Store> stores, boolean repair)
      throws InterruptedException {
    List<MemberView> members =
        IntStream.rangeClosed(1, live + DOWN)
            .mapToObj(i ->
                new MemberView(
                    identity(i), 0, i <= live ? Liveness.ALIVE : Liveness.DOWN, List.of(), null))
            .toList();
    var cluster =
        new ClusterView(
            identity(0),
            members,
            peer -> new Session(peer, stores.apply((int) peer.actor().low())));
    return new RequestedRun(cluster, replica(identity(0), stores.apply(0)), _ -> {})
        .run(null, repair, true);
  }

  private static LocalReplica replica(Identity node, Store store) {
    return new LocalReplica(
        node.actor(), store, new ProblemRegistry(), new LargeRowLimits(1L << 30));
  }

  private static Identity identity(int index) {
    return new Identity(
        new ActorId(1, index),
        NodeAddress.of(new byte[] {127, 0, 0, 1}, 1 + index),
        new Timestamp(1),
        ClusterId.DEFAULT);
  }

  private Store openStore(int number) {
    var config = ReplicaConfig.file(directory.resolve(number + ".db"), new ActorId(2, number));
    Store store = Store.open(StoreConfig.of(config), new HybridClock(() -> 1), _ -> {});
    store.applySchema(
        Deadline.NONE, List.of("CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, a TEXT)"));
    return store;
  }

  private final class Session implements ReplicaSession {
    private final Identity peer;
    private final LocalReplica replica;

    Session(Identity peer, Store store) {
      this.peer = peer;
      replica = replica(peer, store);
    }

    @Override
    public VerifyResponse ask(VerifyRequest request) {
      if (open.add(peer)) {
        opened.incrementAndGet();
        openMax.accumulateAndGet(open.size(), Math::max);
      }
      if (request instanceof VerifyRequest.Fetch(_, _, var withPositions) && withPositions) {
        judged.incrementAndGet();
      }
      return replica.perform(request);
    }

    @Override
    public long bytes() {
      return 0;
    }

    @Override
    public void close() {
      open.remove(peer);
    }
  }
}
