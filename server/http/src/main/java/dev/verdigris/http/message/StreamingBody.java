package dev.verdigris.http.message;

import io.netty.buffer.ByteBuf;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// A request body that is read while it arrives.
///
/// The event loop adds chunks. The request thread reads them and requests more only when none are
/// left, so the transport applies backpressure to a client that sends faster than the server reads.
public final class StreamingBody extends InputStream implements RequestBody {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition arrived = lock.newCondition();
  private final ArrayDeque<ByteBuf> chunks = new ArrayDeque<>();
  private final long length;
  private final Runnable requestMore;
  private final Duration stallTimeout;
  private RequestMemory.@Nullable Reservation memory;
  private boolean complete;
  private boolean abandoned;
  private @Nullable String failure;

  /// @param requestMore called on the request thread; must lead to a call of `put` or `end`
  public StreamingBody(long length, Runnable requestMore, Duration stallTimeout) {
    this.length = length;
    this.requestMore = requestMore;
    this.stallTimeout = stallTimeout;
  }

  @Override
  public long length() {
    return length;
  }

  @Override
  public JsonParser parser(JsonFactory factory, RequestMemory.Reservation reservation) {
    memory = reservation;
    return factory.createParser(ObjectReadContext.empty(), this);
  }

  // Called by the event loop.

  /// Adds a chunk and takes ownership of its reference.
  public void put(ByteBuf chunk) {
    lock.lock();
    try {
      if (abandoned || !chunk.isReadable()) {
        chunk.release();
        return;
      }
      chunks.add(chunk);
      arrived.signalAll();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void end(@Nullable String error) {
    lock.lock();
    try {
      if (!complete && failure == null) {
        complete = error == null;
        failure = error;
      }
      arrived.signalAll();
    } finally {
      lock.unlock();
    }
  }

  // Called by the request thread.

  @Override
  public int read() {
    var one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  /// @throws HttpStatusException with 400 if the body is truncated or stalls, or with 413 or 503 if
  ///     it needs too much memory
  @Override
  public int read(byte[] destination, int offset, int length) {
    if (length == 0) {
      return 0;
    }
    int count = readChunk(destination, offset, length);
    if (memory != null && count > 0) {
      memory.chargeRead(count); // May block, so it runs outside the lock that put() needs.
    }
    return count;
  }

  private int readChunk(byte[] destination, int offset, int length) {
    lock.lock();
    try {
      if (!awaitChunk(stallTimeout)) {
        throw readFailure("no data received for " + stallTimeout.toSeconds() + " s");
      }
      ByteBuf chunk = chunks.peek();
      if (chunk == null) {
        if (failure != null) {
          throw readFailure(failure);
        }
        return -1;
      }
      int count = Math.min(length, chunk.readableBytes());
      chunk.readBytes(destination, offset, count);
      dropIfRead(chunk);
      return count;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public boolean drain(int bytesMax, Duration timeout) {
    lock.lock();
    try {
      long remaining = bytesMax;
      while (remaining >= 0 && awaitChunk(timeout)) {
        ByteBuf chunk = chunks.poll();
        if (chunk == null) {
          return complete;
        }
        remaining -= chunk.readableBytes();
        chunk.release();
      }
      return false;
    } finally {
      abandon();
      lock.unlock();
    }
  }

  @Override
  public void abandon() {
    lock.lock();
    try {
      abandoned = true;
      chunks.forEach(ByteBuf::release);
      chunks.clear();
    } finally {
      lock.unlock();
    }
  }

  /// @return false if no data arrived before the timeout
  private boolean awaitChunk(Duration timeout) {
    long remaining = timeout.toNanos();
    while (chunks.isEmpty() && !complete && failure == null) {
      if (remaining <= 0) {
        return false;
      }
      requestMore.run();
      try {
        remaining = arrived.awaitNanos(remaining);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        failure = "the server is shutting down";
      }
    }
    return true;
  }

  private void dropIfRead(ByteBuf chunk) {
    if (!chunk.isReadable()) {
      chunks.remove();
      chunk.release();
    }
  }

  private static HttpStatusException readFailure(String error) {
    return HttpStatusException.text(400, "Failed to buffer the request body: " + error);
  }
}
