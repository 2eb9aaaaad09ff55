package dev.verdigris.consul;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Asks the agent only for checks that fail, or have failed when it was last asked: whatever has
/// got another status is among them.
///
/// An agent with thousands of checks writes these few in a tenth of the time that it takes for all.
/// Which checks are new or gone is not told here. Belongs to one thread.
final class FailingChecksPoller {
  private static final String PATH = "agent/checks";
  private static final String PASSING = "passing";

  /// The agent compares each of its checks with each of these.
  private static final int RECOVERED_MAX = 20;

  private final ConsulClient consul;
  private final Duration timeout;
  private Set<String> failing = Set.of();

  /// @param timeout of each question
  FailingChecksPoller(ConsulClient consul, Duration timeout) {
    this.consul = consul;
    this.timeout = timeout;
  }

  /// Takes from the list of all checks which of them fail.
  void learn(Listing<Check> all) {
    failing = all.only(check -> !check.status().equals(PASSING)).ids();
  }

  /// All that fail now, and those that do no longer, unless these are many.
  ///
  /// @throws IOException if the agent does not say it
  List<Check> ask() throws IOException, InterruptedException {
    Listing<Check> now = ask("Status != `" + PASSING + "`");
    var changed = new ArrayList<Check>(now.entries().values());
    var recovered = new LinkedHashSet<>(failing);
    recovered.removeAll(now.ids());
    recovered.removeIf(id -> id.indexOf('`') >= 0 || id.indexOf('\r') >= 0); // cannot be quoted
    if (!recovered.isEmpty() && recovered.size() <= RECOVERED_MAX) {
      changed.addAll(
          ask(recovered.stream()
                  .map(id -> "CheckID == `" + id + "`")
                  .collect(Collectors.joining(" or ")))
              .entries()
              .values());
    }
    failing = now.ids();
    return changed;
  }

  private Listing<Check> ask(String filter) throws IOException, InterruptedException {
    return Listing.parse(
        consul.await(consul.ask(PATH, Map.of("filter", filter), timeout)), Check::of);
  }
}
