package dev.verdigris.sim.network;

import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.SyncEnd;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.sim.schedule.Schedule;
import java.time.Duration;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// A bidirectional stream between two hosts. Messages arrive in order unless the stream breaks.
///
/// To model QUIC flow control, [SyncMessage.Changes] wait at the receiving end until it grants
/// enough credit, and the sender can see how many bytes are unread.
public final class SimStream {
  /// The bytes of changes that may be in flight or unread before the sender must wait, as on a
  /// production node.
  public static final int WINDOW_BYTES = 1 << 20;

  /// The size that is assumed for a message without changes.
  private static final long CONTROL_BYTES = 100;

  /// Receives the events at one end of a stream.
  public interface Receiver {
    void message(SyncMessage message);

    /// Called last, when the stream closes.
    ///
    /// @param end [SyncEnd#DONE] if the other side closed its half normally, otherwise
    ///     [SyncEnd#BROKEN]
    void closed(SyncEnd end);
  }

  private final SimNetwork network;
  private final Schedule schedule;
  private final End opener;
  private final End acceptor;
  private boolean silent;

  SimStream(SimNetwork network, Schedule schedule, int from, int to) {
    this.network = network;
    this.schedule = schedule;
    opener = new End(from);
    acceptor = new End(to);
  }

  End opener() {
    return opener;
  }

  boolean joins(int a, int b) {
    return touches(a) && touches(b);
  }

  boolean touches(int host) {
    return opener.host == host || acceptor.host == host;
  }

  /// Delivers the messages that were buffered while the link was clogged.
  void resume() {
    opener.resume();
    acceptor.resume();
  }

  /// Breaks the stream and notifies both ends immediately.
  void breakNow() {
    silent = true;
    opener.notifyClosed(SyncEnd.BROKEN);
    acceptor.notifyClosed(SyncEnd.BROKEN);
  }

  /// Stops all delivery and notifies both ends after the idle timeout.
  void stopDelivery() {
    if (!silent) {
      silent = true;
      schedule.after(SimNetwork.IDLE_TIMEOUT, this::breakNow);
    }
  }

  /// One end of the stream.
  public final class End {
    private final int host;
    private final ArrayDeque<SyncMessage> unread = new ArrayDeque<>();

    /// Outgoing deliveries that are buffered on a clogged link.
    private final ArrayDeque<Runnable> buffered = new ArrayDeque<>();

    private @Nullable Receiver receiver;
    private @Nullable SyncEnd ended;
    private Runnable drained = () -> {};
    private long lastArrivalNanos;
    private long granted;
    private long unreadBytes;
    private boolean closed;

    private End(int host) {
      this.host = host;
    }

    public End other() {
      return this == opener ? acceptor : opener;
    }

    public void receiver(Receiver listener) {
      receiver = listener;
    }

    /// Grants `bytes` more credit for receiving changes.
    public void grant(int bytes) {
      granted += bytes;
      // Deliver later, because the caller is still handling an input.
      schedule.after(Duration.ZERO, this::deliver);
    }

    /// Returns whether the sender should wait before sending more changes.
    public boolean isFull() {
      return other().unreadBytes >= WINDOW_BYTES;
    }

    /// Sets the action to run whenever the other end has read changes.
    public void onDrained(Runnable action) {
      drained = action;
    }

    public void send(SyncMessage message) {
      if (closed) {
        return;
      }
      network.sent(message);
      End other = other();
      if (message instanceof SyncMessage.Changes changes) {
        other.unreadBytes += Effect.GrantSyncCredit.costOf(changes);
      }
      travel(
          switch (message) {
            case SyncMessage.Changes(var changeset) -> changeset.estimatedBytes();
            case SyncMessage.SnapshotPart(var bytes) -> bytes.length;
            default -> CONTROL_BYTES;
          },
          () -> {
            other.unread.add(message);
            other.deliver();
          });
    }

    /// Closes this end, which then receives nothing more. With [SyncEnd#DONE], the other end first
    /// receives everything that was sent. Otherwise it discards unread messages and sees a broken
    /// stream.
    public void close(SyncEnd end) {
      if (closed) {
        return;
      }
      closed = true;
      receiver = null;
      unread.clear();
      End other = other();
      if (other.closed) {
        network.unregister(SimStream.this);
        return;
      }
      travel(
          CONTROL_BYTES,
          () -> {
            if (end == SyncEnd.DONE) {
              other.ended = SyncEnd.DONE;
              other.deliver();
            } else {
              other.notifyClosed(SyncEnd.BROKEN);
            }
          });
    }

    /// The opener sends only requests, which wait for nothing.
    private void travel(long bytes, Runnable arrive) {
      Uplink uplink = this == opener ? null : network.uplinkOf(host);
      if (uplink == null) {
        travel(arrive);
      } else {
        var connection = new Uplink.Connection(other().host, true);
        uplink.send(connection, Uplink.Kind.STREAM, bytes, () -> travel(arrive));
      }
    }

    /// Schedules `arrive` at the other end, in order, unless the link is cut.
    private void travel(Runnable arrive) {
      int to = other().host;
      long nanos = network.reliableNanos(host, to);
      if (silent) {
        return;
      }
      if (nanos < 0 || network.isCut(host, to)) {
        stopDelivery();
        return;
      }
      long departure =
          schedule.elapsedNanos() + (this == opener ? network.connectNanos(host, to) : 0);
      lastArrivalNanos = Math.max(lastArrivalNanos, departure + nanos);
      schedule.at(
          lastArrivalNanos,
          () -> {
            if (silent) {
              return;
            }
            if (network.isCut(host, to)) {
              stopDelivery();
            } else if (network.isClogged(host, to) || !buffered.isEmpty()) {
              buffered.add(arrive);
            } else {
              arrive.run();
            }
          });
    }

    private void resume() {
      while (!silent && !buffered.isEmpty() && !network.isClogged(host, other().host)) {
        buffered.remove().run();
      }
    }

    private void deliver() {
      boolean drainedSome = false;
      while (!closed && receiver != null && !unread.isEmpty()) {
        if (unread.peek() instanceof SyncMessage.Changes changes) {
          int cost = Effect.GrantSyncCredit.costOf(changes);
          if (granted < cost) {
            break;
          }
          granted -= cost;
          unreadBytes -= cost;
          drainedSome = true;
        }
        receiver.message(unread.remove());
      }
      if (drainedSome) {
        other().drained.run();
      }
      if (unread.isEmpty() && ended != null) {
        notifyClosed(ended);
      }
    }

    /// Closes this end and delivers the final notification.
    private void notifyClosed(SyncEnd end) {
      if (closed) {
        return;
      }
      closed = true;
      Receiver listener = receiver;
      receiver = null;
      unread.clear();
      if (other().closed) {
        network.unregister(SimStream.this);
      }
      if (listener != null) {
        listener.closed(end);
      }
    }
  }
}
