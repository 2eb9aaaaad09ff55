package dev.verdigris.net;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The send queue for one peer: datagrams, unidirectional messages and requests to open a
/// bidirectional stream.
///
/// When the queue of datagrams or messages is full, the oldest entry is dropped, because recent
/// gossip is worth more than old gossip, and anti-entropy repairs the loss. Thread-safe.
final class Outbox {
  /// One unidirectional message.
  ///
  /// @param bytes the total size of the frames, including their length prefixes
  record Message(List<byte[]> frames, int bytes) {}

  private final TransportLimits limits;
  private final Counters counters;
  private final ArrayDeque<byte[]> datagrams = new ArrayDeque<>();
  private final ArrayDeque<Message> messages = new ArrayDeque<>();
  private final ArrayDeque<CompletableFuture<BiStream>> opens = new ArrayDeque<>();
  private int messageBytes;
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
    messages.add(message);
    messageBytes += message.bytes();
    // One message always fits, however large.
    while (messageBytes > limits.queuedUniBytes() && messages.size() > 1) {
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

  synchronized @Nullable Message nextMessage() {
    Message message = messages.poll();
    if (message != null) {
      messageBytes -= message.bytes();
    }
    return message;
  }

  synchronized @Nullable CompletableFuture<BiStream> nextOpen() {
    return opens.poll();
  }

  synchronized boolean isEmpty() {
    return datagrams.isEmpty() && messages.isEmpty() && opens.isEmpty();
  }

  /// Drops and counts all queued data. Pending open requests fail with `reason`.
  synchronized void clear(String reason) {
    counters.datagramsDropped.add(datagrams.size());
    datagrams.clear();
    while (!messages.isEmpty()) {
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
    Message oldest = messages.remove();
    messageBytes -= oldest.bytes();
    counters.countUniDropped(oldest.bytes());
  }
}
