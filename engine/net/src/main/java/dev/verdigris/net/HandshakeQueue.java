package dev.verdigris.net;

import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// Runs the expensive steps of one socket's TLS handshakes, such as the validation of a certificate,
/// one at a time between polls of the sockets. A probe then waits for at most one step, however many
/// peers connect at once.
///
/// The steps must not run on another thread: they use native memory that the event loop frees,
/// without waiting for them, when the connection closes. Each connection has at most one step
/// queued. Confined to the event loop.
final class HandshakeQueue implements Executor {
  private final EventLoop loop;
  private final ArrayDeque<Runnable> steps = new ArrayDeque<>();

  HandshakeQueue(EventLoop loop) {
    this.loop = loop;
  }

  @Override
  public void execute(Runnable step) {
    steps.add(step);
    if (steps.size() == 1) {
      scheduleNext();
    }
  }

  /// The loop polls its sockets before it runs a timer, but not before an ordinary task.
  private void scheduleNext() {
    var _ = loop.schedule(this::runNext, 0, TimeUnit.NANOSECONDS);
  }

  private void runNext() {
    try {
      steps.element().run();
    } finally {
      steps.remove();
      if (!steps.isEmpty()) {
        scheduleNext();
      }
    }
  }
}
