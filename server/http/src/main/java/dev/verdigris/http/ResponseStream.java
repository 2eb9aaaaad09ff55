package dev.verdigris.http;

import io.netty.channel.Channel;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Bytes on their way to one client: whoever writes waits while the client is slow.
///
/// One thread writes; [#clientGone], [#isGone] and [#abort] are for any.
final class ResponseStream {
  /// How long a client may take nothing while all together have left too much.
  private static final Duration STALL_TIMEOUT_IF_FULL = Duration.ofSeconds(5);

  /// How often that is looked at.
  private static final Duration LOOK = Duration.ofSeconds(1);

  private final Channel channel;
  private final Duration stallTimeout;
  private final Backlog backlog;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition progressed = lock.newCondition();
  private long outstandingBytes;
  private long writesDone;
  private volatile boolean gone;
  private @Nullable Runnable whenGone;

  /// @param stallTimeout how long the client may take nothing before it is cut off
  ResponseStream(Channel channel, Duration stallTimeout, Backlog backlog) {
    this.channel = channel;
    this.stallTimeout = stallTimeout;
    this.backlog = backlog;
  }

  /// True once nobody takes anything.
  boolean isGone() {
    return gone;
  }

  /// Has `action` run once the client is gone, at once if it is already. Must be quick.
  void whenGone(Runnable action) {
    lock.lock();
    try {
      whenGone = action;
      if (gone) {
        action.run();
      }
    } finally {
      lock.unlock();
    }
  }

  void clientGone() {
    lock.lock();
    try {
      gone = true;
      if (whenGone != null) {
        whenGone.run();
      }
      progressed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Cuts the connection, or the stream of it.
  void abort() {
    clientGone();
    var _ = channel.close();
  }

  /// Whether the client has more than so many bytes left to take. For any thread.
  boolean isBehind(int outstandingMax) {
    lock.lock();
    try {
      return outstandingBytes > outstandingMax;
    } finally {
      lock.unlock();
    }
  }

  /// Has something run on the thread that serves the client, which must not be blocked. For any
  /// thread.
  ///
  /// @throws RejectedExecutionException if the server has ended
  void execute(Runnable action) {
    channel.eventLoop().execute(action);
  }

  /// Hands a message to the transport and does not wait.
  void write(Object message, int bytes) {
    backlog.add(bytes);
    lock.lock();
    try {
      outstandingBytes += bytes + 1; // a message without bytes counts too
    } finally {
      lock.unlock();
    }
    var _ = channel.writeAndFlush(message).addListener(done -> written(bytes, done.isSuccess()));
  }

  private void written(int bytes, boolean success) {
    backlog.add(-bytes);
    lock.lock();
    try {
      outstandingBytes -= bytes + 1;
      writesDone++;
      progressed.signalAll();
      if (!success) {
        clientGone();
      }
    } finally {
      lock.unlock();
    }
  }

  private Duration patience() {
    return backlog.isFull() && stallTimeout.compareTo(STALL_TIMEOUT_IF_FULL) > 0
        ? STALL_TIMEOUT_IF_FULL
        : stallTimeout;
  }

  /// Waits until the client may have as many bytes left to take, or fewer.
  ///
  /// @throws ClientGone if it takes nothing for the stall timeout; the connection is cut then
  void awaitWritten(int outstandingMax) {
    lock.lock();
    try {
      long before = writesDone;
      long stalledSince = System.nanoTime();
      while (outstandingBytes > outstandingMax && !gone) {
        Duration patience = patience();
        var _ = progressed.awaitNanos(Math.min(patience.toNanos(), LOOK.toNanos()));
        long now = System.nanoTime();
        if (writesDone != before) {
          before = writesDone;
          stalledSince = now;
        } else if (now - stalledSince >= patience.toNanos()) {
          abort();
          throw new ClientGone("took nothing for " + patience.toSeconds() + " s");
        }
      }
      if (gone) {
        throw new ClientGone("closed");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      abort();
      throw new ClientGone("the server is closing");
    } finally {
      lock.unlock();
    }
  }
}
