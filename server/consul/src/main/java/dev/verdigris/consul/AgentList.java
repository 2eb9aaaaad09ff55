package dev.verdigris.consul;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// All services of the Consul agent, or all checks, read again only when they may have changed:
/// with thousands of them that takes both sides some time. Belongs to one thread.
final class AgentList<E extends Entry> {
  /// Of a question to the agent, which has the answer in its memory.
  static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

  /// How old the list may be if some entries have been amended since.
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

  /// @param entry makes one of an id and what Consul says of it, or throws [Malformed]
  /// @param watch tells of changes
  AgentList(ConsulClient consul, String path, BiFunction<String, Map<?, ?>, E> entry, Watch watch) {
    this.consul = consul;
    this.path = path;
    this.entry = entry;
    this.watch = watch;
  }

  /// Whether somebody has told of a change since the agent was last asked.
  boolean hasNews(Instant now) {
    isOutdated |= watch.takeNews(now);
    return isOutdated;
  }

  /// Takes over entries that the agent was asked for alone. If one of them has changed and none
  /// is new, that is what the news were about. Others may have changed too, so the agent is asked
  /// for all soon.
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

  /// Whether the agent is to be asked soon.
  boolean isAmended() {
    return isAmended;
  }

  /// Asks the agent, unless what it said is good still.
  ///
  /// @param ageMax how old that may be though nobody has told of a change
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

  /// What it said.
  ///
  /// @throws IOException if it has nothing to say; then it is asked again the next time
  Listing<E> get() throws IOException, InterruptedException {
    if (last != null) {
      return last;
    }
    if (asked == null) {
      throw new IllegalStateException("nobody has asked");
    }
    Listing<E> listing = Listing.parse(consul.await(asked), entry);
    asked = null;
    last = listing;
    return listing;
  }

  /// Has changes noticed from now on.
  ///
  /// @param host what Consul calls this host
  /// @return whether they will be
  boolean follow(String host, Instant now) {
    return watch.follow(host, now);
  }

  void stop() {
    watch.stop();
  }
}
