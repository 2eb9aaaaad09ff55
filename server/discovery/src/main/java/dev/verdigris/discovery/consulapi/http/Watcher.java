package dev.verdigris.discovery.consulapi.http;

import dev.verdigris.discovery.catalog.Catalog;
import io.netty.channel.EventLoop;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A blocking query that is waiting: a listener and a timer. Owned by its event loop.
final class Watcher {
  private final Reply.Blocking query;
  private final EventLoop eventLoop;
  private final ListenerStats stats;
  private final Runnable onEnd;
  private Catalog.@Nullable Watch watch;
  private @Nullable Future<?> timer;

  /// @param onEnd called once, when the data has changed or the time is up, unless the watcher is
  ///     cancelled first
  Watcher(Reply.Blocking query, EventLoop eventLoop, ListenerStats stats, Runnable onEnd) {
    this.query = query;
    this.eventLoop = eventLoop;
    this.stats = stats;
    this.onEnd = onEnd;
  }

  /// @throws ApiException if `watchersMax` are already waiting
  void start(int watchersMax) {
    if (stats.watchers.incrementAndGet() > watchersMax) {
      stats.watchers.decrementAndGet();
      throw new ApiException(
          429,
          "the limit of "
              + watchersMax
              + " blocking queries has been reached; raise discovery.consul_api_max_watchers");
    }
    watch = query.watch().apply(this::wake);
    timer = eventLoop.schedule(this::end, query.timeout().toNanos(), TimeUnit.NANOSECONDS);
    endIfOutdated(); // The data may have changed before the watch was registered.
  }

  /// Runs on the thread that changed the data.
  private void wake() {
    stats.wakeUps.increment();
    try {
      eventLoop.execute(this::endIfOutdated);
    } catch (RejectedExecutionException _) {
      // The listener is closing.
    }
  }

  private void endIfOutdated() {
    if (watch != null && query.isOutdated().getAsBoolean()) {
      end();
    }
  }

  private void end() {
    cancel();
    onEnd.run();
  }

  void cancel() {
    if (watch != null && timer != null) {
      watch.close();
      watch = null;
      timer.cancel(false);
      stats.watchers.decrementAndGet();
    }
  }
}
