package dev.verdigris.store;

import dev.verdigris.crr.tables.RowKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/// Tells one listener which rows transactions touch, those of clients and those of peers.
///
/// A transaction is offered before its COMMIT and finished after it. So whoever reads [#finished],
/// then begins a snapshot, and then takes what is offered, has the keys of all that this snapshot
/// shows. What is offered and not yet finished by that reading may or may not be in the snapshot:
/// it has to be looked at now and once more.
///
/// The writer fills it, one other thread takes.
public final class Feed {
  /// Memory for keys that were not taken yet. Beyond it a transaction says of each of its tables
  /// only that all of it may have changed.
  public static final long WAITING_BYTES_MAX = 32L << 20;

  /// Keys of one table that a transaction names. Beyond it, it says that all may have changed.
  public static final int KEYS_MAX = 50_000;

  private final ConcurrentLinkedQueue<WriteSet> offered = new ConcurrentLinkedQueue<>();
  private final AtomicLong waitingBytes = new AtomicLong();
  private final FeedListener listener;
  private volatile long lastOffered;
  private volatile long finished;
  private volatile boolean stopped;

  // The writer's.
  private WriteSet current = new WriteSet();

  Feed(FeedListener listener) {
    this.listener = listener;
  }

  FeedListener listener() {
    return listener;
  }

  /// The number of the last transaction of which it is known whether it is durable.
  public long finished() {
    return finished;
  }

  /// The number of the last transaction that was offered.
  public long lastOffered() {
    return lastOffered;
  }

  /// What was offered since the last call, in its order.
  public List<WriteSet> take() {
    var taken = new ArrayList<WriteSet>();
    for (WriteSet next = offered.poll(); next != null; next = offered.poll()) {
      waitingBytes.addAndGet(-next.sizeBytes());
      taken.add(next);
    }
    return taken;
  }

  /// Nobody will take any more: from now on the writer notes nothing.
  public void stop() {
    stopped = true;
    take();
  }

  boolean isStopped() {
    return stopped;
  }

  // The writer's.

  void begin() {
    if (!current.isEmpty()) {
      current = new WriteSet();
    }
  }

  /// Notes a row of the transaction under way.
  void touch(String table, byte[] bytes, int start, int end) {
    TouchedKeys keys = current.of(table);
    if (keys.isAll()) {
      return;
    }
    keys.add(bytes, start, end);
    if (keys.count() > KEYS_MAX || keys.sizeBytes() + waitingBytes.get() > WAITING_BYTES_MAX) {
      keys.becomeAll();
    }
  }

  void touch(List<RowKey> rows) {
    for (RowKey row : rows) {
      byte[] key = row.key().bytes();
      touch(row.table(), key, 0, key.length);
    }
  }

  void touchSchema() {
    current.touchSchema();
  }

  /// To be called before COMMIT.
  void offer() {
    if (!current.isEmpty()) {
      current.offerAs(lastOffered + 1);
      waitingBytes.addAndGet(current.sizeBytes());
      offered.add(current);
      lastOffered = current.number();
    }
  }

  /// To be called after COMMIT, whether it worked or not.
  void finish(boolean durable) {
    if (!current.isEmpty()) {
      if (!durable) {
        current.undo();
      }
      current = new WriteSet();
      finished = lastOffered;
      listener.finished();
    }
  }
}
