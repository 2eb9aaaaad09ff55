package dev.verdigris.swim;

import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.time.Moment;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Corrects the member list that a node has restored from an earlier run.
///
/// The node compares its list with those of the first neighbors that respond. A stored member that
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
  private final Set<Member> doubted = new LinkedHashSet<>();
  private Moment doubtedAt = Moment.START;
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
    if (doubted.contains(from) && restored.contains(from.identity())) {
      doubted.clear();
    }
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
    if (!isOnlyStored(member) || !doubted.add(member)) {
      return false;
    }
    doubtedAt = doubted.size() == 1 ? now : doubtedAt;
    if (doubted.size() <= SAMPLE_SIZE) {
      sender.send(member, new SwimBody.Ping(Probe.UNTIMED), out);
    }
    return true;
  }

  private boolean isOnlyStored(Member member) {
    return member.isActive() && !member.contactedDirectly && restored.contains(member.identity());
  }

  void endPeriod(Moment now, Consumer<? super Effect> out) {
    if (!doubted.isEmpty() && now.isAfter(doubtedAt.plus(config.probing().period()))) {
      doubted.stream()
          .filter(this::isOnlyStored)
          .forEach(each -> updater.markFailedWithoutGossip(each, out));
      doubted.clear();
    }
    if (!compared.isEmpty() && ++periods == PERIODS) {
      restored = new HashSet<>();
      compared.clear();
      doubted.clear();
    }
  }
}
