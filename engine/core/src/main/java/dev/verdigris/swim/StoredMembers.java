package dev.verdigris.swim;

import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.time.Moment;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Corrects the member list that a node has restored from an earlier run.
///
/// The node compares its list with those of the first neighbors that respond or ping it. A stored member that
/// one of them omits has probably failed meanwhile. But that neighbor's list may be incomplete, so the
/// node pings a sample of such members. If none responds, it marks all of them down, without gossip.
final class StoredMembers {

  private static final int SAMPLE_SIZE = 4;

  /// After this many periods with a peer, the remaining members are like any other.
  private static final int PERIODS = 10;

  private final SwimConfig config;
  private final Members members;
  private final MemberComparison comparison;
  private final MembershipUpdater updater;
  private final PacketSender sender;

  /// The restored identities. Empty once the list has been corrected.
  private Set<Identity> restored = new HashSet<>();

  private final Set<Member> compared = new HashSet<>();

  /// Since when each member is in doubt. Each waits for a whole period, because it may have just left,
  /// and gossip then reports that.
  private final Map<Member, Moment> doubted = new LinkedHashMap<>();

  private int periods;

  StoredMembers(
      SwimConfig config,
      Members members,
      MemberComparison comparison,
      MembershipUpdater updater,
      PacketSender sender) {
    this.config = config;
    this.members = members;
    this.comparison = comparison;
    this.updater = updater;
    this.sender = sender;
  }

  /// Does nothing if two periods probe all restored members anyway.
  void start() {
    if (members.activeCount() > 2 * config.probing().targets()) {
      members.active().forEach(member -> restored.add(member.identity()));
    }
  }

  void onAck(Member from, Consumer<? super Effect> out) {
    if (doubted.containsKey(from) && restored.contains(from.identity())) {
      doubted.clear();
    }
    compareWith(from, out);
  }

  /// Reports a ping. If most stored neighbors have failed, the new ones find this node first.
  void onPing(Identity from, Consumer<? super Effect> out) {
    Member member = restored.isEmpty() ? null : members.find(from.actor());
    if (member != null) {
      compareWith(member, out);
    }
  }

  private void compareWith(Member from, Consumer<? super Effect> out) {
    if (!restored.isEmpty()
        && compared.size() < config.joining().announceFanout()
        && compared.add(from)) {
      comparison.request(List.of(from), out);
    }
  }

  /// Reports a member that a neighbor does not list.
  ///
  /// @return whether it is known only from the stored list, and was not in doubt yet
  boolean doubt(Member member, Moment now, Consumer<? super Effect> out) {
    if (!isOnlyStored(member) || doubted.putIfAbsent(member, now) != null) {
      return false;
    }
    if (doubted.size() <= SAMPLE_SIZE) {
      sender.send(member, new SwimBody.Ping(Probe.UNTIMED), out);
    }
    return true;
  }

  private boolean isOnlyStored(Member member) {
    return member.isActive() && !member.contactedDirectly && restored.contains(member.identity());
  }

  void endPeriod(Moment now, Consumer<? super Effect> out) {
    for (var all = doubted.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<Member, Moment> each = all.next();
      if (now.isAfter(each.getValue().plus(config.probing().period()))) {
        if (isOnlyStored(each.getKey())) {
          updater.markFailedWithoutGossip(each.getKey(), out);
        }
        all.remove();
      }
    }
    if (!compared.isEmpty() && ++periods == PERIODS) {
      restored = new HashSet<>();
      compared.clear();
      doubted.clear();
    }
  }
}
