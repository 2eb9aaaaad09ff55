package dev.verdigris.consul;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Waits with a blocking query until something has changed that Consul knows of this node.
///
/// An agent lets nobody wait for its own lists of services and checks, but for the catalog's, into
/// which it takes each change at once. So the catalog says when to look, and the agent what there
/// is. Belongs to one thread.
final class Watch {
  /// Consul adds up to a sixteenth.
  static final Duration WAIT = Duration.ofSeconds(60);

  private static final Duration GRACE = Duration.ofSeconds(10);

  /// After a refusal, as when a token may not read the catalog.
  static final Duration REST_WHEN_REFUSED = Duration.ofMinutes(5);

  /// After anything else, as when Consul's servers have no leader.
  static final Duration REST_WHEN_AWAY = Duration.ofSeconds(10);

  private static final int SERVER_ERROR = 500;

  private final ConsulClient consul;
  private final String path;
  private final String id;
  private final Runnable news;
  private @Nullable CompletableFuture<Answer> asked;
  private long index;
  private Instant restsUntil = Instant.MIN;

  /// @param path without the host at its end
  /// @param id the name of a field that is never empty: the answer shall have an index, and no
  ///     entries
  /// @param news is called on any thread when there may be some
  Watch(ConsulClient consul, String path, String id, Runnable news) {
    this.consul = consul;
    this.path = path;
    this.id = id;
    this.news = news;
  }

  /// Takes the answer, if there is one.
  ///
  /// @return whether something may have changed; to be looked at after this, since only what
  ///     changes from now on is told by the next answer
  boolean takeNews(Instant now) {
    if (asked == null || !asked.isDone()) {
      return false;
    }
    take(asked, now);
    asked = null;
    return true;
  }

  /// Waits for the next change, unless it does already.
  ///
  /// @param host what Consul calls this host
  /// @return whether changes will be noticed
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

  /// An index that goes back is of servers that have begun anew, and so do we.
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
