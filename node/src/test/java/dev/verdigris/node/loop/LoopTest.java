package dev.verdigris.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.node.peers.PeerLink;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.statemachine.ProtocolConfig;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import dev.verdigris.wire.MessageCodec;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class LoopTest {
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final Inbox inbox = new Inbox();
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();

  @AfterEach
  void stop() {
    thread.shutdownNow();
  }

  private static NodeStateMachine node(PersistedMember... members) {
    var clock = new HybridClock(() -> 1);
    var self =
        new Identity(new ActorId(0, 1), new NodeAddress(0, 1, 1), clock.now(), ClusterId.DEFAULT);
    return new NodeStateMachine(
        ProtocolConfig.DEFAULT,
        self,
        new TreeMap<>(),
        List.of(members),
        TombstoneGcState.NEW,
        EpochState.NONE,
        clock,
        new SplittableRandom(1));
  }

  @Test
  void loopFailureReleasesWaitingCallers() throws Exception {
    var reached = new CountDownLatch(1);
    var proceed = new CountDownLatch(1);
    var loop =
        new Loop(
            node(),
            inbox,
            () -> new Moment(System.nanoTime()),
            thread,
            effect -> {
              if (effect instanceof Effect.ResolveBootstrap) {
                reached.countDown();
                await(proceed);
                throw new IllegalStateException("a bug");
              }
            },
            failure::complete);
    loop.start();
    reached.await();
    for (int i = 1; i < Inbox.INPUTS_MAX; i++) {
      inbox.put(new Inbox.Item.ForNode(new Input.Rejoin()));
    }
    CompletableFuture<Object> result = CompletableFuture.supplyAsync(() -> inspectSelf(loop));
    proceed.countDown();
    assertThat(failure.get()).hasMessage("a bug");
    assertThat(result.get()).isEqualTo("nothing");
    for (int i = 0; i < 2; i++) {
      assertThat(inbox.put(new Inbox.Item.ForNode(new Input.Leave()))).isFalse();
    }
    loop.close();
  }

  @Test
  void commitsJoinAnOpenBatchWithoutWakingTheLoopUntilOneIsUrgent() throws Exception {
    var nanos = new AtomicLong();
    var sent = new ArrayList<Message.Rumor>();
    Consumer<Effect> driver =
        effect -> {
          if (effect instanceof Effect.Send(_, Message.Push push, _)) {
            sent.addAll(push.rumors());
          }
        };
    try (var executor = new ManualExecutor()) {
      new Loop(
              node(peer()),
              inbox,
              () -> new Moment(nanos.get()),
              executor,
              driver,
              failure::complete)
          .start();
      int version = 0;
      do {
        executor.run();
        nanos.addAndGet(Duration.ofMillis(8).toNanos());
        commit(++version, "items");
        assertThat(version).isLessThan(100);
      } while (!executor.tasks.isEmpty());
      assertThat(sent).hasSize(version - 2);

      commit(++version, Changeset.PROTECTED_TABLE);
      executor.run();

      assertThat(sent).hasSize(version);
    }
  }

  @Test
  void commitWithoutPeersDoesNotWakeTheLoop() throws Exception {
    try (var executor = new ManualExecutor()) {
      new Loop(node(), inbox, () -> Moment.START, executor, _ -> {}, failure::complete).start();
      executor.run();

      commit(1, "items");

      assertThat(executor.tasks).isEmpty();
    }
  }

  private void commit(int version, String table) throws InterruptedException {
    var change =
        new Change(
            table,
            PackedKey.pack(List.of(SqlValue.of(1))),
            "value",
            SqlValue.of(version),
            1,
            1,
            Seq.ZERO);
    inbox.putCommit(
        ActorVersions.EMPTY,
        new Changeset.Full(
            new ActorId(0, 1),
            new DbVersion(version),
            List.of(change),
            SeqRange.upTo(Seq.ZERO),
            Seq.ZERO,
            new Timestamp(version)));
  }

  private static PersistedMember peer() {
    var identity =
        new Identity(
            new ActorId(0, 3), new NodeAddress(0, 1, 3), new Timestamp(1), ClusterId.DEFAULT);
    return new PersistedMember(new MemberUpdate(identity, 0, Liveness.ALIVE), null);
  }

  @Test
  void processesBoundedNumberOfItemsBeforeExpiredTimer() throws Exception {
    var nanos = new AtomicLong();
    var done = new ArrayList<String>();
    try (var executor = new ManualExecutor()) {
      new Loop(
              node(),
              inbox,
              () -> new Moment(nanos.get()),
              executor,
              effect -> {
                if (effect instanceof Effect.ResolveBootstrap) {
                  done.add("timer");
                }
              },
              failure::complete)
          .start();
      executor.run();
      done.clear();
      nanos.addAndGet(Duration.ofMinutes(1).toNanos());
      for (int i = 0; i < Loop.ITEMS_BEFORE_TIMER_MAX + 1; i++) {
        inbox.put(new Inbox.Item.Query(() -> done.add("message")));
      }
      executor.run();
    }
    assertThat(done.indexOf("timer")).isEqualTo(Loop.ITEMS_BEFORE_TIMER_MAX);
  }

  @Test
  void respondsToPingBeforeTheBacklog() throws Exception {
    NodeStateMachine node = node(peer());
    Identity sender = peer().update().member();
    var from = new InetSocketAddress(InetAddress.getLoopbackAddress(), sender.address().port());
    var ping =
        new Message.SwimPacket(
            sender,
            0,
            node.self().actor(),
            node.self().address(),
            new SwimBody.Ping(1),
            List.of(),
            List.of());
    var done = new ArrayList<String>();
    Consumer<Effect> driver =
        effect -> {
          if (effect instanceof Effect.Send(_, Message.SwimPacket packet, _)
              && packet.body() instanceof SwimBody.Ack) {
            done.add("ack");
          }
        };
    try (var executor = new ManualExecutor()) {
      new Loop(node, inbox, () -> Moment.START, executor, driver, failure::complete).start();
      executor.run();
      inbox.put(new Inbox.Item.Query(() -> done.add("backlog")));
      new PeerLink(inbox).datagram(from, 1, MessageCodec.encode(ping));
      executor.run();
    }
    assertThat(done).containsExactly("ack", "backlog");
  }

  @Test
  void slowTurnTakesBacklogForLimitedTimeBeforeTheSocketsAreRead() throws Exception {
    var nanos = new AtomicLong();
    try (var executor = new ManualExecutor()) {
      new Loop(node(), inbox, () -> new Moment(nanos.get()), executor, _ -> {}, failure::complete)
          .start();
      executor.run();
      for (int i = 0; i < 10; i++) {
        inbox.put(new Inbox.Item.Query(() -> nanos.addAndGet(Loop.BACKLOG_TURN_NANOS / 4)));
      }
      executor.run();
    }
    assertThat(inbox.backlog()).isEqualTo(6);
  }

  @Test
  void steadyWakeUpsDoNotKeepTheSocketsFromBeingRead() throws Exception {
    var nanos = new AtomicLong();
    try (var executor = new ManualExecutor()) {
      new Loop(node(), inbox, () -> new Moment(nanos.get()), executor, _ -> {}, failure::complete)
          .start();
      executor.run();
      for (int i = 0; i < 10; i++) {
        inbox.put(new Inbox.Item.Query(() -> nanos.addAndGet(Loop.TURN_NANOS / 4)));
        executor.run();
      }
    }
    assertThat(inbox.backlog()).isEqualTo(6);
  }

  @Test
  void appliesQueuedChangesAsSoonAsPreviousBatchCompletes() throws Exception {
    var done = new ArrayList<Effect>();
    var writer = new ActorId(0, 2);
    try (var executor = new ManualExecutor()) {
      new Loop(node(), inbox, () -> Moment.START, executor, done::add, failure::complete).start();
      for (int version = 1; version <= 2; version++) {
        var changes =
            new Changeset.Full(
                writer,
                new DbVersion(version),
                List.of(),
                SeqRange.upTo(Seq.ZERO),
                Seq.ZERO,
                new Timestamp(version));
        inbox.offer(
            new Input.Received(
                new Message.Push(
                    writer,
                    ClusterId.DEFAULT,
                    List.of(new Message.Rumor(changes, RelayInstruction.NONE)))));
      }
      executor.run();
      assertThat(done).filteredOn(Effect.Apply.class::isInstance).hasSize(1);

      inbox.putApplied(new Input.Applied(new TreeMap<>()));
      executor.run();
    }
    assertThat(done).filteredOn(Effect.Apply.class::isInstance).hasSize(2);
  }

  /// Runs submitted tasks only on request, and never runs scheduled ones.
  private static final class ManualExecutor extends ScheduledThreadPoolExecutor {

    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

    ManualExecutor() {
      super(1);
    }

    @Override
    public void execute(Runnable command) {
      tasks.add(command);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {

      return super.schedule(() -> {}, 0, TimeUnit.SECONDS);
    }

    void run() {
      while (!tasks.isEmpty()) {

        tasks.remove().run();
      }
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException interrupted) {
      throw new AssertionError(interrupted);
    }
  }

  private static Object inspectSelf(Loop loop) {
    try {
      Object self = loop.inspect(NodeStateMachine::self);
      return self == null ? "nothing" : self;
    } catch (InterruptedException interrupted) {
      throw new AssertionError(interrupted);
    }
  }
}
