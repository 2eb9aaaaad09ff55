package dev.verdigris.net;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The send queue for one peer: datagrams, unidirectional messages and requests to open a
/// bidirectional stream.
///
/// When the queue of datagrams or messages is full, the oldest entry is dropped, bulk data first, because
/// recent gossip is worth more than old gossip, and anti-entropy repairs the loss. Thread-safe.
final class Outbox {
  /// One unidirectional message.
  ///
  /// @param bytes the total size of the frames, including their length prefixes
  /// @param isBulk whether other messages overtake it
  record Message(List<byte[]> frames, int bytes, boolean isBulk, long queuedNanos) {}

  private final TransportLimits limits;
  private final Counters counters;
  private final ArrayDeque<byte[]> datagrams = new ArrayDeque<>();
  private final ArrayDeque<Message> messages = new ArrayDeque<>();
  private final ArrayDeque<Message> bulk = new ArrayDeque<>();
  private final ArrayDeque<CompletableFuture<BiStream>> opens = new ArrayDeque<>();
  private int messageBytes;
  private int bulkBytesInFlight;
  private double bulkBytesPerSecond = Double.POSITIVE_INFINITY;
  private boolean retired;

  Outbox(TransportLimits limits, Counters counters) {
    this.limits = limits;
    this.counters = counters;
  }

  /// Returns false if the peer was retired in the meantime; the caller must look it up again.
  synchronized boolean addDatagram(byte[] payload) {
    if (retired) {
      return false;
    }
    if (datagrams.size() >= limits.queuedDatagrams()) {
      datagrams.remove();
      counters.datagramsDropped.increment();
    }
    datagrams.add(payload);
    return true;
  }

  /// Returns false if the peer was retired in the meantime; the caller must look it up again.
  synchronized boolean addMessage(Message message) {
    if (retired) {
      return false;
    }
    (message.isBulk() ? bulk : messages).add(message);
    messageBytes += message.bytes();
    // One message always fits, however large.
    while (messageBytes > limits.queuedUniBytes() && messages.size() + bulk.size() > 1) {
      dropOldestMessage();
    }
    return true;
  }

  /// Returns false if the peer was retired in the meantime; the caller must look it up again. A
  /// request beyond the limit fails immediately.
  synchronized boolean addOpen(CompletableFuture<BiStream> request) {
    if (retired) {
      return false;
    }
    opens.removeIf(CompletableFuture::isDone); // requests whose caller has stopped waiting
    if (opens.size() >= limits.waitingOpens()) {
      request.completeExceptionally(
          new IOException(
              "too many streams are waiting to be opened to this peer; the limit is "
                  + limits.waitingOpens()));
    } else {
      opens.add(request);
    }
    return true;
  }

  synchronized byte @Nullable [] nextDatagram() {
    return datagrams.poll();
  }

  /// Records the bulk data that has left this queue but not the connection, and the connection's rate for it.
  synchronized void recordBulkInFlight(int bytes, double bytesPerSecond) {
    bulkBytesInFlight = bytes;
    bulkBytesPerSecond = bytesPerSecond;
  }

  /// Returns how long the oldest message has waited or, if that is longer, how long all will take to send.
  synchronized long queueDelayNanos(long nowNanos) {
    long sendNanos = (long) ((messageBytes + bulkBytesInFlight) * 1e9 / bulkBytesPerSecond);
    return Math.max(
        sendNanos, Math.max(waitedNanos(messages, nowNanos), waitedNanos(bulk, nowNanos)));
  }

  private static long waitedNanos(ArrayDeque<Message> queue, long nowNanos) {
    return queue.isEmpty() ? 0 : nowNanos - queue.element().queuedNanos();
  }

  synchronized @Nullable Message nextMessage(boolean isBulk) {
    Message message = (isBulk ? bulk : messages).poll();
    if (message != null) {
      messageBytes -= message.bytes();
    }
    return message;
  }

  synchronized @Nullable CompletableFuture<BiStream> nextOpen() {
    return opens.poll();
  }

  synchronized boolean isEmpty() {
    return datagrams.isEmpty() && messages.isEmpty() && bulk.isEmpty() && opens.isEmpty();
  }

  /// Drops and counts all queued data. Pending open requests fail with `reason`.
  synchronized void clear(String reason) {
    counters.datagramsDropped.add(datagrams.size());
    datagrams.clear();
    while (!messages.isEmpty() || !bulk.isEmpty()) {
      dropOldestMessage();
    }
    for (var request = opens.poll(); request != null; request = opens.poll()) {
      request.completeExceptionally(new IOException(reason));
    }
  }

  /// Rejects all further data. Returns false, and has no effect, if the queue is not empty.
  synchronized boolean retire() {
    retired = isEmpty();
    return retired;
  }

  private void dropOldestMessage() {
    Message oldest = bulk.isEmpty() ? messages.remove() : bulk.remove();
    messageBytes -= oldest.bytes();
    counters.countUniDropped(oldest.bytes());
  }
}
