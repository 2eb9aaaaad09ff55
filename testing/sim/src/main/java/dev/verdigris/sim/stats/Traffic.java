package dev.verdigris.sim.stats;

import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.swim.PacketSize;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;

/// Counts sent messages and bytes by kind.
public final class Traffic {
  /// The purpose of a message.
  public enum Kind {
    /// Membership messages.
    SWIM,
    /// Broadcast changes.
    PUSH,
    /// Broadcast control messages.
    CONTROL,
    /// Anti-entropy, including the changes that it transfers.
    SYNC
  }

  /// A message count and the estimated size of those messages.
  public record Amount(long messages, long bytes) {
    public static final Amount NOTHING = new Amount(0, 0);

    Amount plus(long moreBytes) {
      return new Amount(messages + 1, bytes + moreBytes);
    }

    public Amount minus(Amount other) {
      return new Amount(messages - other.messages, bytes - other.bytes);
    }
  }

  /// The size of the frame, stream and packet headers of a message.
  private static final int HEADER_BYTES = 60;

  /// The size of one version vector entry in a sync state.
  private static final int VECTOR_ENTRY_BYTES = 24;

  private static final int NEED_BYTES = 24;

  private final EnumMap<Kind, Amount> amounts = new EnumMap<>(Kind.class);

  public Traffic() {
    for (Kind kind : Kind.values()) {
      amounts.put(kind, Amount.NOTHING);
    }
  }

  public void add(Message message) {
    switch (message) {
      case Message.SwimPacket packet -> add(Kind.SWIM, PacketSize.upperBound(packet));
      case Message.Progress _ -> add(Kind.PUSH, VECTOR_ENTRY_BYTES);
      case Message.Push push -> {
        long bytes = 0;
        for (Message.Rumor rumor : push.rumors()) {
          bytes += rumor.changeset().estimatedBytes();
        }
        add(Kind.PUSH, bytes);
      }
    }
  }

  public void add(SyncMessage message) {
    add(
        Kind.SYNC,
        switch (message) {
          case SyncMessage.Changes(var changeset) -> changeset.estimatedBytes();
          case SyncMessage.State(_, var state, _) ->
              (long) VECTOR_ENTRY_BYTES * state.actors().size();
          case SyncMessage.Epochs(var epochs) -> (long) VECTOR_ENTRY_BYTES * epochs.size();
          case SyncMessage.Request(var needs) -> (long) NEED_BYTES * needs.size();
          case SyncMessage.Start _,
              SyncMessage.Watermarks _,
              SyncMessage.CatchingUp _,
              SyncMessage.Removals _,
              SyncMessage.Equal _,
              SyncMessage.Rejected _,
              SyncMessage.RequestDone _,
              SyncMessage.WantSnapshot _,
              SyncMessage.SnapshotDone _ ->
              0;
          case SyncMessage.SnapshotPart(var bytes) -> bytes.length;
        });
  }

  public void add(Kind kind, long contentBytes) {
    amounts.merge(
        kind,
        new Amount(1, HEADER_BYTES + contentBytes),
        (before, _) -> before.plus(HEADER_BYTES + contentBytes));
  }

  /// Returns the traffic between two readings.
  public static Map<Kind, Amount> since(Map<Kind, Amount> before, Map<Kind, Amount> after) {
    var sent = new EnumMap<Kind, Amount>(Kind.class);
    after.forEach(
        (kind, amount) -> sent.put(kind, amount.minus(before.getOrDefault(kind, Amount.NOTHING))));
    return Collections.unmodifiableMap(sent);
  }

  /// Returns the totals of all kinds.
  public Map<Kind, Amount> amounts() {
    return Collections.unmodifiableMap(new EnumMap<>(amounts));
  }
}
