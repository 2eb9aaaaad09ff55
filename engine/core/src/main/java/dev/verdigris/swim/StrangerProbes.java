package dev.verdigris.swim;

import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.SwimBody;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Chooses the members that this node probes although they are not its [Neighbors]. Each such probe
/// costs a handshake, so it needs one of three reasons:
///
/// - A neighbor does not list the member as active, so this node may have missed its end.
/// - The member's distance is unknown, and so is that of its latency zone.
/// - It is the member's turn in a slow random survey, which finds changed distances and broken links.
///
/// A member is pinged one period before its probe. That opens the connection, so that the probe
/// measures one round trip and needs no more time than that of a neighbor.
final class StrangerProbes {
  private static final int PERIODS_PER_SURVEY = 10;

  private final int perPeriod;
  private final Members members;
  private final Probe probe;
  private final PacketSender sender;
  private final RandomGenerator random;

  /// The members that a neighbor does not list, and that have not been pinged since.
  private final LinkedHashSet<Member> doubted = new LinkedHashSet<>();

  /// The doubted members that were pinged in this period.
  private final List<Member> verifying = new ArrayList<>();

  /// All members that were pinged in this period.
  private List<Member> pinged = List.of();

  private int periods;

  StrangerProbes(
      int perPeriod, Members members, Probe probe, PacketSender sender, RandomGenerator random) {
    this.perPeriod = perPeriod;
    this.members = members;
    this.probe = probe;
    this.sender = sender;
    this.random = random;
  }

  /// Schedules a probe of an active member that a neighbor does not list.
  void doubt(Member member) {
    if (!members.neighbors().contains(member)) {
      doubted.add(member);
    }
  }

  /// If a doubted member responds, the neighbor's list is the incomplete one, as on a node that is
  /// still joining. The other doubts are then dropped until the next comparison.
  void onAck(Member from) {
    if (verifying.contains(from)) {
      doubted.clear();
    }
  }

  /// Starts a period by pinging the targets of the next one.
  ///
  /// @return the targets of this period
  List<Member> startPeriod(Consumer<? super Effect> out) {
    List<Member> targets = pinged.stream().filter(this::isStranger).toList();
    var next = new LinkedHashSet<Member>();
    verifying.clear();
    while (!doubted.isEmpty() && verifying.size() < perPeriod) {
      Member member = doubted.removeFirst();
      if (isStranger(member)) {
        verifying.add(member);
      }
    }
    next.addAll(verifying);
    if (!members.neighbors().areAllMembers()) {
      boolean isSurveyDue = ++periods % PERIODS_PER_SURVEY == 0;
      for (Member member : members.sampleActive(perPeriod, null, random)) {
        if (isStranger(member) && (isSurveyDue || member.distance() == null)) {
          next.add(member);
          isSurveyDue = false;
        }
      }
    }
    targets.forEach(next::remove);
    pinged = List.copyOf(next);
    pinged.forEach(member -> sender.send(member, new SwimBody.Ping(probe.number()), out));
    return targets;
  }

  private boolean isStranger(Member member) {
    return member.isActive() && members.contains(member) && !members.neighbors().contains(member);
  }
}
