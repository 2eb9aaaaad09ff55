package dev.verdigris.consul;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Uses a Consul blocking query to detect changes to this host's services or checks.
///
/// The agent's own lists do not support blocking queries. The catalog does, and the agent copies
/// each change to it immediately. The catalog therefore signals when to poll, and the agent
/// supplies the data. Not thread-safe.
final class CatalogWatch {
  /// The `wait` parameter of the query. Consul adds up to 1/16 of it as jitter.
  static final Duration WAIT = Duration.ofSeconds(60);

  private static final Duration GRACE = Duration.ofSeconds(10);

  /// The backoff after Consul rejects the query, for example because the token may not read the
  /// catalog.
  static final Duration BACKOFF_AFTER_REJECTION = Duration.ofMinutes(5);

  /// The backoff after any other failure, for example when Consul's servers have no leader.
  static final Duration BACKOFF_AFTER_FAILURE = Duration.ofSeconds(10);

  private static final int SERVER_ERROR = 500;

  private final ConsulClient consul;
  private final String path;
  private final String idField;
  private final Runnable onChange;
  private @Nullable CompletableFuture<ConsulResponse> pending;
  private long index;
  private Instant backoffUntil = Instant.MIN;

  /// @param path the endpoint path, without the trailing host name
  /// @param idField a field that is never empty. Filtering for an empty value yields a response
  ///     with an index but no entries
  /// @param onChange called on any thread when something may have changed
  CatalogWatch(ConsulClient consul, String path, String idField, Runnable onChange) {
    this.consul = consul;
    this.path = path;
    this.idField = idField;
    this.onChange = onChange;
  }

  /// Consumes the response, if one has arrived.
  ///
  /// @return whether something may have changed. The caller must poll after this call, because the
  ///     next response reports only later changes
  boolean consumeChange(Instant now) {
    if (pending == null || !pending.isDone()) {
      return false;
    }
    handleResponse(pending, now);
    pending = null;
    return true;
  }

  /// Starts a blocking query, unless one is already pending.
  ///
  /// @param host the name of this host in Consul
  /// @return whether changes will be detected
  boolean start(String host, Instant now) {
    if (pending == null && !now.isBefore(backoffUntil)) {
      var parameters = new LinkedHashMap<String, String>();
      parameters.put("filter", idField + " == \"\"");
      if (index > 0) {
        parameters.put("index", Long.toString(index));
        parameters.put("wait", WAIT.toSeconds() + "s");
      }
      pending =
          consul.getAsync(
              path + ConsulClient.encode(host),
              parameters,
              WAIT.plus(WAIT.dividedBy(16)).plus(GRACE));
      pending.whenComplete((_, _) -> onChange.run());
    }
    return pending != null && index > 0;
  }

  /// Updates the index. If the index has decreased, Consul's servers were reset and the watch
  /// starts over.
  private void handleResponse(CompletableFuture<ConsulResponse> completed, Instant now) {
    ConsulResponse response = completed.isCompletedExceptionally() ? null : completed.join();
    if (response != null && response.status() == ConsulResponse.OK && response.index() > 0) {
      index = response.index() < index ? 0 : response.index();
    } else {
      index = 0;
      backoffUntil =
          now.plus(
              response == null || response.status() >= SERVER_ERROR
                  ? BACKOFF_AFTER_FAILURE
                  : BACKOFF_AFTER_REJECTION);
    }
  }

  void stop() {
    if (pending != null) {
      pending.cancel(true);
    }
  }
}
