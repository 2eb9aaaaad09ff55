package dev.verdigris.client;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// An event stream that reconnects after a failure. It retries the same node first and then fails
/// over to the next one.
///
/// Only one thread may read it, but any thread may call [#close].
final class ReconnectingStream implements AutoCloseable {
  /// The number of failed attempts after which the next node is tried.
  static final int ATTEMPTS_PER_NODE = 5;

  /// Sends the request that starts the stream.
  @FunctionalInterface
  interface Opener {
    void open(EventStream stream) throws IOException;
  }

  private final List<URI> nodes;
  private final @Nullable String bearerToken;
  private final @Nullable SSLSocketFactory tls;
  private final StreamOptions options;
  private final Backoff backoff = new Backoff(ThreadLocalRandom.current());
  private final CountDownLatch closing = new CountDownLatch(1);
  private volatile @Nullable EventStream stream;
  private int nodeIndex;
  private int attempts;
  private boolean isOpen;
  private boolean wasDisconnected;
  private long openedNanos;
  private long disconnectedNanos;

  ReconnectingStream(
      List<URI> nodes,
      @Nullable String bearerToken,
      @Nullable SSLSocketFactory tls,
      StreamOptions options) {
    this.tls = tls;
    this.nodes = nodes;
    this.bearerToken = bearerToken;
    this.options = options;
    if (options.from() != null) {
      nodeIndex = Math.max(0, nodes.indexOf(options.from().node()));
    }
  }

  /// Opens the stream for the first time, trying each node once.
  ///
  /// @throws ClientException if a node rejects the request or no node responds
  void openFirst(Opener opener) {
    for (int attempt = 1; ; attempt++) {
      ClientException problem;
      try {
        openCurrentNode(opener);
        return;
      } catch (IOException failure) {
        problem = ClientException.noResponse(nodes.get(nodeIndex), failure);
      } catch (ClientException rejection) {
        problem = rejection;
      }
      if (attempt == nodes.size() || !problem.isRetryable()) {
        throw problem;
      }
      nodeIndex = (nodeIndex + 1) % nodes.size();
    }
  }

  /// Returns the current stream, reconnecting first if necessary.
  ///
  /// @return the stream, or null if it was closed or the thread was interrupted
  /// @throws ClientException if a node returns an error that cannot be retried, or no node was
  ///     available within [StreamOptions#patience()]
  @Nullable EventStream awaitOpen(Opener opener) {
    while (true) {
      EventStream open = stream;
      if (open != null) {
        return isClosed() ? null : open;
      }
      if (!awaitBackoff()) {
        return null;
      }
      try {
        openCurrentNode(opener);
      } catch (IOException failure) {
        handleFailure(failure.toString());
      } catch (ClientException rejection) {
        if (!rejection.isRetryable()) {
          throw rejection;
        }
        handleFailure(String.valueOf(rejection.getMessage()));
      }
    }
  }

  private void openCurrentNode(Opener opener) throws IOException {
    var next = new EventStream(nodes.get(nodeIndex), bearerToken, tls);
    stream = next; // lets `close` abort the connection attempt
    boolean opened = false;
    try {
      if (isClosed()) {
        throw new IOException("the stream is closed");
      }
      opener.open(next);
      opened = true;
      isOpen = true;
      openedNanos = System.nanoTime();
      if (wasDisconnected) {
        wasDisconnected = false;
        options.resumptions().run();
      }
    } finally {
      if (!opened) {
        closeStream();
      }
    }
  }

  /// Waits for the next event.
  ///
  /// @return the event, or null if the stream failed, in which case the next [#awaitOpen]
  ///     reconnects
  @Nullable Map<?, ?> next(EventStream source) {
    try {
      Map<?, ?> event = source.next();
      if (event == null) {
        handleFailure("the node ended the stream");
      }
      return event;
    } catch (IOException failure) {
      handleFailure(failure.toString());
      return null;
    }
  }

  /// Resets the backoff because the stream is working.
  void markHealthy() {
    attempts = 0;
    backoff.reset();
  }

  /// Closes the failed stream, notifies the listener and selects the node for the next attempt.
  void handleFailure(String reason) {
    closeStream();
    if (isClosed()) {
      return;
    }
    wasDisconnected = true;
    options.interruptions().accept(nodes.get(nodeIndex) + ": " + reason);
    long now = System.nanoTime();
    if (isOpen) {
      isOpen = false;
      disconnectedNanos = now;
      if (backoff.isStableUptime(now - openedNanos)) {
        markHealthy(); // the stream was stable but had no events
      }
    }
    var downtime = Duration.ofNanos(now - disconnectedNanos);
    if (downtime.compareTo(options.patience()) > 0) {
      throw new ClientException(
          0,
          "could not reconnect to any of "
              + nodes
              + " for "
              + downtime.toSeconds()
              + " s; last error: "
              + reason);
    }
    attempts++;
    if (attempts % ATTEMPTS_PER_NODE == 0) {
      nodeIndex = (nodeIndex + 1) % nodes.size();
    }
  }

  private void closeStream() {
    EventStream open = stream;
    stream = null;
    if (open != null) {
      open.close();
    }
  }

  private boolean awaitBackoff() {
    try {
      return !closing.await(backoff.next().toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// An interrupt counts as closing the stream, because it closes the thread's socket.
  private boolean isClosed() {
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
