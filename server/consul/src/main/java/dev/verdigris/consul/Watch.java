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
final class Watch {
  /// The `wait` parameter of the query. Consul adds up to 1/16 of it as jitter.
  static final Duration WAIT = Duration.ofSeconds(60);

  private static final Duration GRACE = Duration.ofSeconds(10);

  /// The backoff after Consul rejects the query, for example because the token may not read the
  /// catalog.
  static final Duration REST_WHEN_REFUSED = Duration.ofMinutes(5);

  /// The backoff after any other failure, for example when Consul's servers have no leader.
  static final Duration REST_WHEN_AWAY = Duration.ofSeconds(10);

  private static final int SERVER_ERROR = 500;

  private final ConsulClient consul;
  private final String path;
  private final String id;
  private final Runnable news;
  private @Nullable CompletableFuture<Answer> asked;
  private long index;
  private Instant restsUntil = Instant.MIN;

  /// @param path the endpoint path, without the trailing host name
  /// @param idField a field that is never empty. Filtering for an empty value yields a response
  ///     with an index but no entries
  /// @param onChange called on any thread when something may have changed
  Watch(ConsulClient consul, String path, String id, Runnable news) {
    this.consul = consul;
    this.path = path;
    this.id = id;
    this.news = news;
  }

  /// Consumes the response, if one has arrived.
  ///
  /// @return whether something may have changed. The caller must poll after this call, because the
  ///     next response reports only later changes
  boolean takeNews(Instant now) {
    if (asked == null || !asked.isDone()) {
      return false;
    }
    take(asked, now);
    asked = null;
    return true;
  }

  /// Starts a blocking query, unless one is already pending.
  ///
  /// @param host the name of this host in Consul
  /// @return whether changes will be detected
  boolean follow(String host, Instant now) {
    if (asked == null && !now.isBefore(restsUntil)) {
      var parameters = new LinkedHashMap<String, String>();
      parameters.put("filter", id + " == \"\"");
      if (index > 0) {
        parameters.put("index", Long.toString(index));
        parameters.put("wait", WAIT.toSeconds() + "s");
      }
      asked =
          consul.ask(
              path + ConsulClient.encoded(host),
              parameters,
              WAIT.plus(WAIT.dividedBy(16)).plus(GRACE));
      asked.whenComplete((_, _) -> news.run());
    }
    return asked != null && index > 0;
  }

  /// Updates the index. If the index has decreased, Consul's servers were reset and the watch
  /// starts over.
  private void take(CompletableFuture<Answer> answered, Instant now) {
    Answer answer = answered.isCompletedExceptionally() ? null : answered.join();
    if (answer != null && answer.status() == Answer.OK && answer.index() > 0) {
      index = answer.index() < index ? 0 : answer.index();
    } else {
      index = 0;
      restsUntil =
          now.plus(
              answer == null || answer.status() >= SERVER_ERROR
                  ? REST_WHEN_AWAY
                  : REST_WHEN_REFUSED);
    }
  }

  void stop() {
    if (asked != null) {
      asked.cancel(true);
    }
  }
}
