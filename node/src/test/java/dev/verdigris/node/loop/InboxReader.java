package dev.verdigris.node.loop;

import dev.verdigris.protocol.Input;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Takes items from an inbox in place of the event loop, blocking until one arrives.
public final class InboxReader {
  /// Long enough for a heavily loaded machine. A passing test does not wait this long.
  public static final Duration TIMEOUT = Duration.ofSeconds(60);

  private InboxReader() {}

  /// Returns the next item, skipping notifications that a peer is reachable.
  ///
  /// @return null if nothing arrives within `limit`, or the inbox is closed and empty
  public static Inbox.@Nullable Item poll(Duration limit, Inbox inbox) throws InterruptedException {
    Inbox.Item item = next(limit, inbox);
    return item instanceof Inbox.Item.ForNode(Input.Connected _) ? poll(limit, inbox) : item;
  }

  private static Inbox.@Nullable Item next(Duration limit, Inbox inbox)
      throws InterruptedException {
    var arrived = new CountDownLatch(1);
    Inbox.Item item = inbox.take(arrived::countDown, false, true);
    return item == null && arrived.await(limit.toMillis(), TimeUnit.MILLISECONDS)
        ? inbox.take(() -> {}, false, true)
        : item;
  }

  /// Returns the next input for the state machine.
  public static Input nextInput(Inbox inbox) throws InterruptedException {
    if (poll(TIMEOUT, inbox) instanceof Inbox.Item.ForNode(var input)) {
      return input;
    }
    throw new AssertionError("no input arrived before the timeout");
  }
}
