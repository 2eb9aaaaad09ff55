package dev.verdigris.live;

import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.ChangeSource;
import dev.verdigris.store.Feed;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.WriteSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The two snapshots that the engine compares, and the feed of the writes between them. Guarded by
/// the engine's lock.
final class SnapshotPair implements AutoCloseable {
  /// The delay between attempts to register with the writer while its queue is full.
  private static final long BUSY_PAUSE_NANOS = 5_000_000;

  /// The page cache size of each snapshot. It holds the pages of a few thousand scattered rows, such
  /// as the machines of one host. SQLite clears the cache for each newer snapshot, so only bulk
  /// changes fill it.
  private static final int CACHE_KIB = MemoryPlan.PROCESS.scaleCacheKib(16 * 1024);

  private final ChangeSource store;
  private final LiveThread live;
  private Snapshot before;
  private Snapshot after;
  private @Nullable Feed feed;
  private List<WriteSet> unprocessedWrites = List.of();
  private long lastPublished;

  /// Whether a runner has seen a different schema than the held snapshot. Some schema changes write
  /// no rows and would otherwise go unnoticed.
  private boolean outdated;

  SnapshotPair(ChangeSource store, LiveThread live) {
    this.store = store;
    this.live = live;
    this.before = snapshot(store);
    this.after = snapshot(store);
  }

  private static Snapshot snapshot(ChangeSource store) {
    Connection connection = store.openReader();
    connection.exec("PRAGMA cache_size = -" + CACHE_KIB);
    return new Snapshot(connection, Snapshot.STATEMENTS_MAX);
  }

  /// Returns the last published state, which is held while the feed is open.
  Snapshot before() {
    return before;
  }

  /// Returns the newest state, which is held from [#beginNewest] to [#advance].
  Snapshot after() {
    return after;
  }

  /// Opens the feed unless it is open.
  void listen() {
    while (feed == null) {
      try {
        feed = store.listen(live, _ -> before.begin());
        lastPublished = 0;
        unprocessedWrites = List.of();
      } catch (StoreException busy) {
        if (!busy.isRetryable() || live.isClosing()) {
          throw busy;
        }
        // Blocking is harmless: no query is active yet.
        LockSupport.parkNanos(this, BUSY_PAUSE_NANOS);
      }
    }
  }

  boolean isListening() {
    return feed != null;
  }

  /// Closes the feed, so that writers no longer record written keys.
  void stopListening() {
    if (feed != null) {
      feed.stop();
      feed = null;
      before.end();
    }
  }

  /// Returns the number of the last write that has begun to commit, or 0 without a feed.
  long lastOffered() {
    return feed == null ? 0 : feed.lastOffered();
  }

  /// Returns the number of the last write that has finished, or 0 without a feed.
  long lastFinished() {
    return feed == null ? 0 : feed.finished();
  }

  /// Returns the number of the last write that was evaluated. Without a feed, no write is awaited.
  long lastPublished() {
    return feed == null ? Long.MAX_VALUE : lastPublished;
  }

  void markOutdated() {
    outdated = true;
  }

  boolean isOutdated() {
    return outdated;
  }

  void beginNewest() {
    after.begin();
    outdated = false;
  }

  boolean hasSchemaChanged() {
    return after.schemaVersion() != before.schemaVersion();
  }

  /// Returns all writes since the last published state. They are returned again until [#advance].
  List<WriteSet> takeWrites() {
    List<WriteSet> taken = Objects.requireNonNull(feed).take();
    if (!unprocessedWrites.isEmpty()) {
      var all = new ArrayList<WriteSet>(unprocessedWrites);
      all.addAll(taken);
      taken = all;
    }
    unprocessedWrites = taken;
    return taken;
  }

  /// Makes the newest state the published one.
  ///
  /// @param finished [#lastFinished] before that state was opened. Later writes are evaluated again
  void advance(long finished) {
    unprocessedWrites =
        unprocessedWrites.isEmpty() || unprocessedWrites.getLast().number() <= finished
            ? List.of()
            : unprocessedWrites.stream().filter(entry -> entry.number() > finished).toList();
    before.end();
    Snapshot free = before;
    before = after;
    after = free;
    lastPublished = finished;
  }

  void release() {
    before.end();
  }

  void reacquire() {
    if (feed != null) {
      before.begin();
    }
  }

  @Override
  public void close() {
    before.close();
    after.close();
  }
}
