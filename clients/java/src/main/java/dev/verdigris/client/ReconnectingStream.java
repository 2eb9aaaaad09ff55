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

/// A stream from one of several nodes, which is opened again when it breaks: at the same node if it
/// comes back soon, else at the next.
///
/// For one thread; [#close] for any.
final class ReconnectingStream implements AutoCloseable {
  /// Then it is the next node's turn.
  static final int TRIES_PER_NODE = 5;

  /// Asks a node for what is to be followed.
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

  /// Opens the stream for the first time: asks each node once.
  ///
  /// @throws ClientException if one refuses or none answers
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

  /// Returns once there is a stream: the one there was, or another.
  ///
  /// @return null if this was closed, or the thread interrupted
  /// @throws ClientException if a node refuses in a way that will not pass, or the patience is
  ///     over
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
    stream = next; // from now on `close` reaches it
    boolean opened = false;
    try {
      if (isOver()) {
        throw new IOException("closed");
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
  /// @return null if the stream broke; the next [#awaitOpen] opens another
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

  /// The stream brings what it should.
  void isWell() {
    tries = 0;
    backoff.reset();
  }

  /// Gives the stream up.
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
        isWell(); // there was just nothing to tell
      }
    }
    var broken = Duration.ofNanos(now - brokenNanos);
    if (broken.compareTo(options.patience()) > 0) {
      throw new ClientException(
          0,
          "no stream from "
              + nodes
              + " for "
              + broken.toSeconds()
              + " s; the last problem: "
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

  /// A thread that is interrupted finds its socket closed.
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
