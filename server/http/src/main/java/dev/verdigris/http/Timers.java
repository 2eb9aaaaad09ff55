package dev.verdigris.http;

import io.netty.channel.Channel;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Timers of a connection. One that outlived it would keep it in memory, where no limit on
/// connections counts it.
final class Timers {
  private Timers() {}

  /// Has something run on the channel's event loop later, unless the channel is closed by then.
  static void whileOpen(Channel channel, Duration wait, Runnable action) {
    Future<?> timer = channel.eventLoop().schedule(action, wait.toNanos(), TimeUnit.NANOSECONDS);
    var _ = channel.closeFuture().addListener(_ -> timer.cancel(false));
  }
}
