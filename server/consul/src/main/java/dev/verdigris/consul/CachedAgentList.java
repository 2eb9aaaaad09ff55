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
final class CachedAgentList<E extends Entry> {
  /// The timeout of a request to the agent, which responds from memory.
  static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);

  /// The maximum age of the list after a partial update.
  static final Duration PATCHED_AGE_MAX = Duration.ofSeconds(1);

  private final ConsulClient consul;
  private final String path;
  private final BiFunction<String, AgentEntry, E> entryParser;
  private final CatalogWatch watch;
  private @Nullable CompletableFuture<ConsulResponse> pending;
  private @Nullable Listing<E> cached;
  private Instant readAt = Instant.MIN;
  private boolean isOutdated;
  private boolean isPatched;

  /// @param entryParser creates an entry from its ID and JSON object, or throws
  ///     [MalformedEntryException]
  /// @param watch reports changes
  CachedAgentList(
      ConsulClient consul,
      String path,
      BiFunction<String, AgentEntry, E> entryParser,
      CatalogWatch watch) {
    this.consul = consul;
    this.path = path;
    this.entryParser = entryParser;
    this.watch = watch;
  }

  /// Returns whether a change was reported since the list was last requested.
  boolean hasChanged(Instant now) {
    isOutdated |= watch.consumeChange(now);
    return isOutdated;
  }

  /// Applies entries that were fetched separately. If one of them has changed and none is new, they
  /// are assumed to account for the reported change. Other entries may have changed too, so the
  /// full list is fetched again soon.
  void patch(List<E> entries) {
    if (cached == null) {
      return;
    }
    Map<String, E> before = cached.entries();
    if (entries.stream().allMatch(entry -> before.containsKey(entry.id()))
        && entries.stream().anyMatch(entry -> !entry.equals(before.get(entry.id())))) {
      cached = cached.with(entries);
      isPatched = true;
      isOutdated = false;
    }
  }

  /// Returns whether the list was partially updated and must be fetched again soon.
  boolean isPatched() {
    return isPatched;
  }

  /// Requests the list from the agent, unless the cached list is still valid.
  ///
  /// @param ageMax the maximum age of the cached list when no change was reported
  void refresh(Instant now, Duration ageMax) {
    Duration age = Duration.between(readAt, now);
    if (hasChanged(now)
        || cached == null
        || age.isNegative()
        || age.compareTo(ageMax) >= 0
        || isPatched && age.compareTo(PATCHED_AGE_MAX) >= 0) {
      cached = null;
      isPatched = false;
      isOutdated = false;
      pending = consul.getAsync(path, Map.of(), RESPONSE_TIMEOUT);
      readAt = now;
    }
  }

  /// Returns the list, waiting for the pending request if there is one.
  ///
  /// @throws IOException if the request fails; the next [#refresh] then repeats it
  Listing<E> get() throws IOException, InterruptedException {
    if (cached != null) {
      return cached;
    }
    if (pending == null) {
      throw new IllegalStateException("refresh() must be called before get()");
    }
    Listing<E> listing = Listing.parse(consul.await(pending), entryParser);
    pending = null;
    cached = listing;
    return listing;
  }

  /// Starts to watch for changes.
  ///
  /// @param host the name of this host in Consul
  /// @return whether changes will be detected
  boolean startWatching(String host, Instant now) {
    return watch.start(host, now);
  }

  void stop() {
    watch.stop();
  }
}
