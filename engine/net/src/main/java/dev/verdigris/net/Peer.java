package dev.verdigris.net;

import dev.verdigris.net.Unreachable.Reason;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One remote address, with its outbound connection and its send queue.
///
/// Senders add to the outbox and wake the event loop. The loop dials when there is something to
/// send, and drains the outbox as the connection accepts data. After a failed dial it drops new
/// data until the backoff ends, so a dead peer costs an occasional dial and no memory.
///
/// A connection that must be replaced ([ConnectionRecyclePolicy]) stays in use until its successor
/// is established, and then completes its open streams. So the replacement delays nothing, and at
/// most two connections exist.
///
/// A connection that is no longer used is closed in the same way, but without a successor: data
/// that is sent from then on waits for a new connection.
///
/// Confined to `loop`. The outbox has its own lock, and any thread may read the volatile fields.
@SuppressWarnings("FutureReturnValueIgnored") // a failure also closes the channel
final class Peer {
  private enum State {
    IDLE,
    /// The dial waits for the [DialRateLimiter].
    WAITING,
    DIALING,
    UP,
    CLOSED
  }

  private final TransportContext context;
  private final InetSocketAddress address;
  private final Channel socket;
  private final EventLoop loop;
  private final Outbox outbox;
  private final AtomicBoolean woken = new AtomicBoolean();

  private volatile State state = State.IDLE;
  private volatile @Nullable OutboundConnection connection;

  /// The connection being dialed to replace `connection`.
  private @Nullable OutboundConnection successor;

  /// The replaced connection, until it closes.
  private @Nullable OutboundConnection predecessor;

  private int failedDials;

  /// Whether a connection or dial got no response, and no [packet][#retryNow] has arrived since.
  private volatile boolean wasSilent;

  /// Whether the handler was last told that the peer is unreachable.
  private volatile boolean isReportedUnreachable;

  private long nextDialNanos = System.nanoTime();
  private volatile long lastUsedNanos = System.nanoTime();
  private volatile long minRttNanos;
  private volatile boolean acceptsCompression;
  private @Nullable Promise<Void> closing;

  Peer(TransportContext context, InetSocketAddress address, Channel socket) {
    this.context = context;
    this.address = address;
    this.socket = socket;
    this.loop = socket.eventLoop();
    this.outbox = new Outbox(context.limits(), context.counters());
  }

  /// Thread-safe. Returns false if this peer was retired in the meantime.
  boolean sendDatagram(byte[] payload) {
    return outbox.addDatagram(payload) && wake();
  }

  /// Thread-safe. Returns false if this peer was retired in the meantime.
  boolean sendMessage(Outbox.Message message) {
    return outbox.addMessage(message) && wake();
  }

  /// Thread-safe. Returns false if this peer was retired in the meantime.
  boolean open(CompletableFuture<BiStream> request) {
    return outbox.addOpen(request) && wake();
  }

  /// Thread-safe. Returns the smallest round-trip time of the current or last connection, or 0 if
  /// none was measured.
  long minRttNanos() {
    return minRttNanos;
  }

  /// Thread-safe. Returns whether the peer accepted compressed frames on the last connection.
  boolean acceptsCompression() {
    return acceptsCompression;
  }

  /// Thread-safe. Dials if the peer was reported unreachable, so that the handler learns of its
  /// return although there is nothing to send.
  void dialIfUnreachable() {
    if (isReportedUnreachable) {
      wake();
    }
  }

  /// Thread-safe. Ends the backoff, because the peer is known to be alive. A dial that began while
  /// the peer was unreachable is restarted, since its next retransmission may be seconds away.
  void retryNow() {
    if (state == State.UP && !wasSilent) {
      return; // the usual case, which must not wake the event loop for each packet
    }
    loop.execute(() -> {
      OutboundConnection stalled = connection;
      boolean restarts = state == State.DIALING && wasSilent && closing == null;
      wasSilent = false;
      failedDials = 0;
      nextDialNanos = System.nanoTime();
      if (restarts && stalled != null) {
        connection = null;
        stalled.abandon();
        dial();
      }
    });
  }

  /// Thread-safe. Closes the connection without waiting for a timeout, for example because the peer
  /// has restarted. Queued data is sent on a new connection.
  void reconnect() {
    retryNow();
    loop.execute(this::replaceConnection);
  }

  /// Thread-safe. Reconnects, unless the connection was established after the peer had been silent.
  /// It then leads to the present process, and closing it would lose the first messages.
  void onPeerRestarted() {
    loop.execute(() -> {
      if (!wasSilent) {
        replaceConnection();
      }
    });
    retryNow();
  }

  /// Thread-safe. Closes the connections that the current policy does not accept.
  void revalidate() {
    loop.execute(() ->
        Stream.of(connection, predecessor)
            .filter(Objects::nonNull)
            .forEach(OutboundConnection::revalidate));
  }

  /// Thread-safe. Retires this peer and returns true if nothing is queued, nothing was sent for
  /// `unused`, and there is no connection.
  boolean retire(Duration unused) {
    return state == State.IDLE
        && System.nanoTime() - lastUsedNanos > unused.toNanos()
        && outbox.retire();
  }

  /// Thread-safe. Sends the queued data, waits until it is acknowledged or `drain` has elapsed, and
  /// closes. The future always succeeds.
  Future<Void> close() {
    Promise<Void> done = loop.newPromise();
    loop.execute(() -> {
      closing = done;
      loop.schedule(
          this::finishClose, context.times().drainTimeout().toMillis(), TimeUnit.MILLISECONDS);
      closeWhenDrained();
    });
    return done;
  }

  // The remaining methods run on the event loop.

  InetSocketAddress address() {
    return address;
  }

  Outbox outbox() {
    return outbox;
  }

  long lastUsedNanos() {
    return lastUsedNanos;
  }

  void recordUse() {
    lastUsedNanos = System.nanoTime();
  }

  /// Closes a connection that has nothing left to deliver. The handler is not notified.
  void closeUnused(OutboundConnection source) {
    if (source == connection
        && successor == null
        && predecessor == null
        && closing == null
        && outbox.isEmpty()) {
      connection = null;
      state = State.IDLE;
      wasSilent = false;
      nextDialNanos = System.nanoTime();
      context.counters().openOutgoing.decrement();
      predecessor = source;
      source.markReplaced();
      source.closeWhenQuiet();
    }
  }

  /// Called when the greeting arrives, which means that the peer accepted this node.
  void onEstablished(OutboundConnection source, boolean peerAcceptsCompression) {
    if (source == connection && state == State.DIALING) {
      acceptsCompression = peerAcceptsCompression;
      state = State.UP;
      failedDials = 0;
      minRttNanos = 0;
      isReportedUnreachable = false;
      context.dialTimeouts().removeUnreported(address);
      recordUse();
      context.counters().openOutgoing.increment();
      notifyHandler(handler -> handler.reachable(address));
      source.pump();
    } else if (source == successor && connection != null) {
      acceptsCompression = peerAcceptsCompression;
      failedDials = 0;
      predecessor = connection;
      predecessor.markReplaced();
      successor = null;
      connection = source;
      source.pump();
    }
  }

  /// Starts to replace the connection. Called periodically until it has been replaced.
  void recycle(OutboundConnection source) {
    if (source == connection
        && successor == null
        && predecessor == null
        && closing == null
        && System.nanoTime() - nextDialNanos >= 0) {
      context.counters().dials.increment();
      successor = new OutboundConnection(context, this, socket);
      successor.dial();
    }
  }

  void recordRtt(long rttNanos) {
    if (rttNanos > 0 && (minRttNanos == 0 || rttNanos < minRttNanos)) {
      minRttNanos = rttNanos;
    }
  }

  /// Called once for each connection when it closes, for any reason.
  ///
  /// @param cause null if it closed gracefully or through no fault of the peer
  void onClosed(OutboundConnection source, @Nullable Unreachable cause) {
    if (source == predecessor) {
      predecessor = null;
    } else if (source == successor) { // the old connection stays in use
      successor = null;
      context.counters().dialsFailed.increment();
      backOff();
    }
    if (source != connection) {
      return;
    }
    connection = null;
    closeOthers();
    boolean wasUp = state == State.UP;
    if (wasUp) {
      context.counters().openOutgoing.decrement();
    } else {
      context.counters().dialsFailed.increment();
    }
    if (state == State.CLOSED || closing != null) {
      finishClose();
      return;
    }
    state = State.IDLE;
    var reason =
        wasUp || cause != null
            ? cause
            : new Unreachable(
                Reason.REFUSED, "the peer closed the connection before accepting this node");
    if (reason != null) {
      wasSilent = reason.reason() == Reason.NO_ANSWER || reason.reason() == Reason.SILENT;
      if (wasSilent) {
        failedDials = 0; // the timeout already limits the rate, and a partition may end at any time
      }
      backOff();
      outbox.clear(address + " is unreachable: " + reason.detail());
      report(reason);
    } else if (!outbox.isEmpty()) {
      dial(); // the peer restarted or the connection was idle; the queued data is still useful
    }
  }

  /// Completes a pending close if possible. Called when the outbox has been drained as far as QUIC
  /// allows, or when nothing is in flight.
  void closeWhenDrained() {
    if (closing == null) {
      return;
    }
    if (state == State.WAITING) {
      return; // the queued data is sent if the dial gets its turn in time
    }
    if (connection == null) {
      finishClose();
    } else if (state == State.UP && outbox.isEmpty()) {
      connection.closeWhenQuiet();
    }
  }

  private boolean wake() {
    if (loop.inEventLoop() && state == State.UP) {
      run(); // a task would wait for whatever the caller does next
    } else if (woken.compareAndSet(false, true)) {
      try {
        loop.execute(this::run);
      } catch (RejectedExecutionException _) {
        outbox.clear("the transport is closed");
      }
    }
    return true;
  }

  private void run() {
    woken.set(false); // reset first, so that data added from now on wakes the loop again
    recordUse();
    switch (state) {
      case IDLE -> {
        if (System.nanoTime() - nextDialNanos >= 0) {
          dial();
        } else {
          outbox.clear(address + " is unreachable; waiting to reconnect");
        }
      }
      case WAITING, DIALING -> {} // the data stays queued
      case UP -> {
        if (connection != null) {
          connection.pump();
        }
      }
      case CLOSED -> outbox.clear("the transport is closed");
    }
  }

  private void dial() {
    OptionalLong waitNanos = context.dials().reserve(System.nanoTime());
    if (waitNanos.isEmpty()) { // this is no evidence about the peer, so it is not reported
      state = State.IDLE;
      outbox.clear("too many connections are waiting to be opened");
    } else if (waitNanos.getAsLong() == 0) {
      dialNow();
    } else {
      state = State.WAITING;
      loop.schedule(this::dialNow, waitNanos.getAsLong(), TimeUnit.NANOSECONDS);
    }
  }

  private void dialNow() {
    if (state == State.CLOSED) {
      return;
    }
    state = State.DIALING;
    context.counters().dials.increment();
    connection = new OutboundConnection(context, this, socket);
    connection.dial();
  }

  private void replaceConnection() {
    OutboundConnection previous = connection;
    if (state != State.UP || previous == null || closing != null) {
      return; // a dial in progress reaches the current process anyway
    }
    connection = null;
    state = State.IDLE;
    nextDialNanos = System.nanoTime(); // a failed successor may have started a backoff
    context.counters().openOutgoing.decrement();
    previous.close(() -> {});
    closeOthers();
    if (!outbox.isEmpty()) {
      dial();
    }
  }

  /// Closes the successor or predecessor along with the current connection.
  private void closeOthers() {
    OutboundConnection other = successor == null ? predecessor : successor;
    successor = null;
    predecessor = null;
    if (other != null) {
      other.close(() -> {});
    }
  }

  private void backOff() {
    var times = context.times();
    int doublings = Math.min(failedDials, 20);
    long wait = Math.min(times.backoffMax().toNanos(), times.backoffMin().toNanos() << doublings);
    failedDials++;
    nextDialNanos = System.nanoTime() + wait;
  }

  private void report(Unreachable cause) {
    isReportedUnreachable = true;
    if (cause.reason() == Reason.NO_ANSWER) {
      context.dialTimeouts().addUnreported(address);
    } else if (cause.reason() == Reason.REFUSED) {
      context
          .log()
          .warn("peer rejected the connection to=" + address + " reason=" + cause.detail());
    }
    notifyHandler(handler -> handler.unreachable(address, cause));
  }

  private void notifyHandler(Consumer<TransportHandler> notification) {
    try {
      notification.accept(context.handler());
    } catch (RuntimeException | Error bug) {
      TransportContext.reportBug(bug);
    }
  }

  private void finishClose() {
    if (state != State.CLOSED) {
      state = State.CLOSED;
      outbox.clear("the transport is closed");
      closeOthers();
      var last = connection;
      if (last != null) {
        last.close(this::completeCloseFuture);
        return;
      }
    }
    completeCloseFuture();
  }

  private void completeCloseFuture() {
    if (closing != null) {
      closing.trySuccess(null);
    }
  }
}
