package dev.verdigris.bench.receiver;

import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What the other hosts change per second, and how many live queries follow that on the receiver.
public record Load(int rows, int registrations, int statusChanges, int queries) {
  public static final Load IDLE = new Load(0, 0, 0, 0);

  private static final List<String> NAMES = List.of("rows", "registrations", "status", "queries");
  private static final Pattern PART =
      Pattern.compile("(" + String.join("|", NAMES) + ")=(\\d{1,4})");

  /// Parses a [#label].
  ///
  /// @throws IllegalArgumentException if it is not one
  public static Load parse(String label) {
    if (label.equals(IDLE.label())) {
      return IDLE;
    }
    var numbers = new int[NAMES.size()];
    for (String part : label.split("\\+", -1)) {
      Matcher matcher = PART.matcher(part);
      if (!matcher.matches()) {
        throw new IllegalArgumentException(
            "invalid load "
                + label
                + "; write idle, or numbers below 10000 as in"
                + " rows=200+registrations=5+status=20+queries=10");
      }
      numbers[NAMES.indexOf(matcher.group(1))] = Integer.parseInt(matcher.group(2));
    }
    return new Load(numbers[0], numbers[1], numbers[2], numbers[3]);
  }

  /// Returns the form on the command line, such as `rows=200+queries=10`.
  String label() {
    List<Integer> numbers = List.of(rows, registrations, statusChanges, queries);
    var label = new StringJoiner("+").setEmptyValue("idle");
    for (int i = 0; i < NAMES.size(); i++) {
      if (numbers.get(i) > 0) {
        label.add(NAMES.get(i) + "=" + numbers.get(i));
      }
    }
    return label.toString();
  }

  int changesPerSecond() {
    return rows + registrations + statusChanges;
  }

  public boolean needsDiscovery() {
    return registrations + statusChanges > 0;
  }
}
