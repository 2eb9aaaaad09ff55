package dev.verdigris.migration;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// A question to which Consul and the node give different answers. An answer is a set of items,
/// such as the records of a DNS response.
record Difference(String question, Set<String> inConsul, Set<String> inNode) {
  /// The time in which a change is expected to reach the other side.
  static final Duration SETTLE_TIME = Duration.ofSeconds(2);

  private static final int ROUNDS = 3;

  /// Asks both sides once.
  interface Round {
    /// @param isOpen selects the questions that are needed. The others may be skipped
    List<Difference> ask(Predicate<String> isOpen) throws IOException, InterruptedException;
  }

  /// An item that only one side has.
  private record Surplus(String item, boolean isInConsul) {}

  /// Compares answers that have one item each, by question.
  static List<Difference> between(Map<String, String> consul, Map<String, String> node) {
    var questions = new TreeSet<>(consul.keySet());
    questions.addAll(node.keySet());
    return questions.stream()
        .map(each ->
            new Difference(
                each,
                Set.of(consul.getOrDefault(each, "nothing")),
                Set.of(node.getOrDefault(each, "nothing"))))
        .filter(each -> !each.inConsul.equals(each.inNode))
        .toList();
  }

  /// Returns the differences in which the same side lacks the same item in several rounds. So
  /// instances may come, go and change their status meanwhile.
  static List<String> lasting(Round round, Duration pause)
      throws IOException, InterruptedException {
    var open = new TreeMap<String, Set<Surplus>>();
    List<Difference> found = round.ask(_ -> true);
    found.forEach(each -> open.put(each.question, each.surplus()));
    for (int i = 1; i < ROUNDS && !found.isEmpty(); i++) {
      Thread.sleep(pause);
      Map<String, Set<Surplus>> before = Map.copyOf(open);
      open.clear();
      found = new ArrayList<>();
      for (Difference each : round.ask(before::containsKey)) {
        Set<Surplus> surplus = each.surplus();
        surplus.retainAll(before.getOrDefault(each.question, Set.of()));
        if (!surplus.isEmpty()) {
          open.put(each.question, surplus);
          found.add(each);
        }
      }
    }
    return found.stream().map(Difference::toString).toList();
  }

  private Set<Surplus> surplus() {
    var all = new HashSet<Surplus>();
    inConsul.forEach(item -> all.add(new Surplus(item, true)));
    inNode.forEach(item -> all.add(new Surplus(item, false)));
    all.removeIf(each -> isOnBothSides(each.item));
    return all;
  }

  private boolean isOnBothSides(String item) {
    return inConsul.contains(item) && inNode.contains(item);
  }

  @Override
  public String toString() {
    return question + ": Consul has " + describe(inConsul) + "; Verdigris has " + describe(inNode);
  }

  /// Lists the differing items first, because a long answer is cut.
  private String describe(Set<String> answer) {
    return Report.some(
        answer.stream()
            .sorted(Comparator.comparing(this::isOnBothSides).thenComparing(item -> item))
            .toList());
  }
}
