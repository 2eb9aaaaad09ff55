package dev.verdigris.migration;

import java.util.Collection;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The output of a step of a move. Names come from Consul's clients, so control characters are replaced.
record Report(Consumer<String> out) {
  private static final int LISTED_MAX = 5;

  void line(String text) {
    out.accept(text.replaceAll("\\p{Cc}", "?"));
  }

  /// Returns the first few of some names.
  static String some(Collection<String> names) {
    String first = names.stream().limit(LISTED_MAX).collect(Collectors.joining(", "));
    return names.size() > LISTED_MAX
        ? first + " and " + (names.size() - LISTED_MAX) + " more"
        : first;
  }
}
