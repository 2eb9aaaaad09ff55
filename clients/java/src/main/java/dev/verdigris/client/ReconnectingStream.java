package dev.verdigris.client;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// An event stream that reconnects after a failure. It retries the same node first and then fails
/// over to the next one. In a [Session] or with several nodes, it skips the nodes that are not ready, and leaves a node
/// for a better one.
///
/// Only one thread may read it, but any thread may call [#close].
final class ReconnectingStream implements AutoCloseable {
  /// The number of failed attempts after which the next node is tried.
  static final int ATTEMPTS_PER_NODE = 5;

  /// How long a node waits for earlier writes by default.
  private static final int OPEN_SECONDS = 10;

  /// Sends the request that starts the stream.
  @FunctionalInterface
  interface Opener {
    void open(EventStream stream) throws IOException;
  }

  private final List<URI> nodes;
  private final @Nullable String bearerToken;
  private final @Nullable SSLSocketFactory tls;
  private final StreamOptions options;
  private final Session.@Nullable Shared session;
  private final WritePositions after;
  private final Backoff backoff = new Backoff(ThreadLocalRandom.current());
  private final CountDownLatch closing = new CountDownLatch(1);
  private volatile @Nullable EventStream stream;

  /// The node for which the last stream was closed.
  private volatile @Nullable URI better;

  private int nodeIndex;
  private int attempts;
  private boolean isOpen;
  private boolean wasDisconnected;
  private long openedNanos;
  private long disconnectedNanos;

  /// @param after the writes that the first node must have, and later ones should
  ReconnectingStream(
      List<URI> nodes,
      @Nullable String bearerToken,
      @Nullable SSLSocketFactory tls,
      StreamOptions options,
      Session.@Nullable Shared session,
      WritePositions after) {
    this.session = session;
    this.after = after;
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
    if (session != null) {
      Nodes known = session.nodes();
      URI first = options.from() == null ? null : options.from().node();
      session
          .streams()
          .run(() -> known.preferring(first), OPEN_SECONDS, after, node -> open(node, opener));
      return;
    }
    for (int attempt = 1; ; attempt++) {
      ClientException problem;
      try {
        open(nodes.get(nodeIndex), opener);
        return;
      } catch (ClientException failure) {
        problem = failure;
      }
      if (attempt == nodes.size() || !problem.isRetryable()) {
        throw problem;
      }
      nodeIndex = (nodeIndex + 1) % nodes.size();
    }
  }

  private URI open(URI node, Opener opener) {
    nodeIndex = nodes.indexOf(node);
    try {
      openCurrentNode(opener);
      return node;
    } catch (IOException failure) {
      throw ClientException.noResponse(node, failure);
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
        if (session != null) {
          URI chosen = better;
          better = null;
          List<URI> candidates =
              chosen == null ? session.nodes().preferring(nodes.get(nodeIndex)) : List.of(chosen);
          nodeIndex = nodes.indexOf(session.nodes().select(candidates, false, "", 0));
        }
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
    Duration heartbeat = session == null ? EventStream.HEARTBEAT : EventStream.SESSION_HEARTBEAT;
    var next = new EventStream(nodes.get(nodeIndex), bearerToken, tls, heartbeat);
    Runnable unwatch = session == null ? () -> {} : session.nodes().watch(next.node(), next::close);
    stream = next; // lets `close` abort the connection attempt
    boolean opened = false;
    try {
      if (isClosed()) {
        throw new IOException("the stream is closed");
      }
      opener.open(next);
      if (session != null) {
        next.onClose(session.nodes().watchStream(next.node(), after, node -> leave(next, node)));
      }
      opened = true;
      isOpen = true;
      openedNanos = System.nanoTime();
      if (wasDisconnected) {
        wasDisconnected = false;
        options.resumptions().run();
      }
    } finally {
      unwatch.run();
      if (!opened) {
        closeStream();
      }
    }
  }

  private void leave(EventStream open, URI node) {
    better = node;
    open.close();
  }

  /// Waits for the next event.
  ///
  /// @return the event, or null if the stream failed, in which case the next [#awaitOpen]
  ///     reconnects
  @Nullable StreamEvent next(EventStream source) {
    try {
      StreamEvent event = source.next();
      if (event == null) {
        handleFailure("the node ended the stream");
      }
      return event;
    } catch (IOException failure) {
      handleFailure(better == null ? failure.toString() : "moving to " + better);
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
