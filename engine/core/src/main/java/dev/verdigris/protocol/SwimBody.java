package dev.verdigris.protocol;

import dev.verdigris.model.Timestamp;
import java.util.List;

/// The request or response in a SWIM packet.
///
/// `probe` is the sequence number of the sender's current probe. A response echoes it, so that late
/// responses can be ignored.
public sealed interface SwimBody {
  /// Returns whether this may return on a connection that the recipient has opened. A request may
  /// not, because it also tests whether the recipient accepts connections.
  default boolean isResponse() {
    return switch (this) {
      case Ack _,
          Pinging _,
          IndirectAck _,
          ForwardedAck _,
          Feed _,
          MemberRange _,
          TooFarAhead _,
          YouAreDown _ ->
          true;
      case Ping _, PingRequest _, IndirectPing _, Announce _, CompareMembers _, Gossip _ -> false;
    };
  }

  /// Checks that the recipient is alive. The response is [Ack].
  record Ping(long probe) implements SwimBody {}

  record Ack(long probe) implements SwimBody {}

  /// Asks the recipient to ping `target` on the sender's behalf. The response is [Pinging].
  record PingRequest(Identity target, long probe) implements SwimBody {}

  /// Acknowledges a [PingRequest] immediately, regardless of the ping's outcome. A node that
  /// receives none of the expected acknowledgements concludes that it is itself hard to reach.
  record Pinging(Identity target, long probe) implements SwimBody {}

  /// A ping sent on behalf of `origin`.
  record IndirectPing(Identity origin, long probe) implements SwimBody {}

  /// The response to an [IndirectPing], which the recipient forwards to `origin`.
  record IndirectAck(Identity origin, long probe) implements SwimBody {}

  /// Reports that `target` responded to the requested indirect ping.
  record ForwardedAck(Identity target, long probe) implements SwimBody {}

  /// Requests to join, or confirms that the two nodes know each other. The response is [Feed].
  record Announce() implements SwimBody {}

  /// Carries a sample of the sender's member list in the packet's updates.
  record Feed() implements SwimBody {}

  /// Starts a comparison of the member lists. The response is a [MemberRange] for each part that
  /// differs. Release 0.4.0 reads this as an [Announce].
  ///
  /// @param digest a hash of the sender's active members in each equal part of the range of
  ///     positions; their number is a power of two, up to [#BUCKETS_MAX]
  record CompareMembers(List<Integer> digest) implements SwimBody {
    public static final int BUCKETS_MAX = 128;

    /// @throws IllegalArgumentException if the number of hashes is invalid
    public CompareMembers {
      if (Integer.bitCount(digest.size()) != 1 || digest.size() > BUCKETS_MAX) {
        throw new IllegalArgumentException("invalid number of buckets: " + digest.size());
      }
      digest = List.copyOf(digest);
    }
  }

  /// States that the packet's updates are all of the sender's active members whose position is
  /// between `first` and `last`, inclusive.
  record MemberRange(long first, long last) implements SwimBody {}

  /// Carries only the packet's updates.
  record Gossip() implements SwimBody {}

  /// Reports that the recipient's generation is more than a year ahead of the sender's clock. The
  /// sender ignores the recipient until the clocks are closer. There is no response.
  record TooFarAhead(Timestamp clock) implements SwimBody {}

  /// Reports that the sender considers the recipient down, or knows a later generation of it.
  record YouAreDown() implements SwimBody {}
}
