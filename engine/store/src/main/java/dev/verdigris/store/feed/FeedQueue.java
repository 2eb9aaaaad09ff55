package dev.verdigris.store.feed;

import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.store.Feed;
import dev.verdigris.store.FeedListener;
import dev.verdigris.store.WriteSet;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/// The bounded queue behind a [Feed]. The methods that are not part of that interface are confined
/// to the writer thread.
public final class FeedQueue implements Feed {

  private final ConcurrentLinkedQueue<MutableWriteSet> offered = new ConcurrentLinkedQueue<>();
  private final AtomicLong waitingBytes = new AtomicLong();
  private final FeedListener listener;
  private volatile long lastOffered;
  private volatile long finished;
  private volatile boolean stopped;

  // Used only by the writer thread.
  private MutableWriteSet current = new MutableWriteSet();

  public FeedQueue(FeedListener listener) {
    this.listener = listener;
  }

  public FeedListener listener() {
    return listener;
  }

  @Override
  public long finished() {
    return finished;
  }

  @Override
  public long lastOffered() {
    return lastOffered;
  }

  @Override
  public List<WriteSet> take() {
    var taken = new ArrayList<WriteSet>();
    for (MutableWriteSet next = offered.poll(); next != null; next = offered.poll()) {
      waitingBytes.addAndGet(-next.sizeBytes());
      taken.add(next);
    }
    return taken;
  }

  @Override
  public void stop() {
    stopped = true;
    take();
  }

  public boolean isStopped() {
    return stopped;
  }

  // Used only by the writer thread.

  public void begin() {
    if (!current.isEmpty()) {
      current = new MutableWriteSet();
    }
  }

  /// Records a row that the current transaction has touched.
  public void touch(String table, byte[] bytes, int start, int end) {
    KeyBuffer keys = current.keysOf(table);
    if (keys.isAll()) {
      return;
    }
    keys.add(bytes, start, end);
    if (keys.count() > KEYS_MAX || keys.sizeBytes() + waitingBytes.get() > WAITING_BYTES_MAX) {
      keys.markAllTouched();
    }
  }

  public void touch(List<RowKey> rows) {
    for (RowKey row : rows) {
      byte[] key = row.key().bytes();
      touch(row.table(), key, 0, key.length);
    }
  }

  public void touchSchema() {
    current.touchSchema();
  }

  /// Offers the current transaction to the consumer. Call this before `COMMIT`.
  public void offer() {
    if (!current.isEmpty()) {
      current.setNumber(lastOffered + 1);
      waitingBytes.addAndGet(current.sizeBytes());
      offered.add(current);
      lastOffered = current.number();
    }
  }

  /// Marks the current transaction as finished. Call this after `COMMIT`, even if it failed.
  public void finish(boolean committed) {
    if (!current.isEmpty()) {
      if (!committed) {
        current.markRolledBack();
      }
      current = new MutableWriteSet();
      finished = lastOffered;
      listener.finished();
    }
  }
}
