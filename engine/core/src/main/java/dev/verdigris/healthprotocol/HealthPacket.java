package dev.verdigris.healthprotocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Identity;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One datagram of the health protocol. It may be lost, duplicated or reordered.
public record HealthPacket(Identity sender, ActorId to, Body body) {
  /// The most buckets in a [Digest].
  public static final int BUCKETS_MAX = 64;

  /// The content of a packet.
  public sealed interface Body {
    /// Returns whether this may return on a connection that the recipient has opened. A request may
    /// not, because it also tests whether the recipient accepts connections.
    default boolean isResponse() {
      return switch (this) {
        case Pong _, Heads _ -> true;
        case Ping _, Digest _, Revalidate _ -> false;
        case Updates updates -> updates.relayUntil() == null;
      };
    }
  }

  /// Carries parts of logs.
  ///
  /// @param relayUntil if set, the recipient forwards the deltas to the nodes that follow it on the
  ///     ring, up to but excluding this position
  public record Updates(List<Delta> deltas, @Nullable ActorId relayUntil) implements Body {
    public Updates {
      deltas = List.copyOf(deltas);
    }
  }

  /// Starts an anti-entropy exchange. The recipient sends [Heads] for each bucket that differs.
  ///
  /// @param buckets a hash of the sender's heads in each equal part of the ring; their number is a
  ///     power of two
  public record Digest(List<Integer> buckets) implements Body {
    public Digest {
      buckets = List.copyOf(buckets);
    }
  }

  /// Lists all logs that the sender has from the nodes `first` to `last`, inclusive. The recipient
  /// sends what the sender lacks.
  ///
  /// @param wantsHeads whether the recipient should reply in kind if it is behind
  public record Heads(ActorId first, ActorId last, List<Head> heads, boolean wantsHeads)
      implements Body {
    public Heads {
      heads = List.copyOf(heads);
    }
  }

  /// Asks a suspected owner for a [Pong].
  public record Ping() implements Body {}

  /// The response to a [Ping].
  public record Pong() implements Body {}

  /// Lists some of the recipient's instances as the sender has them. The recipient announces a
  /// [HealthEntry.Registration] for each that is gone or has another endpoint.
  public record Revalidate(List<Listed> instances) implements Body {
    /// Instances of this total size fit in a datagram. No single instance exceeds it.
    static final int BYTES_MAX = HealthEntry.TEXT_BYTES_MAX;

    public Revalidate {
      instances = List.copyOf(instances);
    }
  }

  /// An instance in a node's catalog.
  ///
  /// @param endpointHash as in [HealthEntry.Registration]
  public record Listed(String instance, long endpointHash) {
    /// Returns an upper bound of the encoded size, with the length of the ID.
    int sizeBytes() {
      return Short.BYTES + instance.getBytes(StandardCharsets.UTF_8).length + Long.BYTES;
    }
  }

  /// How much of one node's log the sender has.
  ///
  /// @param run grows with each start of the node
  public record Head(ActorId source, long run, long sequence) {
    boolean isAfter(Head other) {
      return run != other.run ? run > other.run : sequence > other.sequence;
    }
  }

  /// The entries of a log with sequence numbers above `after`, up to `through`, that have not been
  /// replaced or expired.
  ///
  /// @param head the highest sequence number of the log that the sender knows of
  public record Delta(Head head, long after, long through, List<Numbered> entries) {
    public Delta {
      entries = List.copyOf(entries);
    }
  }

  /// An entry with its position in a log, from 1.
  public record Numbered(long sequence, HealthEntry entry) {}
}
