package dev.verdigris.client;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// An event stream that reconnects after a failure. It retries the same node first and then fails
/// over to the next one.
///
/// Only one thread may read it, but any thread may call [#close].
final class ReconnectingStream implements AutoCloseable {
  /// The number of failed attempts after which the next node is tried.
  static final int TRIES_PER_NODE = 5;

  /// Sends the request that starts the stream.
  @FunctionalInterface
  interface Opening {
    void on(EventStream stream) throws IOException;
  }

  private final List<URI> nodes;
  private final @Nullable String bearerToken;
  private final StreamOptions options;
  private final Backoff backoff = new Backoff(ThreadLocalRandom.current());
  private final CountDownLatch closing = new CountDownLatch(1);
  private volatile @Nullable EventStream stream;
  private int node;
  private int tries;
  private boolean isOpen;
  private boolean wasInterrupted;
  private long openedNanos;
  private long brokenNanos;

  ReconnectingStream(List<URI> nodes, @Nullable String bearerToken, StreamOptions options) {
    this.nodes = nodes;
    this.bearerToken = bearerToken;
    this.options = options;
    if (options.from() != null) {
      node = Math.max(0, nodes.indexOf(options.from().node()));
    }
  }

  /// Opens the stream for the first time, trying each node once.
  ///
  /// @throws ClientException if a node rejects the request or no node responds
  void openFirst(Opening opening) {
    for (int asked = 1; ; asked++) {
      ClientException problem;
      try {
        openHere(opening);
        return;
      } catch (IOException failure) {
        problem = ClientException.noAnswer(nodes.get(node), failure);
      } catch (ClientException refusal) {
        problem = refusal;
      }
      if (asked == nodes.size() || !problem.mayPass()) {
        throw problem;
      }
      node = (node + 1) % nodes.size();
    }
  }

  /// Returns the current stream, reconnecting first if necessary.
  ///
  /// @return the stream, or null if it was closed or the thread was interrupted
  /// @throws ClientException if a node returns an error that cannot be retried, or no node was
  ///     available within [StreamOptions#patience()]
  @Nullable EventStream awaitOpen(Opening opening) {
    while (true) {
      EventStream open = stream;
      if (open != null) {
        return isOver() ? null : open;
      }
      if (!pause()) {
        return null;
      }
      try {
        openHere(opening);
      } catch (IOException failure) {
        broke(failure.toString());
      } catch (ClientException refusal) {
        if (!refusal.mayPass()) {
          throw refusal;
        }
        broke(String.valueOf(refusal.getMessage()));
      }
    }
  }

  private void openHere(Opening opening) throws IOException {
    var next = new EventStream(nodes.get(node), bearerToken);
    stream = next; // lets `close` abort the connection attempt
    boolean opened = false;
    try {
      if (isOver()) {
        throw new IOException("the stream is closed");
      }
      opening.on(next);
      opened = true;
      isOpen = true;
      openedNanos = System.nanoTime();
      if (wasInterrupted) {
        wasInterrupted = false;
        options.resumptions().run();
      }
    } finally {
      if (!opened) {
        cut();
      }
    }
  }

  /// Waits for the next event.
  ///
  /// @return the event, or null if the stream failed, in which case the next [#awaitOpen] reconnects
  @Nullable Map<?, ?> next(EventStream from) {
    try {
      Map<?, ?> event = from.next();
      if (event == null) {
        broke("the node ended the stream");
      }
      return event;
    } catch (IOException failure) {
      broke(failure.toString());
      return null;
    }
  }

  /// Resets the backoff because the stream is working.
  void isWell() {
    tries = 0;
    backoff.reset();
  }

  /// Closes the failed stream, notifies the listener and selects the node for the next attempt.
  void broke(String why) {
    cut();
    if (isOver()) {
      return;
    }
    wasInterrupted = true;
    options.interruptions().accept(nodes.get(node) + ": " + why);
    long now = System.nanoTime();
    if (isOpen) {
      isOpen = false;
      brokenNanos = now;
      if (backoff.isOutlastedBy(now - openedNanos)) {
        isWell(); // the stream was stable but had no events
      }
    }
    var broken = Duration.ofNanos(now - brokenNanos);
    if (broken.compareTo(options.patience()) > 0) {
      throw new ClientException(
          0,
          "could not reconnect to any of "
              + nodes
              + " for "
              + broken.toSeconds()
              + " s; last error: "
              + why);
    }
    tries++;
    if (tries % TRIES_PER_NODE == 0) {
      node = (node + 1) % nodes.size();
    }
  }

  private void cut() {
    EventStream open = stream;
    stream = null;
    if (open != null) {
      open.close();
    }
  }

  private boolean pause() {
    try {
      return !closing.await(backoff.next().toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException closing) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// An interrupt counts as closing the stream, because it closes the thread's socket.
  private boolean isOver() {
    return closing.getCount() == 0 || Thread.currentThread().isInterrupted();
  }

  @Override
  public void close() {
    closing.countDown();
    EventStream open = stream;
    if (open != null) {
      open.close();
    }
  }
}
