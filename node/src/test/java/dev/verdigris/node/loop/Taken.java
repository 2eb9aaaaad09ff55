package dev.verdigris.node.loop;

import dev.verdigris.protocol.Input;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Takes from an inbox in place of the loop, and waits.
public final class Taken {
  /// As long as the busiest machine may need; where all is well that costs nothing.
  public static final Duration SOON = Duration.ofSeconds(60);

  private Taken() {}

  /// Passes over the news that a connection has come up.
  ///
  /// @return null if nothing comes within `limit`, or the inbox is closed and empty
  public static Inbox.@Nullable Item within(Duration limit, Inbox inbox)
      throws InterruptedException {
    Inbox.Item item = next(limit, inbox);
    return item instanceof Inbox.Item.ForNode(Input.Reached _) ? within(limit, inbox) : item;
  }

  private static Inbox.@Nullable Item next(Duration limit, Inbox inbox)
      throws InterruptedException {
    var arrived = new CountDownLatch(1);
    Inbox.Item item = inbox.take(arrived::countDown, false, true);
    return item == null && arrived.await(limit.toMillis(), TimeUnit.MILLISECONDS)
        ? inbox.take(() -> {}, false, true)
        : item;
  }

  /// The next input for the node.
  public static Input input(Inbox inbox) throws InterruptedException {
    if (within(SOON, inbox) instanceof Inbox.Item.ForNode(var input)) {
      return input;
    }
    throw new AssertionError("no input came");
  }
}
