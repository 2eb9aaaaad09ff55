package dev.verdigris.swim;

import dev.verdigris.protocol.Liveness;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// Remembers the helpers that reach a member which this node cannot reach directly.
///
/// If two of three zones lose their link, only the third can help. Three random helpers then miss it
/// in 30 % of the probes, and every node would be suspected again and again.
final class Detours {
  /// At this limit, the member that was probed longest ago is forgotten.
  private static final int MEMBERS_MAX = 64;

  private final int helpers;
  private final Members members;
  private final RandomGenerator random;

  /// The helpers that have forwarded an ack in the latest probe of each member.
  private final LinkedHashMap<Member, List<Member>> byTarget = new LinkedHashMap<>();

  Detours(int helpers, Members members, RandomGenerator random) {
    this.helpers = helpers;
    this.members = members;
    this.random = random;
  }

  /// @return whether this is the first helper that has reached the target in its probe
  boolean onForwardedAck(Member target, Member helper) {
    List<Member> known = byTarget.computeIfAbsent(target, _ -> new ArrayList<>());
    if (known.size() < helpers && !known.contains(helper)) {
      known.add(helper);
    }
    if (byTarget.size() > MEMBERS_MAX) {
      byTarget.pollFirstEntry();
    }
    return known.size() == 1;
  }

  void onDirectAck(Member target) {
    byTarget.remove(target);
    // A member that is no neighbor is not probed again, so it says nothing about the links any
    // more.
    byTarget.keySet().removeIf(member -> !members.neighbors().contains(member));
  }

  /// Returns random helpers for a target. While a link is broken, it adds as many that have reached
  /// this target or another one, or twice as many random ones for each of those that it lacks.
  List<Member> chooseHelpers(Member target) {
    List<Member> usual = members.neighbors().helpersFor(target, helpers, random);
    if (byTarget.isEmpty()) {
      return usual;
    }
    var proven = new LinkedHashSet<>(byTarget.getOrDefault(target, List.of()));
    byTarget.remove(target);
    byTarget.sequencedValues().reversed().forEach(proven::addAll);
    Predicate<Member> isUsable =
        each ->
            !each.equals(target)
                && each.liveness() == Liveness.ALIVE
                && !byTarget.containsKey(each);
    var chosen = new LinkedHashSet<>(proven.stream().filter(isUsable).limit(helpers).toList());
    int lacking = helpers - chosen.size();
    chosen.addAll(usual);
    chosen.addAll(
        members.neighbors().sample(Integer.MAX_VALUE, random).stream()
            .filter(each -> isUsable.test(each) && !chosen.contains(each))
            .limit(2L * lacking)
            .toList());
    return List.copyOf(chosen);
  }
}
