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

/// Peers whose clocks are so far ahead, or ours so far behind, that their births cannot be meant.
/// Both sides get to know it.
final class SkewedPeers {
  /// One of them is reported once in this time.
  static final Duration REPORT_PERIOD = Duration.ofMinutes(1);

  private final Self self;
  private final Packets packets;
  private @Nullable Moment reportedAt;

  SkewedPeers(Self self, Packets packets) {
    this.self = self;
    this.packets = packets;
  }

  /// Says so if that is why `packet` was not heard, and tells its sender: nobody else would.
  ///
  /// @param left whether we say nothing any more
  void refuse(SwimPacket packet, boolean left, Moment now, Consumer<? super Effect> out) {
    Identity sender = packet.sender();
    if (self.isPossible(sender.birth()) || sender.actor().isNil()) {
      return;
    }
    if (!left && !(packet.body() instanceof SwimBody.TooFarAhead)) {
      out.accept(
          new Effect.Send(
              sender.address(), packets.to(sender.actor(), sender.address(), self.tooFarAhead())));
    }
    if (reportedAt == null || now.since(reportedAt).compareTo(REPORT_PERIOD) >= 0) {
      reportedAt = now;
      out.accept(new Effect.Announce(new Event.ClockDrift(sender.actor(), sender.birth())));
    }
  }
}
