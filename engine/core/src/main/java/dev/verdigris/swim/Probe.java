package dev.verdigris.swim;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Selects the members to probe and tracks the probes of the current period.
///
/// Targets are taken in order from a list of the [Neighbors] that is shuffled after each pass. Each is thus
/// pinged within two passes, and no two nodes keep the same order for long.
final class Probe {
  /// The number of a ping that belongs to no probe.
  static final long UNTIMED = 0;

  private final RandomGenerator random;
  private final List<Member> order = new ArrayList<>();

  /// The neighbors of which `order` is a permutation.
  private List<Member> candidates = List.of();

  private int cursor;
  private long number;
  private final List<Round> rounds = new ArrayList<>();

  Probe(RandomGenerator random) {
    this.random = random;
    // A random start keeps late responses to an earlier run's pings from matching new probes.
    this.number = random.nextInt(1 << 16);
  }

  /// Keeps the order of the remaining candidates, and adds new ones at random positions in this pass.
  private void setCandidates(List<Member> next) {
    candidates = next;
    for (int i = order.size() - 1; i >= 0; i--) {
      if (!next.contains(order.get(i))) {
        order.remove(i);
        cursor -= i < cursor ? 1 : 0;
      }
    }
    for (Member member : next) {
      if (!order.contains(member)) {
        order.add(cursor + random.nextInt(order.size() - cursor + 1), member);
      }
    }
  }

  private Member nextTarget() {
    if (cursor >= order.size()) {
      shuffle();
      cursor = 0;
    }
    return order.get(cursor++);
  }

  private void shuffle() {
    for (int i = order.size() - 1; i > 0; i--) {
      int other = random.nextInt(i + 1);
      order.set(i, order.set(other, order.get(i)));
    }
  }

  /// Returns up to `count` distinct neighbors.
  List<Member> nextTargets(int count, List<Member> neighbors) {
    if (!neighbors.equals(candidates)) {
      setCandidates(neighbors);
    }
    var targets = new ArrayList<Member>(count);
    while (targets.size() < Math.min(count, order.size())) {
      Member next = nextTarget();
      if (!targets.contains(next)) { // A new pass may begin with a target of the last.
        targets.add(next);
      }
    }
    return targets;
  }

  /// Starts probing a target.
  ///
  /// @return the probe number that responses must carry
  long begin(Member target, Moment now) {
    rounds.add(new Round(target.state(), now, ++number));
    return number;
  }

  /// Ends and returns the probes of the current period.
  List<Round> end() {
    List<Round> ended = List.copyOf(rounds);
    rounds.clear();
    return ended;
  }

  /// @return the round-trip time; null if the ack matches no outstanding ping
  @Nullable Duration onAck(ActorId from, long probeNumber, Moment now) {
    Round round = find(probeNumber, from);
    if (round == null || round.directAck) {
      return null;
    }
    round.directAck = true;
    return now.since(round.sentAt);
  }

  /// @return whether the ack belongs to a probe that has had no direct one
  boolean onForwardedAck(ActorId helper, ActorId target, long probeNumber) {
    Round round = find(probeNumber, target);
    if (round == null || !round.helpers.contains(helper)) {
      return false;
    }
    round.indirectAck = true;
    return !round.directAck;
  }

  /// Records that a helper acknowledged a ping request.
  void onHelperAck(ActorId helper, ActorId target, long probeNumber) {
    Round round = find(probeNumber, target);
    if (round != null && round.helpers.contains(helper)) {
      round.acknowledgedHelpers.add(helper);
    }
  }

  private @Nullable Round find(long probeNumber, ActorId target) {
    for (Round round : rounds) {
      if (round.number == probeNumber && round.target().equals(target)) {
        return round;
      }
    }
    return null;
  }

  /// Returns the probes that have received no ack yet.
  List<Round> unanswered() {
    return rounds.stream().filter(round -> !round.isAnswered()).toList();
  }

  /// Returns the number of the latest probe.
  long number() {
    return number;
  }

  /// The probe of one target in one period.
  static final class Round {
    /// The target's state when it was pinged.
    final MemberUpdate pinged;

    final long number;
    private final Moment sentAt;
    private final List<ActorId> helpers = new ArrayList<>();
    private final Set<ActorId> acknowledgedHelpers = new LinkedHashSet<>();
    private boolean indirectProbeSent;
    private boolean directAck;
    private boolean indirectAck;

    private Round(MemberUpdate pinged, Moment sentAt, long number) {
      this.pinged = pinged;
      this.sentAt = sentAt;
      this.number = number;
    }

    ActorId target() {
      return pinged.member().actor();
    }

    /// Records the helpers, possibly none, that were asked to ping the target.
    void recordHelpers(List<Member> selected) {
      selected.forEach(helper -> helpers.add(helper.actor()));
      indirectProbeSent = true;
    }

    boolean isAnswered() {
      return directAck || indirectAck;
    }

    boolean hasHelperAck() {
      return !acknowledgedHelpers.isEmpty();
    }

    /// Returns whether the target failed to respond both directly and indirectly.
    boolean isFailed() {
      return indirectProbeSent && !isAnswered();
    }

    /// Returns how much a failed probe worsens the local health score: one per helper that did not
    /// acknowledge the request, or one if there were no helpers.
    int localHealthPenalty() {
      return helpers.isEmpty() ? 1 : helpers.size() - acknowledgedHelpers.size();
    }
  }
}
