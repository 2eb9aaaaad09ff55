package dev.verdigris.swim;

import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Effect.StartTimer;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.protocol.TimerKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// Heals network partitions by announcing this node directly to [unreachable][Member#isUnreachable]
/// members. Gossip alone is too slow, because every member needs an update after a partition.
///
/// While none of them responds, this node sends at most two packets per second, and the whole
/// cluster sends each of them about four. Each member that returns earns credit for further
/// announcements, so the rate rises only for as long as they succeed.
///
/// Autoscaling leaves thousands of members that never return. So those go first that a peer considers
/// alive, and then those that were lost recently.
final class Reconnector {
  static final Duration PERIOD = Duration.ofMillis(250);

  /// The most announcements per period, each of which may need a handshake.
  static final int BURST_MAX = 32;

  private static final int CREDIT_PER_RETURN = 3;

  /// How many announcements per period one side of a large cluster sends each lost member at most.
  private static final int ANNOUNCEMENTS_PER_MEMBER = 2;

  /// The highest probability of an announcement in a period without credit.
  private static final double PROBABILITY_MAX = 0.5;

  /// How much of that probability recent losses leave to the old ones.
  private static final double OLD_PROBABILITY_MIN = 0.1;

  /// For this many periods after a return or a search, the active members overstate this side.
  private static final int SIDE_SIZE_PERIODS = 40;

  /// The lowest limit on announcements per period.
  private static final int BURST_MIN = 4;

  /// A loss is recent for at least this many periods, and at most twice as many.
  private static final long RECENT_PERIODS = Duration.ofMinutes(15).dividedBy(PERIOD);

  /// The old losses may be thousands, so those that were removed are looked for only this often.
  private static final int OLD_SCAN_PERIODS = 64;

  /// At this limit, further disputed members wait for their usual turn.
  private static final int DISPUTED_MAX = 256;

  /// Members that take turns in a random order.
  private final class Rotation {
    final List<Member> list = new ArrayList<>();
    private int cursor;

    void add(Member member) {
      list.add(member);
      Collections.swap(list, list.size() - 1, random.nextInt(list.size()));
    }

    Member next() {
      cursor = (cursor + 1) % list.size();
      return list.get(cursor);
    }

    double share() {
      return list.size() / (members.activeCount() + 1.0);
    }
  }

  private final Members members;
  private final PacketSender sender;
  private final RandomGenerator random;

  /// Members that have returned or were removed stay in these until the next scan. The timer runs
  /// unless both are empty.
  private final Rotation recent = new Rotation();

  private final Rotation old = new Rotation();

  /// The members that are down here, but that a peer lists as alive.
  private final LinkedHashSet<Member> disputed = new LinkedHashSet<>();

  /// The members that were recent at the last multiple of [#RECENT_PERIODS], and have not returned.
  private final Set<Member> ageing = new LinkedHashSet<>();

  private long periods;
  private long sideSizeKeptUntil;
  private boolean hasRecovery;
  private boolean hasReconnected;
  private boolean hasStoredMemberReturned;
  private int credit;

  /// An estimate of the number of other nodes on this side of a partition.
  private int sideSize;

  Reconnector(Members members, PacketSender sender, RandomGenerator random) {
    this.members = members;
    this.sender = sender;
    this.random = random;
  }

  void onChanged(MemberChange change, Consumer<? super Effect> out) {
    Member member = change.member();
    hasRecovery |= member.isListedAsUnreachable && !member.isUnreachable();
    if (change.isReturn() && member.isListedAsUnreachable) {
      hasReconnected = true;
      credit += CREDIT_PER_RETURN;
      sideSizeKeptUntil = periods + SIDE_SIZE_PERIODS;
    }
    hasStoredMemberReturned |= member.isStoredAsDown && change.isReturn();
    member.isStoredAsDown = false;
    listIfUnreachable(member, change.before() == null && !member.isActive() ? old : recent, out);
  }

  private void listIfUnreachable(Member member, Rotation rotation, Consumer<? super Effect> out) {
    if (member.isUnreachable() && !member.isListedAsUnreachable) {
      if (size() == 0) {
        out.accept(new StartTimer(new TimerKey.Reconnect(), PERIOD));
      }
      member.isListedAsUnreachable = true;
      rotation.add(member);
    }
  }

  /// Notes a member that only a new generation can bring back, although a peer reports it alive.
  void onOverruled(MemberUpdate update, Consumer<? super Effect> out) {
    Member member =
        members.downCount() > 0 && update.liveness() == Liveness.ALIVE
            ? members.find(update.member().actor())
            : null;
    if (member == null || member.isActive() || !member.identity().equals(update.member())) {
      return;
    }
    if (member.isStoredAsDown) {
      member.isStoredAsDown = false;
      member.markFailed();
      listIfUnreachable(member, recent, out);
    }
    if (member.isListedAsUnreachable && disputed.size() < DISPUTED_MAX) {
      disputed.add(member);
    }
  }

  /// Returns whether a member that was stored as down has returned since the last call. This node may
  /// have restarted during a partition, and its peers' lists then show which others are alive.
  boolean takeStoredMemberReturned() {
    boolean result = hasStoredMemberReturned;
    hasStoredMemberReturned = false;
    return result;
  }

  /// Called when this node learns that it was declared down, which suggests that a partition has
  /// ended. Members that only this node has declared down would otherwise not find out.
  void onDeclaredDown() {
    hasReconnected = true;
    credit = Math.max(credit, BURST_MAX);
  }

  boolean takeReconnected() {
    boolean result = hasReconnected;
    hasReconnected = false;
    return result;
  }

  private int size() {
    return recent.list.size() + old.list.size();
  }

  /// Handles [TimerKey.Reconnect].
  void announce(Consumer<? super Effect> out) {
    updateLists();
    credit = Math.min(credit, CREDIT_PER_RETURN * size());
    if (size() == 0) {
      return;
    }
    out.accept(new StartTimer(new TimerKey.Reconnect(), PERIOD));

    updateSideSize();
    var chosen = new LinkedHashSet<Member>();
    int count = Math.min(credit, Math.min(size(), burstMax()));
    credit -= count;
    while (!disputed.isEmpty() && chosen.size() < burstMax()) {
      chosen.add(disputed.removeFirst());
    }
    for (Rotation each : List.of(recent, old)) {
      for (int left = each.list.size(); left > 0 && chosen.size() < count; left--) {
        chosen.add(each.next());
      }
    }
    if (chosen.isEmpty()) {
      double dice = random.nextDouble();
      if (dice
          < Math.min(
              recent.share(), PROBABILITY_MAX - Math.min(old.share(), OLD_PROBABILITY_MIN))) {
        chosen.add(recent.next());
      } else if (dice < Math.min(recent.share() + old.share(), PROBABILITY_MAX)) {
        chosen.add(old.next());
      }
    }
    chosen.forEach(member -> sender.send(member, new SwimBody.Announce(), out));
  }

  private void updateSideSize() {
    if (members.neighbors().isSearching()) {
      sideSize = 0; // most active members are on the other side
      sideSizeKeptUntil = periods + SIDE_SIZE_PERIODS;
    } else if (periods > sideSizeKeptUntil || members.activeCount() < sideSize) {
      sideSize = members.activeCount();
    }
  }

  /// A member needs only one announcement from the whole cluster. If few nodes are on this side,
  /// each must send many.
  private int burstMax() {
    return members.neighbors().areAllMembers()
        ? BURST_MAX
        : Math.clamp(
            Math.ceilDiv(ANNOUNCEMENTS_PER_MEMBER * size(), sideSize + 1), BURST_MIN, BURST_MAX);
  }

  private void updateLists() {
    Predicate<Member> isUnlisted =
        member -> {
          member.isListedAsUnreachable = member.isUnreachable() && members.contains(member);
          return !member.isListedAsUnreachable;
        };
    recent.list.removeIf(isUnlisted);
    if (hasRecovery || periods % OLD_SCAN_PERIODS == 0) {
      hasRecovery = false;
      old.list.removeIf(isUnlisted);
    }
    disputed.removeIf(member -> !member.isListedAsUnreachable);
    ageing.removeIf(member -> !member.isListedAsUnreachable);
    if (++periods % RECENT_PERIODS == 0) {
      recent.list.removeIf(ageing::contains);
      ageing.forEach(old::add);
      ageing.clear();
      ageing.addAll(recent.list);
    }
  }
}
