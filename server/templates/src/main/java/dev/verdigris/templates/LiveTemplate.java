package dev.verdigris.templates;

import dev.verdigris.net.FailureReason;
import dev.verdigris.node.files.FileWatcher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// Keeps a template's output file up to date as its rows and its source file change.
///
/// After a failure, the last good file stays in place and the rendering is retried until it
/// succeeds. This covers an unreachable node, an invalid template, a full disk and a failing
/// command.
public final class LiveTemplate implements AutoCloseable {
  /// The interval at which the template file is checked for changes.
  private static final Duration SOURCE_POLL_INTERVAL = Duration.ofMillis(500);

  /// The interval at which queries that cannot be watched are run again.
  static final Duration UNWATCHED_QUERY_INTERVAL = Duration.ofMinutes(1);

  private final Template template;
  private final TemplateListener listener;
  private final Renderer renderer;
  private final TemplateSubscriptions subscriptions;
  private FileWatcher source;
  private final RenderDebouncer debouncer;
  private final Semaphore changeSignal = new Semaphore(0);
  private boolean hasRendered;
  private long sourcePolledAt;

  /// @param commandTimeout the time after which the template's command is terminated
  public LiveTemplate(
      Template template,
      QuerySource node,
      Delays delays,
      Duration commandTimeout,
      TemplateListener listener) {
    this.template = template;
    this.listener = listener;
    this.renderer =
        new Renderer(template, node, commandTimeout, line -> listener.printed(template, line));
    this.subscriptions = new TemplateSubscriptions(node, changeSignal::release);
    this.source = new FileWatcher(List.of(template.source()));
    this.debouncer = new RenderDebouncer(delays, RandomGenerator.getDefault());
  }

  /// Runs until the thread is interrupted, then closes all subscriptions.
  public void run() {
    try (this) {
      while (true) {
        long wait = step(System.nanoTime());
        if (changeSignal.tryAcquire(wait, TimeUnit.NANOSECONDS)) {
          changeSignal.release(); // restores the permit for the next step, which drains them all
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Performs any work that is due. Intended for callers with their own clock; others use [#run].
  ///
  /// @param now a monotonic time in nanoseconds
  /// @return the nanoseconds until the next step, unless a row changes first
  public long step(long now) throws InterruptedException {
    boolean rowsChanged = changeSignal.drainPermits() > 0;
    if (subscriptions.takeLost()) {
      debouncer.recordFailure(now); // backs off, because the node may drop the query again
    } else if (rowsChanged || pollSource(now)) {
      debouncer.recordChange(now);
    }
    if (!hasRendered || debouncer.waitNanos(now) <= 0) {
      hasRendered = true;
      render(now);
    }
    return Math.clamp(debouncer.waitNanos(now), 0, SOURCE_POLL_INTERVAL.toNanos());
  }

  private boolean pollSource(long now) {
    if (now - sourcePolledAt < SOURCE_POLL_INTERVAL.toNanos()) {
      return false;
    }
    sourcePolledAt = now;
    return source.pollForChange();
  }

  /// Returns the number of live queries that are being watched.
  public int subscriptionCount() {
    return subscriptions.count();
  }

  private void render(long now) throws InterruptedException {
    debouncer.recordStart();
    source = new FileWatcher(List.of(template.source()));
    subscriptions.begin();
    try {
      Rendering rendering = renderer.render(subscriptions::subscribe);
      subscriptions.keepOnly(rendering.queries());
      if (rendering.command().isSuccess()) {
        debouncer.recordSuccess();
      } else {
        debouncer.recordFailure(now);
      }
      if (subscriptions.isIncomplete()) {
        debouncer.scheduleWithin(now, UNWATCHED_QUERY_INTERVAL);
      }
      listener.rendered(template, rendering);
    } catch (TemplateException failure) {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedException(); // the failure was caused by the interrupt
      }
      listener.failed(template, FailureReason.of(failure), debouncer.recordFailure(now));
    } catch (RuntimeException bug) {
      // A bug must not affect other templates or the node that this template may run in.
      listener.failed(
          template,
          template.source() + ": this is a bug in verdigris: " + bug,
          debouncer.recordFailure(now));
    }
  }

  @Override
  public void close() {
    subscriptions.close();
  }
}
