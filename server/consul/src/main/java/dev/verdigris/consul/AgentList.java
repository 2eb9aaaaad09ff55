package dev.verdigris.consul;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Caches the Consul agent's list of services or checks. The list is fetched again only when it may
/// have changed, because a list with thousands of entries is expensive for both sides. Not
/// thread-safe.
final class AgentList<E extends Entry> {
  /// The timeout of a request to the agent, which responds from memory.
  static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

  /// The maximum age of the list after a partial update.
  static final Duration AMENDED_AGE_MAX = Duration.ofSeconds(1);

  private final ConsulClient consul;
  private final String path;
  private final BiFunction<String, Map<?, ?>, E> entry;
  private final Watch watch;
  private @Nullable CompletableFuture<Answer> asked;
  private @Nullable Listing<E> last;
  private Instant readAt = Instant.MIN;
  private boolean isOutdated;
  private boolean isAmended;

  /// @param entryParser creates an entry from its ID and JSON object, or throws
  ///     [MalformedEntryException]
  /// @param watch reports changes
  AgentList(ConsulClient consul, String path, BiFunction<String, Map<?, ?>, E> entry, Watch watch) {
    this.consul = consul;
    this.path = path;
    this.entry = entry;
    this.watch = watch;
  }

  /// Returns whether a change was reported since the list was last requested.
  boolean hasNews(Instant now) {
    isOutdated |= watch.takeNews(now);
    return isOutdated;
  }

  /// Applies entries that were fetched separately. If one of them has changed and none is new, they
  /// are assumed to account for the reported change. Other entries may have changed too, so the
  /// full list is fetched again soon.
  void amend(List<E> some) {
    if (last == null) {
      return;
    }
    Map<String, E> before = last.entries();
    if (some.stream().allMatch(entry -> before.containsKey(entry.id()))
        && some.stream().anyMatch(entry -> !entry.equals(before.get(entry.id())))) {
      last = last.with(some);
      isAmended = true;
      isOutdated = false;
    }
  }

  /// Returns whether the list was partially updated and must be fetched again soon.
  boolean isAmended() {
    return isAmended;
  }

  /// Requests the list from the agent, unless the cached list is still valid.
  ///
  /// @param ageMax the maximum age of the cached list when no change was reported
  void ask(Instant now, Duration ageMax) {
    Duration age = Duration.between(readAt, now);
    if (hasNews(now)
        || last == null
        || age.isNegative()
        || age.compareTo(ageMax) >= 0
        || isAmended && age.compareTo(AMENDED_AGE_MAX) >= 0) {
      last = null;
      isAmended = false;
      isOutdated = false;
      asked = consul.ask(path, Map.of(), ANSWER_TIMEOUT);
      readAt = now;
    }
  }

  /// Returns the list, waiting for the pending request if there is one.
  ///
  /// @throws IOException if the request fails; the next [#refresh] then repeats it
  Listing<E> get() throws IOException, InterruptedException {
    if (last != null) {
      return last;
    }
    if (asked == null) {
      throw new IllegalStateException("refresh() must be called before get()");
    }
    Listing<E> listing = Listing.parse(consul.await(asked), entry);
    asked = null;
    last = listing;
    return listing;
  }

  /// Starts to watch for changes.
  ///
  /// @param host the name of this host in Consul
  /// @return whether changes will be detected
  boolean follow(String host, Instant now) {
    return watch.follow(host, now);
  }

  void stop() {
    watch.stop();
  }
}
