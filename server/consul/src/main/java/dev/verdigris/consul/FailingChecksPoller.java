package dev.verdigris.consul;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Fetches only the checks that are failing now or were failing at the last poll. This set contains
/// every check whose status has changed.
///
/// An agent with thousands of checks returns these few in a tenth of the time needed for the full
/// list. Added and removed checks are not detected here. Not thread-safe.
final class FailingChecksPoller {
  private static final String PATH = "agent/checks";
  private static final String PASSING = "passing";

  /// Limits the size of the filter, because the agent compares each of its checks with every ID in
  /// it.
  private static final int RECOVERED_MAX = 20;

  private final ConsulClient consul;
  private final Duration timeout;
  private Set<String> failing = Set.of();

  /// @param timeout the timeout of each request
  FailingChecksPoller(ConsulClient consul, Duration timeout) {
    this.consul = consul;
    this.timeout = timeout;
  }

  /// Updates the set of failing checks from the full list.
  void updateFailing(Listing<Check> all) {
    failing = all.filter(check -> !check.status().equals(PASSING)).ids();
  }

  /// Returns the failing checks, plus the recovered ones unless there are too many.
  ///
  /// @throws IOException if a request fails
  List<Check> fetch() throws IOException, InterruptedException {
    Listing<Check> current = fetch("Status != `" + PASSING + "`");
    var changed = new ArrayList<Check>(current.entries().values());
    var recovered = new LinkedHashSet<>(failing);
    recovered.removeAll(current.ids());
    // cannot be quoted in a filter
    recovered.removeIf(id -> id.indexOf('`') >= 0 || id.indexOf('\r') >= 0);
    if (!recovered.isEmpty() && recovered.size() <= RECOVERED_MAX) {
      changed.addAll(
          fetch(
                  recovered.stream()
                      .map(id -> "CheckID == `" + id + "`")
                      .collect(Collectors.joining(" or ")))
              .entries()
              .values());
    }
    failing = current.ids();
    return changed;
  }

  private Listing<Check> fetch(String filter) throws IOException, InterruptedException {
    return Listing.parse(
        consul.await(consul.getAsync(PATH, Map.of("filter", filter), timeout)), Check::of);
  }
}
