package dev.verdigris.net;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Tracks all inbound connections and the threads that serve their bidirectional streams.
/// Thread-safe.
@SuppressWarnings("FutureReturnValueIgnored") // a failure also closes the channel
final class InboundConnections {
  private final TransportContext context;
  private final Set<QuicChannel> connections = ConcurrentHashMap.newKeySet();
  private final AtomicInteger openBiStreams = new AtomicInteger();
  private final ExecutorService threads =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("bi-stream-", 0).factory());

  InboundConnections(TransportContext context) {
    this.context = context;
  }

  /// Registers a connection, or returns false if the connection limit is reached.
  boolean admit(QuicChannel connection) {
    if (connections.size() >= context.limits().inboundConnections()) {
      context.counters().connectionsRefused.increment();
      return false;
    }
    connections.add(connection);
    context.counters().openInbound.increment();
    return true;
  }

  void remove(QuicChannel connection) {
    if (connections.remove(connection)) {
      context.counters().openInbound.decrement();
    }
  }

  /// Closes, on their event loops, the connections that the current policy does not accept.
  void revalidate() {
    for (QuicChannel each : connections) {
      each.eventLoop()
          .execute(() -> {
            InboundConnection handler = each.pipeline().get(InboundConnection.class);
            if (handler != null) {
              handler.revalidate();
            }
          });
    }
  }

  boolean hasOpenBiStreams() {
    return openBiStreams.get() > 0;
  }

  /// Starts a thread for a bidirectional stream. Called on the connection's event loop.
  void serveBiStream(QuicStreamChannel channel, InetSocketAddress from, ByteBudget budget) {
    var stream = new QuicBiStream(context, from, budget);
    channel.pipeline().addLast(stream);
    if (openBiStreams.incrementAndGet() > context.limits().biStreamsTotal()) {
      openBiStreams.decrementAndGet();
      context.counters().biRefused.increment();
      channel
          .shutdown(CloseCode.TOO_MANY_STREAMS, channel.newPromise())
          .addListener(_ -> channel.close());
      return;
    }
    context.counters().biAccepted.increment();
    try {
      threads.execute(() -> run(from, stream));
    } catch (RejectedExecutionException _) {
      openBiStreams.decrementAndGet();
      stream.reset(); // shutting down
    }
  }

  private void run(InetSocketAddress from, QuicBiStream stream) {
    try (stream) {
      context.handler().biStream(from, stream);
    } catch (MalformedFrameException malformed) {
      stream.reject(malformed);
    } catch (IOException lost) {
      context
          .log()
          .warn("stream from a peer failed from=" + from + " reason=" + FailureReason.of(lost));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // shutting down; the thread ends here
    } catch (RuntimeException | Error bug) {
      TransportContext.reportBug(bug);
    } finally {
      openBiStreams.decrementAndGet();
    }
  }

  /// Notifies every peer of the shutdown and ends the bidirectional streams. Each of the two steps
  /// blocks for at most `drain`.
  void close() throws InterruptedException {
    var closing = new ArrayList<Future<?>>();
    for (QuicChannel connection : connections) {
      closing.add(CloseCode.closeNow(connection, CloseCode.SHUTTING_DOWN, "shutting down"));
    }
    threads.shutdownNow();
    long deadline = System.nanoTime() + context.times().drainTimeout().toNanos();
    for (var each : closing) { // otherwise the socket closes before the peers are notified
      each.await(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
    if (!threads.awaitTermination(
        context.times().drainTimeout().toMillis(), TimeUnit.MILLISECONDS)) {
      context.log().warn("stream handlers still running at shutdown count=" + openBiStreams.get());
    }
  }
}
