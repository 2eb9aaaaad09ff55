package dev.verdigris.sim.network;

import dev.verdigris.sim.schedule.Schedule;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The bottleneck through which one host sends. Its connections share it equally, as congestion control
/// makes them do, and each sends its small messages before its bulk data, as the transport does.
final class Uplink {
  /// A connection sends this much before the next one has its turn.
  private static final long TURN_BYTES = 16 << 10;

  /// A turn on a slow link is shorter, so that a change of the bandwidth takes effect.
  private static final long TURNS_PER_SECOND_MIN = 20;

  /// The transport drops the oldest message for a peer beyond this.
  private static final long QUEUED_BYTES_MAX = 16L << 20;

  /// The connection that a host has opened to a peer, or the one on which it serves that peer.
  record Connection(int peer, boolean isAccepted) {}

  enum Kind {
    SMALL,
    BULK,
    /// A part of a stream, which flow control limits, and which is never dropped.
    STREAM
  }

  private static final class Message {
    final long queuedNanos;
    final Kind kind;
    final Runnable depart;
    long unsentBytes;

    Message(long queuedNanos, Kind kind, long bytes, Runnable depart) {
      this.queuedNanos = queuedNanos;
      this.kind = kind;
      this.depart = depart;
      unsentBytes = bytes;
    }
  }

  private static final class Queues {
    final ArrayDeque<Message> small = new ArrayDeque<>();
    final ArrayDeque<Message> other = new ArrayDeque<>();
    long bytes;

    ArrayDeque<Message> next() {
      return small.isEmpty() ? other : small;
    }
  }

  private final Schedule schedule;
  private final Supplier<Bandwidth> bandwidth;

  /// The connections that have something to send, in the order of their turns.
  private final LinkedHashMap<Connection, Queues> waiting = new LinkedHashMap<>();

  private @Nullable Long busySinceNanos;

  Uplink(Schedule schedule, Supplier<Bandwidth> bandwidth) {
    this.schedule = schedule;
    this.bandwidth = bandwidth;
  }

  /// @param depart runs when the last byte has left
  void send(Connection connection, Kind kind, long bytes, Runnable depart) {
    Queues queues = waiting.computeIfAbsent(connection, _ -> new Queues());
    (kind == Kind.SMALL ? queues.small : queues.other)
        .add(new Message(schedule.elapsedNanos(), kind, bytes, depart));
    queues.bytes += bytes;
    while (queues.bytes > QUEUED_BYTES_MAX) {
      ArrayDeque<Message> victims = queues.other.isEmpty() ? queues.small : queues.other;
      if (victims.size() == 1 || victims.element().kind == Kind.STREAM) {
        break;
      }
      queues.bytes -= victims.remove().unsentBytes;
    }
    if (busySinceNanos == null) {
      busySinceNanos = schedule.elapsedNanos();
      takeTurn();
    }
  }

  private void takeTurn() {
    if (waiting.isEmpty()) {
      busySinceNanos = null;
      return;
    }
    var turn = waiting.pollFirstEntry();
    Queues queues = turn.getValue();
    Message message = queues.next().element();
    long turnBytes =
        Math.clamp(
            bandwidth.get().bitsPerSecond() / Byte.SIZE / TURNS_PER_SECOND_MIN, 1, TURN_BYTES);
    long bytes = Math.min(turnBytes, message.unsentBytes);
    message.unsentBytes -= bytes;
    queues.bytes -= bytes;
    boolean isLast = message.unsentBytes == 0;
    if (isLast) {
      queues.next().remove();
    }
    if (!queues.next().isEmpty()) {
      waiting.put(turn.getKey(), queues);
    }
    schedule.after(
        bandwidth.get().timeFor(bytes),
        () -> {
          if (isLast) {
            message.depart.run();
          }
          takeTurn();
        });
  }

  /// Returns how long a packet waits in the buffer of the bottleneck, which fills while that is busy.
  long bufferNanos() {
    return busySinceNanos == null
        ? 0
        : Math.min(bandwidth.get().buffer().toNanos(), schedule.elapsedNanos() - busySinceNanos);
  }

  /// See [dev.verdigris.protocol.Links#queueDelay].
  Duration queueDelay(int peer) {
    Queues queues = waiting.get(new Connection(peer, false));
    long oldest = schedule.elapsedNanos();
    if (queues != null) {
      oldest = Math.min(oldestOf(queues.small), oldestOf(queues.other));
    }
    long sendNanos = queues == null ? 0 : bandwidth.get().timeFor(queues.bytes).toNanos();
    return Duration.ofNanos(Math.max(sendNanos, schedule.elapsedNanos() - oldest));
  }

  private long oldestOf(ArrayDeque<Message> queue) {
    return queue.isEmpty() ? schedule.elapsedNanos() : queue.element().queuedNanos;
  }

  boolean isIdle() {
    return busySinceNanos == null;
  }

  /// Loses what a crashed host has not sent.
  void clear() {
    waiting.clear();
  }
}
