package dev.verdigris.swim;

import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Effect.StartTimer;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;

/// Computes suspicion timeouts and starts their timers.
final class SuspicionTimer {
  /// The number of pings per minimum timeout while a verdict is being checked.
  static final int CHECKS_PER_TIMEOUT = 4;

  private final SwimConfig.Suspecting config;
  private final LocalMember self;
  private final Members members;
  private final FlapDamping damping;

  SuspicionTimer(
      SwimConfig.Suspecting config, LocalMember self, Members members, FlapDamping damping) {
    this.config = config;
    this.self = self;
    this.members = members;
    this.damping = damping;
  }

  /// Starts or restarts the timer for a member that this node has accused. The timeout runs from
  /// that accusation and shrinks with each independent confirmation, unless the member is flapping.
  void schedule(Member member, Moment now, Consumer<? super Effect> out) {
    if (member.verdictChecksLeft > 0) {
      return; // The check is using the timer.
    }
    Duration elapsed = now.since(Objects.requireNonNull(member.accusedAt()));
    int confirmations =
        damping.isUnstable(member, now) ? 0 : member.countAccusersExcept(self.identity().actor());
    Duration timeout = config.timeout(members.activeCount() + 1, confirmations);
    start(
        member, timeout.compareTo(elapsed) > 0 ? timeout.minus(elapsed) : Duration.ZERO, now, out);
  }

  /// Gives the member another minimum timeout, counted from now.
  void extend(Member member, Moment now, Consumer<? super Effect> out) {
    start(member, config.minTimeout(), now, out);
  }

  /// Schedules the next ping that checks a verdict.
  void scheduleCheck(Member member, Moment now, Consumer<? super Effect> out) {
    start(member, config.minTimeout().dividedBy(CHECKS_PER_TIMEOUT), now, out);
  }

  private static void start(
      Member member, Duration delay, Moment now, Consumer<? super Effect> out) {
    member.suspicionDeadline = now.plus(delay);
    out.accept(new StartTimer(new TimerKey.Suspicion(member.actor()), delay));
  }
}
