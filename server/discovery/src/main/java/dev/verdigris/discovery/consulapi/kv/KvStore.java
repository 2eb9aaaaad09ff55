package dev.verdigris.discovery.consulapi.kv;

import dev.verdigris.component.Component;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.tables.KvWrites;
import dev.verdigris.live.KeyFeed;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.net.FailureReason;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ClientSql;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalSession;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads and writes keys, and follows the changes that other nodes and SQL clients make.
///
/// Thread-safe. The methods that access the table block, and pass on the store's exceptions.
public final class KvStore implements AutoCloseable {
  public static final String TABLE = "discovery_kv";
  public static final int KEY_CHARS_MAX = 1024;

  /// The largest value that fits into a request of the Consul API.
  public static final int VALUE_BYTES_MAX = 512 << 10;

  /// At this number of keys, a put of another key is rejected.
  public static final int KEYS_MAX = 100_000;

  private static final System.Logger LOG = Component.logger(KvStore.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final int KEYS_PER_BATCH_MAX = 1000;
  private static final String IN_RANGE = " FROM " + TABLE + " WHERE key BETWEEN ?1 AND ?2";

  /// A stored key.
  ///
  /// @param flags an unsigned integer
  public record Entry(
      String key, byte[] value, long flags, int createRevision, int modifyRevision) {}

  private final ClientSql store;
  private final LiveQueries live;
  private final KvIndex index;

  /// Held while a range is read and recorded, so that an older state cannot overwrite a newer one.
  private final ReentrantLock refreshLock = new ReentrantLock();

  private final Semaphore wakeUp = new Semaphore(0);
  private final Thread follower;
  private final CompletableFuture<Void> firstLoad = new CompletableFuture<>();
  private volatile boolean isReady;
  private volatile boolean isClosed;

  /// Starts to load the keys in the background.
  public KvStore(ClientSql store, LiveQueries live, LongSupplier nextIndex) {
    this.store = store;
    this.live = live;
    this.index = new KvIndex(nextIndex);
    follower = Thread.ofVirtual().name("consul-api-kv").unstarted(this::followUntilClosed);
    follower.start();
  }

  /// The result completes when the keys have been loaded for the first time.
  public CompletableFuture<Void> firstLoad() {
    return firstLoad;
  }

  /// Returns whether the indexes reflect the table.
  public boolean isReady() {
    return isReady;
  }

  /// Returns the number of keys. Does not block.
  public int size() {
    return index.size();
  }

  /// Does not block.
  public boolean contains(String key) {
    return index.version(key) != null;
  }

  /// Returns a key with its revisions, which are 0 if it is absent, and no value. Does not block.
  public Entry describe(String key, long flags) {
    KvIndex.Version version = index.version(key);
    return version == null
        ? new Entry(key, new byte[0], flags, 0, 0)
        : new Entry(key, new byte[0], flags, version.createRevision(), version.modifyRevision());
  }

  /// Returns the index that a client means, which may have sent the revision of a key. Does not block.
  public long toIndex(KeyRange range, long revisionOrIndex) {
    return index.toIndex(range, revisionOrIndex);
  }

  /// Returns the index of the last change in a range. Does not block.
  public long index(KeyRange range) {
    return index.index(range);
  }

  /// Calls `listener`, which must not block, after each change in a range.
  public Catalog.Watch watch(KeyRange range, Runnable listener) {
    return index.watch(range, listener);
  }

  /// Returns the entries of a range, in the byte order of their keys.
  ///
  /// @return null if their values are larger than `bytesMax` in total
  public @Nullable List<Entry> entries(KeyRange range, Predicate<String> keys, long bytesMax) {
    record Row(String key, byte[] value, long flags) {}
    var rows = new ArrayList<Row>();
    var bytes = new AtomicLong();
    refreshLock.lock();
    try {
      // What a client has seen must get an index, even if it is undone before its notification.
      refresh(
          range,
          row -> {
            byte[] value = value(row);
            if (keys.test(key(row)) && bytes.addAndGet(value.length) <= bytesMax) {
              rows.add(new Row(key(row), value, row.columnLong(2)));
            }
          });
      var entries = new ArrayList<Entry>();
      for (Row row : rows) {
        KvIndex.Version version = Objects.requireNonNull(index.version(row.key()));
        entries.add(
            new Entry(
                row.key(),
                row.value(),
                row.flags(),
                version.createRevision(),
                version.modifyRevision()));
      }
      return bytes.get() <= bytesMax ? entries : null;
    } finally {
      refreshLock.unlock();
    }
  }

  /// Returns the keys of a range, in byte order. Does not block.
  public List<String> keys(KeyRange range) {
    return index.keys(range).stream()
        .map(key -> key.getBytes(StandardCharsets.UTF_8))
        .sorted(Arrays::compareUnsigned)
        .map(key -> new String(key, StandardCharsets.UTF_8))
        .toList();
  }

  /// Stores a value. When this returns, the write is durable and reads on this node show it. An
  /// unchanged value is written too, because it must win over an earlier write on another node.
  public void put(String key, byte[] value, long flags) {
    apply(List.of(new KvChange.Put(key, value, flags)), _ -> {});
  }

  /// Deletes one key, or the keys with a prefix that this node has. A single key gets a tombstone
  /// even if it is absent, because an earlier put may still be on its way.
  public void delete(KeyRange range, Consumer<LocalSession> setUp) {
    apply(List.of(new KvChange.Delete(range)), setUp);
  }

  /// Applies changes in order, in one transaction, each like [#put] or [#delete].
  ///
  /// @param setUp receives the transaction before its first write
  public void apply(List<KvChange> changes, Consumer<LocalSession> setUp) {
    store.transact(
        Deadline.after(TIMEOUT),
        session -> {
          setUp.accept(session);
          changes.forEach(each -> write(session::prepare, each));
          return true;
        });
    changes.forEach(each -> refresh(each.range()));
  }

  private static void write(Function<String, Statement> prepare, KvChange change) {
    switch (change) {
      case KvChange.Put(String key, byte[] value, long flags) ->
          KvWrites.put(prepare, key, value, flags);
      case KvChange.Delete(KeyRange range) when range.isPrefix() ->
          KvWrites.deletePrefix(prepare, range.key());
      case KvChange.Delete(KeyRange range) -> KvWrites.delete(prepare, range.key());
    }
  }

  private void scan(KeyRange range, Consumer<Statement> action) {
    store.query(
        Deadline.after(TIMEOUT),
        session -> {
          try (Statement rows =
              session.prepare("SELECT key, value, flags" + IN_RANGE + " ORDER BY key")) {
            bind(rows, range);
            while (rows.step()) {
              action.accept(rows);
            }
          }
          return true;
        });
  }

  private static Statement bind(Statement statement, KeyRange range) {
    byte[] first = range.key().getBytes(StandardCharsets.UTF_8);
    byte[] last = first;
    if (range.isPrefix()) {
      last = Arrays.copyOf(first, first.length + 1);
      last[first.length] = (byte) 0xff; // Greater than every byte of UTF-8.
    }
    return statement.bindTextUtf8(1, first).bindTextUtf8(2, last);
  }

  private static String key(Statement row) {
    return Objects.requireNonNull(row.columnText(0));
  }

  private static byte[] value(Statement row) {
    return Objects.requireNonNullElse(row.columnBlob(1), new byte[0]);
  }

  private void refresh(KeyRange range) {
    refresh(range, _ -> {});
  }

  /// Records the current content of a range, and passes each of its rows to `action`.
  private void refresh(KeyRange range, Consumer<Statement> action) {
    refreshLock.lock();
    try {
      var fingerprints = new HashMap<String, Long>();
      scan(
          range,
          row -> {
            fingerprints.put(key(row), fingerprint(row));
            action.accept(row);
          });
      index.update(range, fingerprints);
    } finally {
      refreshLock.unlock();
    }
  }

  private static long fingerprint(Statement row) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(value(row));
      return ByteBuffer.wrap(hash).getLong() + row.columnLong(2);
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private void followUntilClosed() {
    boolean hasFailed = false;
    try {
      while (!isClosed) {
        try (KeyFeed feed = live.follow(List.of(TABLE), wakeUp::release)) {
          refresh(KeyRange.ALL);
          isReady = true;
          firstLoad.complete(null);
          hasFailed = false;
          follow(feed);
        } catch (RuntimeException failure) {
          isReady = false;
          if (!hasFailed && !isClosed) {
            LOG.log(
                Level.WARNING,
                "cannot read the KV table, retrying error=" + FailureReason.of(failure));
          }
          hasFailed = true;
          var _ = wakeUp.tryAcquire(RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS);
        }
      }
    } catch (InterruptedException _) {
      isReady = false;
    }
  }

  /// Returns when the feed ends, for example because this thread has fallen too far behind.
  private void follow(KeyFeed feed) throws InterruptedException {
    while (!isClosed) {
      wakeUp.acquire();
      List<KeyFeed.Key> keys = feed.take(KEYS_PER_BATCH_MAX);
      if (keys == null) {
        return;
      }
      keys.forEach(key -> refresh(KeyRange.of(key.columns().getFirst())));
    }
  }

  @Override
  public void close() {
    isClosed = true;
    wakeUp.release();
    try {
      follower.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
