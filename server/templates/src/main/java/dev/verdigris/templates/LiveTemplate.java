package dev.verdigris.templates;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/// Keeps the file of one template as the rows and the template are, for as long as it runs.
///
/// What goes wrong leaves the last good file in place, and is tried again until it goes well: a
/// node that is away, a template that makes no sense, a disk that is full, a command that fails.
public final class LiveTemplate implements AutoCloseable {
  /// How often it is looked whether the template has changed.
  private static final Duration LOOK = Duration.ofMillis(500);

  /// How often queries are asked whose changes nobody tells.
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

  /// @param commandLimit after which the command of the template is ended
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

  /// Returns when the thread is interrupted; then nothing is followed any more.
  public void run() {
    try (this) {
      while (true) {
        long wait = step(System.nanoTime());
        if (news.tryAcquire(wait, TimeUnit.NANOSECONDS)) {
          news.release(); // for the step, which takes them all
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Does what is due. For who has a clock of its own; all others call [#run].
  ///
  /// @param now of a monotonic clock, in nanoseconds
  /// @return how long nothing is to be done, if no row changes
  public long step(long now) throws InterruptedException {
    boolean hasNews = news.drainPermits() > 0;
    if (followed.takeLost()) {
      pace.failed(now); // not at once: the node may give it up again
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

  /// How many live queries tell of changes.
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
        throw new InterruptedException(); // it failed because it is to end
      }
      listener.failed(template, String.valueOf(failure.getMessage()), pace.failed(now));
    } catch (RuntimeException bug) {
      // Nobody else is to suffer from it: other templates, or the node this may run in.
      listener.failed(
          template, template.source() + ": this is a bug in verdigris: " + bug, pace.failed(now));
    }
  }

  @Override
  public void close() {
    followed.close();
  }
}
