package dev.verdigris.sim.stats;

import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.wire.MessageCodec;
import dev.verdigris.wire.SyncCodec;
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
    SYNC,
    /// QUIC's acknowledgments, handshakes and keep-alives.
    TRANSPORT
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

  /// The size of the IPv4, UDP, QUIC and frame headers of a message, with the authentication tag.
  /// An acknowledgment or a keep-alive is about as large.
  private static final int HEADER_BYTES = 72;

  /// The packets of a handshake with certificates, the greeting and the close, and their total size.
  private static final int HANDSHAKE_PACKETS = 10;

  private static final int HANDSHAKE_BYTES = 6_000;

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
    add(Kind.TRANSPORT, 0);
    switch (message) {
      case Message.SwimPacket packet -> add(Kind.SWIM, MessageCodec.sizeOf(packet));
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
    add(Kind.TRANSPORT, 0);
    add(
        Kind.SYNC,
        switch (message) {
          case SyncMessage.Changes(var changeset) -> changeset.estimatedBytes();
          case SyncMessage.State(_, var state, _) ->
              (long) VECTOR_ENTRY_BYTES * state.actors().size();
          case SyncMessage.Epochs(var epochs, _) -> (long) VECTOR_ENTRY_BYTES * epochs.size();
          case SyncMessage.Request(var needs) -> (long) NEED_BYTES * needs.size();
          case SyncMessage.GroupDigests _,
              SyncMessage.SplitGroups _,
              SyncMessage.ListGroups _,
              SyncMessage.Backlog _ ->
              SyncCodec.encode(message).length;
          case SyncMessage.Start _,
              SyncMessage.CatchingUp _,
              SyncMessage.Removals _,
              SyncMessage.Retention _,
              SyncMessage.Horizon _,
              SyncMessage.DependsOn _,
              SyncMessage.Stopping _,
              SyncMessage.Provisional _,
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

  /// Adds the packets of handshakes, and of keep-alives with their acknowledgments.
  public void addConnectionCosts(long handshakes, long keepAlives) {
    amounts.merge(
        Kind.TRANSPORT,
        new Amount(
            handshakes * HANDSHAKE_PACKETS + 2 * keepAlives,
            handshakes * HANDSHAKE_BYTES + 2 * keepAlives * HEADER_BYTES),
        (sum, more) -> new Amount(sum.messages + more.messages, sum.bytes + more.bytes));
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
