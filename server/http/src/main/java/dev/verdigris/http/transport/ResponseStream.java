package dev.verdigris.http.transport;

import dev.verdigris.http.message.ClientDisconnectedException;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundInvoker;
import io.netty.handler.codec.http2.DefaultHttp2GoAwayFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2StreamChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Writes to one client with backpressure: the writer blocks while the client is slow.
///
/// One thread writes. [#onClientDisconnected], [#isDisconnected] and [#abort] may be called from
/// any thread.
final class ResponseStream {
  /// The stall timeout while the write backlog of all clients exceeds its limit.
  private static final Duration STALL_TIMEOUT_IF_FULL = Duration.ofSeconds(5);

  /// How often a blocked writer checks the write backlog.
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private final Channel channel;
  private final Duration stallTimeout;
  private final WriteBacklog backlog;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition progressed = lock.newCondition();
  private long outstandingBytes;
  private long writesDone;
  private volatile boolean disconnected;
  private @Nullable Runnable onDisconnect;

  /// @param stallTimeout how long the client may read nothing before it is disconnected
  ResponseStream(Channel channel, Duration stallTimeout, WriteBacklog backlog) {
    this.channel = channel;
    this.stallTimeout = stallTimeout;
    this.backlog = backlog;
  }

  /// Returns whether the client has disconnected.
  boolean isDisconnected() {
    return disconnected;
  }

  /// Runs `action` when the client disconnects, or immediately if it already has. The action must
  /// not block.
  void onDisconnect(Runnable action) {
    lock.lock();
    try {
      onDisconnect = action;
      if (disconnected) {
        action.run();
      }
    } finally {
      lock.unlock();
    }
  }

  void onClientDisconnected() {
    lock.lock();
    try {
      disconnected = true;
      if (onDisconnect != null) {
        onDisconnect.run();
      }
      progressed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Closes the connection or HTTP/2 stream.
  void abort() {
    onClientDisconnected();
    var _ = channel.close();
  }

  boolean isHttp2() {
    return channel instanceof Http2StreamChannel;
  }

  /// Tells an HTTP/2 client to send no further requests on this connection. Active ones continue.
  void goAway() {
    var _ = channel.parent().writeAndFlush(new DefaultHttp2GoAwayFrame(Http2Error.NO_ERROR));
  }

  /// Returns whether more than `outstandingMax` bytes are unsent, or any while the backlog is full.
  /// Thread-safe.
  boolean hasMoreUnsentThan(int outstandingMax) {
    lock.lock();
    try {
      return exceeds(outstandingMax);
    } finally {
      lock.unlock();
    }
  }

  private boolean exceeds(int outstandingMax) {
    return outstandingBytes > outstandingMax || (outstandingBytes > 0 && backlog.isFull());
  }

  /// Runs a task, which must not block, on the connection's event loop. Thread-safe.
  ///
  /// @throws RejectedExecutionException if the server has shut down
  void execute(Runnable action) {
    channel.eventLoop().execute(action);
  }

  /// Passes a message to the transport without blocking.
  void write(Object message, int bytes) {
    write(channel, message, bytes);
  }

  /// Returns whether something has been written, and all of it has reached the socket. So has
  /// everything that was written to the channel before, such as the head of the response.
  boolean isFlushed() {
    lock.lock();
    try {
      return writesDone > 0 && outstandingBytes == 0;
    } finally {
      lock.unlock();
    }
  }

  /// Writes a chunk on the calling thread without blocking, and passes what the socket does not
  /// accept to the transport. The stream must be [flushed][#isFlushed].
  void write(DirectChunkWriter writer, byte[] data) {
    try {
      ByteBuffer chunk = writer.write(data);
      if (chunk.hasRemaining()) {
        write(writer.encoder(), Unpooled.wrappedBuffer(chunk), chunk.remaining());
      }
    } catch (IOException _) {
      abort();
    }
  }

  private void write(ChannelOutboundInvoker target, Object message, int bytes) {
    backlog.add(bytes);
    lock.lock();
    try {
      outstandingBytes += bytes + 1; // The extra byte makes empty messages count.
    } finally {
      lock.unlock();
    }
    var _ = target.writeAndFlush(message).addListener(done -> onWritten(bytes, done.isSuccess()));
  }

  private void onWritten(int bytes, boolean success) {
    backlog.add(-bytes);
    lock.lock();
    try {
      outstandingBytes -= bytes + 1;
      writesDone++;
      progressed.signalAll();
      if (!success) {
        onClientDisconnected();
      }
    } finally {
      lock.unlock();
    }
  }

  private Duration effectiveStallTimeout() {
    return backlog.isFull() && stallTimeout.compareTo(STALL_TIMEOUT_IF_FULL) > 0
        ? STALL_TIMEOUT_IF_FULL
        : stallTimeout;
  }

  /// Blocks until [#hasMoreUnsentThan] is false.
  ///
  /// @throws ClientDisconnectedException if the client reads nothing for the stall timeout; the
  ///     connection is then closed
  void awaitWritten(int outstandingMax) {
    lock.lock();
    try {
      long before = writesDone;
      long stalledSince = System.nanoTime();
      while (exceeds(outstandingMax) && !disconnected) {
        Duration timeout = effectiveStallTimeout();
        var _ = progressed.awaitNanos(Math.min(timeout.toNanos(), CHECK_INTERVAL.toNanos()));
        long now = System.nanoTime();
        if (writesDone != before) {
          before = writesDone;
          stalledSince = now;
        } else if (now - stalledSince >= timeout.toNanos()) {
          abort();
          throw new ClientDisconnectedException(
              "the client read no data for " + timeout.toSeconds() + " s");
        }
      }
      if (disconnected) {
        throw new ClientDisconnectedException("closed");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      abort();
      throw new ClientDisconnectedException("the server is shutting down");
    } finally {
      lock.unlock();
    }
  }
}
