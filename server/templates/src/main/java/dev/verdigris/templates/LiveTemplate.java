package dev.verdigris.templates;

import java.time.Duration;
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
  private static final Duration LOOK = Duration.ofMillis(500);

  /// The interval at which queries that cannot be watched are run again.
  static final Duration REPEAT = Duration.ofMinutes(1);

  private final Template template;
  private final TemplateListener listener;
  private final Renderer renderer;
  private final TemplateSubscriptions followed;
  private final SourceChanges source;
  private final RenderDebouncer pace;
  private final Semaphore news = new Semaphore(0);
  private boolean hasBegun;
  private long lookedAt;

  /// @param commandTimeout the time after which the template's command is terminated
  public LiveTemplate(
      Template template,
      QuerySource node,
      Delays delays,
      Duration commandLimit,
      TemplateListener listener) {
    this.template = template;
    this.listener = listener;
    this.renderer =
        new Renderer(template, node, commandLimit, line -> listener.printed(template, line));
    this.followed = new TemplateSubscriptions(node, news::release);
    this.source = new SourceChanges(template.source());
    this.pace = new RenderDebouncer(delays, RandomGenerator.getDefault());
  }

  /// Runs until the thread is interrupted, then closes all subscriptions.
  public void run() {
    try (this) {
      while (true) {
        long wait = step(System.nanoTime());
        if (news.tryAcquire(wait, TimeUnit.NANOSECONDS)) {
          news.release(); // restores the permit for the next step, which drains them all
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
    boolean hasNews = news.drainPermits() > 0;
    if (followed.takeLost()) {
      pace.failed(now); // backs off, because the node may drop the query again
    } else if (hasNews || looksAnew(now)) {
      pace.changed(now);
    }
    if (!hasBegun || pace.waitNanos(now) <= 0) {
      hasBegun = true;
      render(now);
    }
    return Math.clamp(pace.waitNanos(now), 0, LOOK.toNanos());
  }

  private boolean looksAnew(long now) {
    if (now - lookedAt < LOOK.toNanos()) {
      return false;
    }
    lookedAt = now;
    return source.haveCome();
  }

  /// Returns the number of live queries that are being watched.
  public int followed() {
    return followed.count();
  }

  private void render(long now) throws InterruptedException {
    pace.began();
    source.isRead();
    followed.begin();
    try {
      Rendering rendering = renderer.render(followed::follow);
      followed.keepOnly(rendering.queries());
      if (rendering.command().isWell()) {
        pace.succeeded();
      } else {
        pace.failed(now);
      }
      if (followed.isIncomplete()) {
        pace.repeat(now, REPEAT);
      }
      listener.rendered(template, rendering);
    } catch (TemplateException failure) {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedException(); // the failure was caused by the interrupt
      }
      listener.failed(template, String.valueOf(failure.getMessage()), pace.failed(now));
    } catch (RuntimeException bug) {
      // A bug must not affect other templates or the node that this template may run in.
      listener.failed(
          template, template.source() + ": this is a bug in verdigris: " + bug, pace.failed(now));
    }
  }

  @Override
  public void close() {
    followed.close();
  }
}
