package dev.verdigris.swim;

import dev.verdigris.protocol.Liveness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Repeats the failed probes of members whose recent acks were slow. Bulk data delays or displaces
/// packets on a full link, in a tunnel and on a busy host, and then a single failed probe says little.
final class ProbeRetries {
  /// An ack is slow if it takes this much longer than the member's shortest recent round trip.
  static final Duration SLOW_ACK_DELAY = Duration.ofMillis(100);

  /// A member is slow until this many acks in a row were not.
  static final int TIMELY_ACKS_MIN = 8;

  private final int retriesMax;
  private final Members members;

  /// The members whose probes are repeated in the next period.
  private final List<Member> due = new ArrayList<>();

  ProbeRetries(int retriesMax, Members members) {
    this.retriesMax = retriesMax;
    this.members = members;
  }

  /// Call this before the member records the round trip.
  void onRoundTrip(Member member, Duration roundTrip) {
    Duration shortest = member.rtt().min();
    boolean isSlow = shortest != null && roundTrip.minus(shortest).compareTo(SLOW_ACK_DELAY) >= 0;
    member.timelyAcksLeft = isSlow ? TIMELY_ACKS_MIN : Math.max(0, member.timelyAcksLeft - 1);
  }

  /// Records an ack, which may be indirect or too late for its probe.
  void onAck(Member member) {
    member.probeRetries = 0;
  }

  /// Returns whether an unanswered ping is repeated within its probe. A suspected member is already
  /// pinged by its accusers. Without an earlier round trip, the ack would give a wrong distance.
  boolean allowsSecondPing(Member member) {
    return retriesMax > 0 && member.liveness() == Liveness.ALIVE && member.rtt().min() != null;
  }

  /// Returns whether the member's failed probe is repeated. Otherwise it must be suspected.
  boolean tryRetry(Member member) {
    if (member.timelyAcksLeft == 0
        || member.probeRetries >= retriesMax
        || member.liveness() != Liveness.ALIVE) {
      return false;
    }
    member.probeRetries++;
    due.add(member);
    return true;
  }

  /// Returns and forgets the members that must be probed again.
  List<Member> takeDue() {
    List<Member> targets =
        due.stream().filter(member -> member.isActive() && members.contains(member)).toList();
    due.clear();
    return targets;
  }
}
