package dev.verdigris.http.transport;

import io.netty.channel.Channel;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Schedules timers that are cancelled when their connection closes. A timer that outlived its
/// connection would keep it in memory, where the connection limit does not count it.
final class Timers {
  private Timers() {}

  /// Runs `action` on the channel's event loop after a delay, unless the channel closes first.
  static void scheduleWhileOpen(Channel channel, Duration delay, Runnable action) {
    Future<?> timer = channel.eventLoop().schedule(action, delay.toNanos(), TimeUnit.NANOSECONDS);
    var _ = channel.closeFuture().addListener(_ -> timer.cancel(false));
  }
}
