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

/// Drives a [NodeStateMachine] in production: passes it queued inputs and expired timers, and
/// dispatches its effects. The simulator does the same in tests.
///
/// The loop has no thread of its own. It runs on an event loop thread of the transport, so that
/// most messages to and from peers need no handoff between threads.
public final class Loop {
  /// After running for this long, the loop lets the transport read its sockets.
  static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

  /// A turn takes up to this long for the items that were waiting at its start. Otherwise a busy host
  /// would read messages faster than it handles them. Their senders would not slow down, because only
  /// a delay before the read is part of the round-trip time. A probe waits for several turns.
  static final long BACKLOG_TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /// The maximum number of inbox items processed before an expired timer fires.
  static final int ITEMS_BEFORE_TIMER_MAX = 64;

  private final NodeStateMachine node;
  private final Inbox inbox;
  private final Supplier<Moment> clock;
  private final Consumer<? super Effect> driver;
  private final Consumer<Throwable> onFailure;
  private final ScheduledExecutorService thread;

  /// This callback and the next are allocated once instead of on every step.
  private final Runnable wakeCallback = this::wake;

  private final Consumer<Effect> effectSink = this::perform;
  private final Timers timers = new Timers();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private @Nullable Alarm alarm;

  /// The number of inbox items processed since a timer expired.
  private int itemsBeforeTimer;

  /// How long the current turn has run. It continues after a wake-up, because the transport may not
  /// have read its sockets in between.
  private long turnNanos;

  private record Alarm(Moment due, Future<?> task) {}

  /// @param thread the only thread that accesses the state machine; must outlive the loop
  /// @param driver executes all effects except timers; must not block
  /// @param onFailure called once, on the loop's thread, if the loop ends for any reason other than
  ///     [#close]
  public Loop(
      NodeStateMachine node,
      Inbox inbox,
      Supplier<Moment> clock,
      ScheduledExecutorService thread,
      Consumer<? super Effect> driver,
      Consumer<Throwable> onFailure) {
    this.node = node;
    this.inbox = inbox;
    this.clock = clock;
    this.thread = thread;
    this.driver = driver;
    this.onFailure = onFailure;
  }

  public void start() {
    thread.execute(() -> {
      run(() -> {
        node.start(clock.get(), effectSink);
        return false;
      });
      wake();
    });
  }

  private void wake() {
    try {
      thread.execute(() -> run(this::step));
    } catch (RejectedExecutionException _) {
      end(); // the executor has shut down, so the loop ends too
    }
  }

  /// @param step returns whether there may be more work
  private void run(BooleanSupplier step) {
    try {
      long start = clock.get().nanos() - turnNanos;
      int backlog = inbox.backlog();
      do {
        if (ended.isDone() || !step.getAsBoolean()) {
          return;
        }
        turnNanos = clock.get().nanos() - start;
      } while (turnNanos < (--backlog > 0 ? BACKLOG_TURN_NANOS : TURN_NANOS));
      turnNanos = 0;
      // Netty polls the sockets before it runs a timer, but runs ordinary tasks for up to a second.
      var _ = thread.schedule(() -> run(this::step), 0, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException _) {
      end(); // the executor has shut down, so the loop ends too
    } catch (Throwable bug) { // top-level handler of the loop
      end();
      onFailure.accept(bug);
    }
  }

  private boolean step() {
    Moment now = clock.get();
    TimerKey due = shouldFireTimer(now) ? timers.takeDue(now) : null;
    if (due != null) {
      node.handle(new Input.TimerFired(due), now, effectSink);
      return true;
    }
    switch (inbox.take(wakeCallback, !node.awaitsCommits(), node.awaitsApplied())) {
      case Inbox.Item.ForNode(var input) -> node.handle(input, now, effectSink);
      case Inbox.Item.Query(var query) -> query.run();
      case null -> {
        if (inbox.isDrained()) {
          end();
        } else {
          setAlarm(now);
        }
        return false;
      }
    }
    return true;
  }

  /// Returns whether an expired timer should fire now. Queued items go first: after a pause, they
  /// may include the response that the timer is waiting for.
  private boolean shouldFireTimer(Moment now) {
    Moment next = timers.next();
    if (next == null || next.isAfter(now)) {
      itemsBeforeTimer = 0;
      return false;
    }
    if (itemsBeforeTimer == ITEMS_BEFORE_TIMER_MAX || inbox.isEmpty()) {
      return true;
    }
    itemsBeforeTimer++;
    return false;
  }

  /// Schedules a wake-up for the next timer. An earlier alarm is not cancelled, even if it is no
  /// longer needed, because timers are postponed more often than they fire.
  private void setAlarm(Moment now) {
    Moment next = timers.next();
    if (next == null || alarm != null && !alarm.due().isAfter(next)) {
      return;
    }
    if (alarm != null) {
      alarm.task().cancel(false);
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

  /// Ends the loop, and releases threads that are waiting for queue space or for a query result.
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

  /// Runs a query against the state machine on the loop's thread and waits for the result.
  ///
  /// @return null if the loop ends before it runs the query
  public <T> @Nullable T inspect(Function<NodeStateMachine, T> query) throws InterruptedException {
    return inspectWithTime((machine, _) -> query.apply(machine));
  }

  /// Like [#inspect], for a query that needs the current time.
  public <T> @Nullable T inspectWithTime(BiFunction<NodeStateMachine, Moment, T> query)
      throws InterruptedException {
    var result = new CompletableFuture<T>();
    boolean queued =
        inbox.put(
            new Inbox.Item.Query(() -> {
              try {
                result.complete(query.apply(node, clock.get()));
              } catch (RuntimeException failure) {
                result.completeExceptionally(failure);
              }
            }));
    if (!queued) {
      return null;
    }
    try {
      CompletableFuture.anyOf(result, ended).get();
      return result.isDone() ? result.get() : null;
    } catch (ExecutionException failure) {
      throw new IllegalStateException(failure.getCause());
    }
  }

  /// Lets the loop process the items in its inbox, and waits until it has ended.
  public void close() throws InterruptedException {
    inbox.close();
    try {
      ended.get();
    } catch (ExecutionException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
