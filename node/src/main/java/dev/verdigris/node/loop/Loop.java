package dev.verdigris.node.loop;

import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.time.Moment;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The production driver of a [NodeStateMachine]: feeds it what comes in and the timers that are due, and hands
/// its effects on. The simulator is its twin.
///
/// It has no thread of its own. It is a guest on an event loop of the transport, so that most of
/// what peers send, and what is sent to them, is not handed from thread to thread.
public final class Loop {
  /// Steps in a row before others on the thread have their turn.
  static final int STEPS_MAX = 64;

  /// What is taken from the inbox before timers that are due have their turn.
  static final int BEFORE_TIMER_MAX = 64;

  private final NodeStateMachine node;
  private final Inbox inbox;
  private final Supplier<Moment> clock;
  private final Consumer<? super Effect> driver;
  private final Consumer<Throwable> failed;
  private final ScheduledExecutorService thread;
  private final CommitBatchPolicy gathering;

  /// These two are made once, not for each step.
  private final Runnable waking = this::wake;

  private final Consumer<Effect> performing = this::perform;
  private final Timers timers = new Timers();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private @Nullable Alarm alarm;

  /// What was taken from the inbox since a timer is due.
  private int beforeTimer;

  private record Alarm(Moment due, Future<?> ringing) {}

  /// @param thread the only one that touches the node; it outlives the loop
  /// @param driver carries out everything but timers; must not block
  /// @param failed told once, on the loop's thread, if it ends by anything but [#close]
  public Loop(
      NodeStateMachine node,
      Inbox inbox,
      Supplier<Moment> clock,
      ScheduledExecutorService thread,
      Consumer<? super Effect> driver,
      Consumer<Throwable> failed) {
    this.node = node;
    this.inbox = inbox;
    this.clock = clock;
    this.thread = thread;
    this.driver = driver;
    this.failed = failed;
    this.gathering = new CommitBatchPolicy(clock.get());
  }

  public void start() {
    thread.execute(
        () -> {
          run(
              () -> {
                node.start(clock.get(), performing);
                return false;
              });
          wake();
        });
  }

  private void wake() {
    Moment called = clock.get();
    try {
      thread.execute(
          () -> {
            gathering.woken(called, clock.get());
            run(this::step);
          });
    } catch (RejectedExecutionException _) {
      end(); // the thread is gone, and we with it
    }
  }

  /// @param step returns whether there may be more to do
  private void run(BooleanSupplier step) {
    try {
      for (int i = 0; i < STEPS_MAX; i++) {
        if (ended.isDone() || !step.getAsBoolean()) {
          return;
        }
      }
      wake();
    } catch (Throwable bug) { // the root of the loop
      end();
      failed.accept(bug);
    }
  }

  private boolean step() {
    Moment now = clock.get();
    TimerKey due = isTurnOfTimers(now) ? timers.takeDue(now) : null;
    if (due != null) {
      node.handle(new Input.TimerFired(due), now, performing);
      return true;
    }
    Moment look = gathering.nextLook(now);
    switch (inbox.take(waking, look != null, node.awaitsApplied())) {
      case Inbox.Item.ForNode(var input) -> {
        if (input instanceof Input.Committed committed) {
          gathering.taken(committed.changes().size(), now);
        }
        node.handle(input, now, performing);
      }
      case Inbox.Item.Ask(var question) -> question.run();
      case null -> {
        if (inbox.isOver()) {
          end();
        } else {
          setAlarm(now, look);
        }
        return false;
      }
    }
    return true;
  }

  /// What has come goes first: if we were kept from running, it may be what a timer is there to
  /// wait for.
  private boolean isTurnOfTimers(Moment now) {
    Moment next = timers.next();
    if (next == null || next.isAfter(now)) {
      beforeTimer = 0;
      return false;
    }
    if (beforeTimer == BEFORE_TIMER_MAX || inbox.isEmpty()) {
      return true;
    }
    beforeTimer++;
    return false;
  }

  /// Wakes us for the next timer, or for a look at the inbox. An alarm that is set too early is
  /// left to ring in vain: timers are put off more often than they fire.
  ///
  /// @param look null if the inbox wakes us
  private void setAlarm(Moment now, @Nullable Moment look) {
    Moment next = timers.next();
    if (next == null || look != null && next.isAfter(look)) {
      next = look;
    }
    if (next == null || alarm != null && !alarm.due().isAfter(next)) {
      return;
    }
    if (alarm != null) {
      alarm.ringing().cancel(false);
    }
    alarm =
        new Alarm(
            next,
            thread.schedule(
                () -> {
                  alarm = null;
                  run(this::step);
                },
                next.since(now).toNanos(),
                TimeUnit.NANOSECONDS));
  }

  /// Nobody takes from the inbox any more: who waits for room or for an answer goes on.
  private void end() {
    ended.complete(null);
    inbox.close();
  }

  private void perform(Effect effect) {
    switch (effect) {
      case Effect.StartTimer(var key, var after) -> timers.start(key, after, clock.get());
      case Effect.StopTimer(var key) -> timers.stop(key);
      default -> driver.accept(effect);
    }
  }

  /// Asks the node something on its own thread and waits for the answer.
  ///
  /// @return null if the loop has ended, or ends before it comes to the question
  public <T> @Nullable T ask(Function<NodeStateMachine, T> question) throws InterruptedException {
    return askNow((asked, _) -> question.apply(asked));
  }

  /// [#ask] for what depends on the time at which it is answered.
  public <T> @Nullable T askNow(BiFunction<NodeStateMachine, Moment, T> question)
      throws InterruptedException {
    var answer = new CompletableFuture<T>();
    boolean asked =
        inbox.put(
            new Inbox.Item.Ask(
                () -> {
                  try {
                    answer.complete(question.apply(node, clock.get()));
                  } catch (RuntimeException failure) {
                    answer.completeExceptionally(failure);
                  }
                }));
    if (!asked) {
      return null;
    }
    try {
      CompletableFuture.anyOf(answer, ended).get();
      return answer.isDone() ? answer.get() : null;
    } catch (ExecutionException failure) {
      throw new IllegalStateException(failure.getCause());
    }
  }

  /// Lets the loop finish what is in its inbox, and ends it.
  public void close() throws InterruptedException {
    inbox.close();
    try {
      ended.get();
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
