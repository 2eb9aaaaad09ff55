package dev.verdigris.swim;

import static dev.verdigris.model.InvariantViolationError.check;

import dev.verdigris.protocol.Event.DownReason;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Peer;
import java.util.List;

/// Checks the invariants of the member list. Only a bug in this package can violate them; a packet,
/// a stored member or a wrong clock cannot. No check changes the protocol's behavior.
final class MembershipInvariants {
  private MembershipInvariants() {}

  /// Checks the sizes of the indexes, in constant time.
  ///
  /// @param known the number of members, active or down
  static void checkCounts(Members members, int known) {
    check(
        members.activeCount() + members.downCount() == known,
        "every member must be either active or down");
    check(
        members.suspectedCount() >= 0 && members.suspectedCount() <= members.activeCount(),
        "only active members may be suspected");
  }

  /// Checks one change of a member, in constant time.
  static void checkChange(MemberChange change, DownReason reason) {
    MemberUpdate before = change.before();
    check(
        !change.isDown()
            || reason != DownReason.UNRESPONSIVE
            || (before != null && before.liveness() == Liveness.SUSPECT),
        "a verdict must follow a suspicion");
  }

  /// Checks everything that is maintained incrementally against the members themselves, in linear time.
  static void checkAll(Identity self, Members members) {
    List<Member> all = members.all();
    checkCounts(members, all.size());
    List<Peer> peers = members.cachedPeers();
    int active = 0;
    int suspected = 0;
    for (Member member : all) {
      if (member.isActive()) {
        checkActive(self, member, members);
        check(
            peers == null || (active < peers.size() && peers.get(active).equals(member.toPeer())),
            "the list of peers must show the current state of each active member");
        active++;
        suspected += member.liveness() == Liveness.SUSPECT ? 1 : 0;
      }
    }
    check(
        active == members.activeCount()
            && suspected == members.suspectedCount()
            && (peers == null || active == peers.size()),
        "the counts must match the states of the members");
    check(
        members.neighbors().areAsIfChosenNow(),
        "the neighbors must depend only on the set of active members and suspects");
  }

  private static void checkActive(Identity self, Member member, Members members) {
    List<Member> active = members.active();
    check(
        member.setIndex < active.size() && active.get(member.setIndex) == member,
        "an active member must be in the index of active members");
    check(
        member.identity().cluster().equals(self.cluster()),
        "an active member must belong to this node's cluster");
  }
}
