package dev.verdigris.node.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.statemachine.ProtocolConfig;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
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

  private static NodeStateMachine node() {
    var clock = new HybridClock(() -> 1);
    var self =
        new Identity(new ActorId(0, 1), new NodeAddress(0, 1, 1), clock.now(), ClusterId.DEFAULT);
    return new NodeStateMachine(
        ProtocolConfig.DEFAULT, self, new TreeMap<>(), List.of(), clock, new SplittableRandom(1));
  }

  @Test
  void whoWaitsForALoopThatFailsGoesOn() throws Exception {
    var reached = new CountDownLatch(1);
    var goOn = new CountDownLatch(1);
    var loop =
        new Loop(
            node(),
            inbox,
            () -> new Moment(System.nanoTime()),
            thread,
            effect -> {
              if (effect instanceof Effect.ResolveBootstrap) {
                reached.countDown();
                await(goOn);
                throw new IllegalStateException("a bug");
              }
            },
            failure::complete);
    loop.start();
    reached.await();
    for (int i = 1; i < Inbox.INPUTS_MAX; i++) {
      inbox.put(new Inbox.Item.ForNode(new Input.Rejoin()));
    }
    CompletableFuture<Object> asked = CompletableFuture.supplyAsync(() -> ask(loop));
    goOn.countDown();
    assertThat(failure.get()).hasMessage("a bug");
    assertThat(asked.get()).isEqualTo("nothing");
    for (int i = 0; i < 2; i++) {
      assertThat(inbox.put(new Inbox.Item.ForNode(new Input.Leave()))).isFalse();
    }
    loop.close();
  }

  @Test
  void commitsThatComeFastGatherWhileTheThreadComesLate() throws Exception {
    assertThat(alarmsAfterCommits(CommitBatchPolicy.LATE)).contains(CommitBatchPolicy.SHORT);
  }

  @Test
  void commitsThatComeFastGoAtOnceWhileTheThreadComesInTime() throws Exception {
    assertThat(alarmsAfterCommits(CommitBatchPolicy.LATE.minusNanos(1)))
        .doesNotContain(CommitBatchPolicy.SHORT);
  }

  /// @param lateness the latency of each wake-up
  private List<Duration> alarmsAfterCommits(Duration lateness) throws Exception {
    var nanos = new AtomicLong();
    try (var byHand = new ByHand()) {
      new Loop(node(), inbox, () -> new Moment(nanos.get()), byHand, _ -> {}, failure::complete)
          .start();
      for (int commits = 0; commits <= 20; commits++) {
        byHand.run(() -> nanos.addAndGet(lateness.toNanos()));
        inbox.committed(ActorVersions.EMPTY, null);
      }
      return byHand.alarms;
    }
  }

  @Test
  void afterAPauseWhatHasComeGoesBeforeTimersThatAreDueButNotForEver() throws Exception {
    var nanos = new AtomicLong();
    var done = new ArrayList<String>();
    try (var byHand = new ByHand()) {
      new Loop(
              node(),
              inbox,
              () -> new Moment(nanos.get()),
              byHand,
              effect -> {
                if (effect instanceof Effect.ResolveBootstrap) {
                  done.add("timer");
                }
              },
              failure::complete)
          .start();
      byHand.run(() -> {});
      done.clear();
      nanos.addAndGet(Duration.ofMinutes(1).toNanos());
      for (int i = 0; i < Loop.BEFORE_TIMER_MAX + 1; i++) {
        inbox.put(new Inbox.Item.Ask(() -> done.add("message")));
      }
      byHand.run(() -> {});
    }
    assertThat(done.indexOf("timer")).isEqualTo(Loop.BEFORE_TIMER_MAX);
  }

  @Test
  void whatCameDuringABatchIsAppliedAsSoonAsThatIs() throws Exception {
    var done = new ArrayList<Effect>();
    var writer = new ActorId(0, 2);
    try (var byHand = new ByHand()) {
      new Loop(node(), inbox, () -> Moment.START, byHand, done::add, failure::complete).start();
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
      byHand.run(() -> {});
      assertThat(done).filteredOn(Effect.Apply.class::isInstance).hasSize(1);

      inbox.applied(new Input.Applied(new TreeMap<>()));
      byHand.run(() -> {});
    }
    assertThat(done).filteredOn(Effect.Apply.class::isInstance).hasSize(2);
  }

  /// Runs submitted tasks only on request, and records the delays of scheduled ones.
  private static final class ByHand extends ScheduledThreadPoolExecutor {
    final List<Duration> alarms = new ArrayList<>();
    private final ArrayDeque<Runnable> calls = new ArrayDeque<>();

    ByHand() {
      super(1);
    }

    @Override
    public void execute(Runnable command) {
      calls.add(command);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable command, long delay, TimeUnit unit) {
      alarms.add(Duration.of(delay, unit.toChronoUnit()));
      return super.schedule(() -> {}, 0, TimeUnit.SECONDS);
    }

    void run(Runnable before) {
      while (!calls.isEmpty()) {
        before.run();
        calls.remove().run();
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

  private static Object ask(Loop loop) {
    try {
      Object answer = loop.ask(NodeStateMachine::self);
      return answer == null ? "nothing" : answer;
    } catch (InterruptedException interrupted) {
      throw new AssertionError(interrupted);
    }
  }
}
