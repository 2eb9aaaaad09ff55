package dev.verdigris.swim;

import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Message.SwimPacket;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Handles peers whose generation is implausibly far ahead of the local clock, and makes sure that
/// both nodes report the skew.
final class SkewedPeers {
  /// At most one skewed peer is reported per period.
  static final Duration REPORT_PERIOD = Duration.ofMinutes(1);

  private final LocalMember self;
  private final PacketBuilder packets;
  private @Nullable Moment reportedAt;

  SkewedPeers(LocalMember self, PacketBuilder packets) {
    this.self = self;
    this.packets = packets;
  }

  /// If `packet` was ignored because of clock skew, reports the skew and notifies the sender, which
  /// has no other way to find out.
  ///
  /// @param hasLeft whether this node has left the cluster and so sends no notification
  void reject(SwimPacket packet, boolean hasLeft, Moment now, Consumer<? super Effect> out) {
    Identity sender = packet.sender();
    if (self.isPlausibleGeneration(sender.generation()) || sender.actor().isNil()) {
      return;
    }
    if (!hasLeft && !(packet.body() instanceof SwimBody.TooFarAhead)) {
      out.accept(
          new Effect.Send(
              sender.address(),
              packets.build(sender.actor(), sender.address(), self.tooFarAhead())));
    }
    if (reportedAt == null || now.since(reportedAt).compareTo(REPORT_PERIOD) >= 0) {
      reportedAt = now;
      out.accept(new Effect.EmitEvent(new Event.ClockDrift(sender.actor(), sender.generation())));
    }
  }
}
