package dev.verdigris.bench.crowd;

import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Message;
import java.util.HashSet;
import java.util.Set;

/// Counts the crowd's verdicts on the running agent. A verdict counts once, however many members
/// adopt it. Not thread-safe.
final class VerdictsOnAgent {
  private record Suspicion(Timestamp generation, long incarnation) {}

  private final NodeAddress agent;
  private final Set<Suspicion> suspicions = new HashSet<>();
  private final Set<Timestamp> declaredDown = new HashSet<>();
  private Timestamp startedAt = Timestamp.ZERO;
  private Verdicts count = Verdicts.NONE;

  VerdictsOnAgent(NodeAddress agent) {
    this.agent = agent;
  }

  /// Ignores verdicts on earlier generations from now on, because their process has ended.
  void onAgentStarting(Timestamp now) {
    startedAt = now;
  }

  /// Finds suspicions in a member's packet. An event does not have their incarnation.
  void onSent(Message.SwimPacket packet) {
    for (MemberUpdate update : packet.updates()) {
      if (update.liveness() == Liveness.SUSPECT
          && isRunningAgent(update.member())
          && suspicions.add(new Suspicion(update.member().generation(), update.incarnation()))) {
        count = count.plus(1, 0);
      }
    }
  }

  void onEvent(Event event) {
    if (event instanceof Event.MemberDown(var member, var reason)
        && reason == Event.DownReason.UNRESPONSIVE
        && isRunningAgent(member)
        && declaredDown.add(member.generation())) {
      count = count.plus(0, 1);
    }
  }

  private boolean isRunningAgent(Identity member) {
    return member.address().equals(agent) && member.generation().isAfter(startedAt);
  }

  /// Returns the verdicts since the last call.
  Verdicts take() {
    Verdicts taken = count;
    count = Verdicts.NONE;
    return taken;
  }
}
