package dev.verdigris.swim;

import java.time.Duration;

/// Tuning parameters for SWIM. The defaults suit a cluster that spans LAN and WAN links.
///
/// Every node should use the same values. Mixed values work, but the node with the shortest
/// timeouts then determines which members are suspected.
public record SwimConfig(
    Probing probing,
    Suspecting suspecting,
    Gossiping gossiping,
    Joining joining,
    Limits limits,
    Rings rings) {

  public static final SwimConfig DEFAULT =
      new SwimConfig(
          Probing.DEFAULT, Suspecting.DEFAULT, Gossiping.DEFAULT, Joining.DEFAULT, Limits.DEFAULT);

  /// The failure detector of the original SWIM paper, without the Lifeguard extensions but with the
  /// same periods and gossip settings. It is the baseline against which [#DEFAULT] is measured.
  public static final SwimConfig PLAIN =
      new SwimConfig(
          new Probing(
              Probing.DEFAULT.period(),
              Probing.DEFAULT.targets(),
              Probing.DEFAULT.directTimeout(),
              Probing.DEFAULT.helpers(),
              0,
              0,
              Duration.ofDays(1)),
          new Suspecting(
              Suspecting.DEFAULT.minTimeout(), Suspecting.DEFAULT.minTimeout(), 0, 0, false),
          Gossiping.DEFAULT,
          Joining.DEFAULT,
          Limits.DEFAULT);

  public SwimConfig(
      Probing probing, Suspecting suspecting, Gossiping gossiping, Joining joining, Limits limits) {
    this(probing, suspecting, gossiping, joining, limits, Rings.DEFAULT);
  }

  /// Configures failure detection.
  ///
  /// @param period the interval between probes, and the timeout for a direct or indirect ack.
  ///     Recommended: 500 ms to 10 s, and at least twice `directTimeout`. Default 1 s
  /// @param targets how many members are pinged per period. More targets detect a crash sooner and
  ///     cost proportionally more packets. Recommended: 1 to 5. Default 4
  /// @param directTimeout how long to wait for a direct ack before probing indirectly. It must
  ///     exceed the longest usual round trip and leave two round trips for the indirect probe.
  ///     Default 400 ms
  /// @param helpers how many members are asked to probe indirectly. More helpers tolerate more loss
  ///     on this node's links. Recommended: 1 to 5. Default 3
  /// @param retries how often the failed probe of a member whose recent acks were slow is repeated
  ///     before the member is suspected. With 0, no ping is repeated either. Default 2
  /// @param healthMax the maximum [LocalHealthMultiplier] score. `period` and `directTimeout` are
  ///     multiplied by the score plus one; 0 disables this. Default 8
  /// @param pauseMax a timer that fires later than this shows that this node was paused and acks
  ///     may be queued, so no member is suspected for that period. It should exceed the usual
  ///     scheduling delay. Default 200 ms
  public record Probing(
      Duration period,
      int targets,
      Duration directTimeout,
      int helpers,
      int retries,
      int healthMax,
      Duration pauseMax) {
    static final Probing DEFAULT =
        new Probing(
            Duration.ofSeconds(1), 4, Duration.ofMillis(400), 3, 2, 8, Duration.ofMillis(200));

    public Probing {
      Rule.require(directTimeout.isPositive(), "directTimeout must be positive");
      Rule.require(
          period.compareTo(directTimeout.plus(directTimeout)) >= 0,
          "period must be at least twice directTimeout");
      Rule.require(targets > 0, "targets must be positive");
      Rule.require(helpers >= 0 && healthMax >= 0, "helpers and healthMax must not be negative");
      Rule.require(retries >= 0, "retries must not be negative");
      Rule.require(pauseMax.isPositive(), "pauseMax must be positive");
    }
  }

  /// Configures the suspicion timeout. It falls from `maxTimeout`, if only one node has failed to
  /// reach the member, to `minTimeout`, if `confirmations` other nodes have too.
  ///
  /// @param minTimeout must exceed the time for a suspicion to reach the member and its refutation
  ///     to return, so it is scaled by log₁₀ of the member count above [#UNSCALED_MEMBERS_MAX].
  ///     Default 1 s
  /// @param maxTimeout at least `minTimeout`, and scaled in the same way. It bounds the detection
  ///     time of a crash that only one node has noticed. Default 9 s
  /// @param confirmations reduced in clusters with too few nodes. With 0, the timeout is always
  ///     `minTimeout`. Default 3
  /// @param remindersMax how many of the members that this node suspects are pinged again per
  ///     period, so that they can refute despite packet loss. Default 16
  /// @param notifySuspect whether every packet to a suspected member starts with the suspicion,
  ///     however often it has been gossiped. Default true
  public record Suspecting(
      Duration minTimeout,
      Duration maxTimeout,
      int confirmations,
      int remindersMax,
      boolean notifySuspect) {
    /// The member count up to which the timeouts are not scaled.
    public static final int UNSCALED_MEMBERS_MAX = 1_000;

    static final Suspecting DEFAULT =
        new Suspecting(Duration.ofSeconds(1), Duration.ofSeconds(9), 3, 16, true);

    public Suspecting {
      Rule.require(minTimeout.isPositive(), "minTimeout must be positive");
      Rule.require(
          maxTimeout.compareTo(minTimeout) >= 0, "maxTimeout must not be less than minTimeout");
      Rule.require(
          confirmations >= 0 && remindersMax >= 0,
          "confirmations and remindersMax must not be negative");
    }

    /// Returns how long a suspected member has to refute.
    ///
    /// @param members the number of active members, including this node
    /// @param confirmed the number of other nodes that failed to reach the member
    Duration timeout(int members, int confirmed) {
      double scale =
          Math.max(1, StrictMath.log10(members) / StrictMath.log10(UNSCALED_MEMBERS_MAX));
      int required = Math.max(0, Math.min(confirmations, members - 2));
      double fraction =
          confirmed >= required
              ? 0
              : 1 - StrictMath.log(confirmed + 1) / StrictMath.log(required + 1);
      double range = maxTimeout.toNanos() - minTimeout.toNanos();
      return Duration.ofNanos((long) (scale * (minTimeout.toNanos() + fraction * range)));
    }
  }

  /// Configures the dissemination of membership updates.
  ///
  /// @param period the interval between gossip rounds while updates are pending; the first round is
  ///     immediate. Default 200 ms
  /// @param fanout the number of recipients per round. Default 4
  /// @param extraTransmissions each node sends an update ⌈ln n⌉ plus this many times, where n is
  ///     the member count. Without packet loss, about one update in e^extra fails to reach every
  ///     node by gossip alone; higher values compensate for loss. Recommended: 4 to 12. Default 7
  /// @param flapAllowance how many updates about one member are gossiped without delay. One cycle
  ///     of suspected, down and up uses three. Further updates are only piggybacked on other
  ///     packets. Default 9
  /// @param flapRefillPeriod the time after which the allowance permits one more update. Default
  ///     30 s
  /// @param unstableAbove a member that has used more than this much of its allowance gets the
  ///     maximum suspicion timeout regardless of confirmations. Default 4
  public record Gossiping(
      Duration period,
      int fanout,
      int extraTransmissions,
      int flapAllowance,
      Duration flapRefillPeriod,
      int unstableAbove) {
    /// Damped updates are sent this many times less often, because they need to spread only
    /// eventually.
    static final int DAMPED_DIVISOR = 4;

    static final Gossiping DEFAULT =
        new Gossiping(Duration.ofMillis(200), 4, 7, 9, Duration.ofSeconds(30), 4);

    public Gossiping {
      Rule.require(
          period.isPositive() && flapRefillPeriod.isPositive(),
          "period and flapRefillPeriod must be positive");
      Rule.require(
          fanout > 0 && extraTransmissions > 0 && flapAllowance > 0 && unstableAbove > 0,
          "fanout, extraTransmissions, flapAllowance and unstableAbove must be positive");
    }

    /// Returns how many times each update is sent.
    ///
    /// @param members the number of active members, including this node
    int transmissions(int members) {
      return extraTransmissions + (int) StrictMath.ceil(StrictMath.log(members));
    }
  }

  /// Configures how members discover, rediscover and remove each other.
  ///
  /// @param announcePeriod how often the member list is compared with those of some neighbors,
  ///     which repairs missed updates. Default 30 s
  /// @param learningPeriod the same interval while the responses contain unknown members. It must
  ///     not exceed `announcePeriod`. Default 500 ms
  /// @param announceFanout how many neighbors are asked. Default 2
  /// @param announceDownPeriod how often some down members are notified of their state, so that any
  ///     that are running rejoin. It includes those that left, unlike the faster [Reconnector].
  ///     Default 15 s
  /// @param announceDownFanout how many down members are notified. Default 3
  /// @param bootstrapFanout how many bootstrap addresses are contacted at a time. Default 10
  /// @param leaveFanout how many members this node notifies directly when it leaves. Default 5
  /// @param removeDownAfter how long a down member stays in the member list. It should exceed the
  ///     longest partition that must heal without bootstrap addresses. Default 48 h
  /// @param rejoinPause the minimum interval between rejoins caused by being declared down. Two
  ///     nodes that wrongly share an actor ID displace each other once per interval. Default 5 s
  public record Joining(
      Duration announcePeriod,
      Duration learningPeriod,
      int announceFanout,
      Duration announceDownPeriod,
      int announceDownFanout,
      int bootstrapFanout,
      int leaveFanout,
      Duration removeDownAfter,
      Duration rejoinPause) {
    static final Joining DEFAULT =
        new Joining(
            Duration.ofSeconds(30),
            Duration.ofMillis(500),
            2,
            Duration.ofSeconds(15),
            3,
            10,
            5,
            Duration.ofDays(2),
            Duration.ofSeconds(5));

    public Joining {
      Rule.require(learningPeriod.isPositive(), "learningPeriod must be positive");
      Rule.require(
          announcePeriod.compareTo(learningPeriod) >= 0,
          "announcePeriod must not be shorter than learningPeriod");
      Rule.require(announceDownPeriod.isPositive(), "announceDownPeriod must be positive");
      Rule.require(
          removeDownAfter.compareTo(announceDownPeriod) > 0,
          "removeDownAfter must exceed announceDownPeriod");
      Rule.require(!rejoinPause.isNegative(), "rejoinPause must not be negative");
      Rule.require(
          announceFanout > 0 && announceDownFanout > 0 && bootstrapFanout > 0 && leaveFanout > 0,
          "every fanout must be positive");
    }
  }

  /// Limits on one node's state and packets.
  ///
  /// @param membersMax the most members, active or down. At the limit, a new active member evicts
  ///     the one that has been down longest. If none is down, a member that contacts this node
  ///     directly evicts the oldest one that never has; any other is rejected and counted. Invented
  ///     members thus cannot lock out real ones. Default 10,000
  /// @param backlogMax the most updates waiting to be gossiped. At the limit, the most-sent update
  ///     is evicted and counted; periodic announcements eventually spread its content. Default
  ///     4,096
  /// @param packetBytesMax the largest packet, as estimated by [PacketSize]. It must fit in a
  ///     datagram on every path. Recommended: 512 to 1,400. Default 1,178
  public record Limits(int membersMax, int backlogMax, int packetBytesMax) {
    /// Enough for the largest header and two of the largest updates.
    public static final int PACKET_BYTES_MIN = 448;

    static final Limits DEFAULT = new Limits(10_000, 4_096, 1_178);

    public Limits {
      Rule.require(membersMax > 0 && backlogMax > 0, "membersMax and backlogMax must be positive");
      Rule.require(
          packetBytesMax >= PACKET_BYTES_MIN,
          "packetBytesMax must be at least " + PACKET_BYTES_MIN);
    }
  }

  /// Configures the choice of [Neighbors]. Simulations shrink it, so that a few nodes behave like many.
  ///
  /// @param allMax with up to this many active members, all of them are neighbors. Default 48
  /// @param count the number of rings. Default 3
  /// @param perSide the neighbors in each direction on one ring. Default 4
  public record Rings(int allMax, int count, int perSide) {
    static final Rings DEFAULT = new Rings(48, 3, 4);

    public Rings {
      Rule.require(count > 0 && perSide > 0, "count and perSide must be positive");
      Rule.require(allMax >= 2 * perSide, "allMax must be at least twice perSide");
    }
  }

  public SwimConfig with(Rings other) {
    return new SwimConfig(probing, suspecting, gossiping, joining, limits, other);
  }

  public SwimConfig with(Limits other) {
    return new SwimConfig(probing, suspecting, gossiping, joining, other, rings);
  }

  public SwimConfig withPacketBytesMax(int bytes) {
    return with(new Limits(limits.membersMax(), limits.backlogMax(), bytes));
  }

  /// A separate class, so that initializing the nested records' constants does not trigger the
  /// initialization of [SwimConfig].
  private static final class Rule {
    /// @throws IllegalArgumentException if `condition` is false
    static void require(boolean condition, String rule) {
      if (!condition) {
        throw new IllegalArgumentException(rule);
      }
    }
  }
}
