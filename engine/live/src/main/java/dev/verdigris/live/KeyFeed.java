package dev.verdigris.live;

import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.store.TouchedKeys;
import dev.verdigris.store.WriteSet;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reports the keys of committed local and remote writes to a consumer in this process. Thread-safe.
///
/// A key waits at most once. The feed ends if keys are lost: the waiting ones exceed their memory,
/// a transaction writes too many rows to list them, a table is dropped or gets another primary key,
/// or live queries stop. The consumer must then open a new feed, and read its tables again.
public final class KeyFeed implements AutoCloseable {
  /// The limit on waiting keys, which is enough for about 100,000.
  static final int BYTES_MAX = 16 << 20;

  private static final long OVERHEAD_BYTES_PER_KEY = 112;

  /// The primary key of a row that was inserted, updated or deleted.
  public record Key(String table, PackedKey packed) {
    /// Returns the key's columns. A value that is not text is returned as an SQL literal.
    public List<String> columns() {
      return TouchedRows.values(packed).stream().map(Key::text).toList();
    }

    private static String text(SqlValue value) {
      return value instanceof SqlValue.Text(var utf8)
          ? new String(utf8, StandardCharsets.UTF_8)
          : value.toString();
    }
  }

  private final Map<String, List<String>> keyColumnsByTable;
  private final MemoryAccount memory;
  private final Runnable wake;
  private LinkedHashSet<Key> waiting = new LinkedHashSet<>();
  private long bytes;
  private boolean isEnded;

  KeyFeed(Map<String, List<String>> keyColumnsByTable, MemoryAccount memory, Runnable wake) {
    this.keyColumnsByTable = keyColumnsByTable;
    this.memory = memory;
    this.wake = wake;
  }

  /// Removes and returns the oldest keys. If more remain, the consumer is woken again.
  ///
  /// @return null if the feed has ended
  public @Nullable List<Key> take(int countMax) {
    var keys = new ArrayList<Key>();
    synchronized (this) {
      if (isEnded) {
        return null;
      }
      while (keys.size() < countMax && !waiting.isEmpty()) {
        keys.add(waiting.removeFirst());
      }
      long freed = keys.stream().mapToLong(KeyFeed::size).sum();
      bytes -= freed;
      memory.add(-freed);
      if (waiting.isEmpty()) {
        waiting = new LinkedHashSet<>(); // A set never shrinks its table.
        return keys;
      }
    }
    wake.run();
    return keys;
  }

  @Override
  public synchronized void close() {
    isEnded = true;
    waiting = new LinkedHashSet<>();
    memory.add(-bytes);
    bytes = 0;
  }

  synchronized boolean isEnded() {
    return isEnded;
  }

  void endIfKeysDiffer(Snapshot snapshot) {
    if (keyColumnsByTable.entrySet().stream()
        .anyMatch(each -> !each.getValue().equals(snapshot.primaryKeyColumns(each.getKey())))) {
      end();
    }
  }

  void add(List<WriteSet> committed) {
    if (enqueue(committed)) {
      wake.run();
    }
  }

  /// @return whether the consumer must be woken
  private synchronized boolean enqueue(List<WriteSet> committed) {
    if (isEnded) {
      return false;
    }
    long before = bytes;
    boolean isLost = false;
    for (WriteSet writeSet : committed) {
      for (Map.Entry<String, TouchedKeys> table : writeSet.byTable().entrySet()) {
        if (!isLost && keyColumnsByTable.containsKey(table.getKey())) {
          table.getValue().forEach(key -> enqueue(new Key(table.getKey(), key)));
          isLost = table.getValue().isAll() || bytes > BYTES_MAX;
        }
      }
    }
    if (bytes == before && !isLost) {
      return false;
    }
    memory.add(bytes - before);
    // Slow clients can fill the shared account. That must not end a consumer that keeps up.
    if (isLost || (before > 0 && memory.availableBytes() < 0)) {
      close();
    }
    return before == 0 || isEnded;
  }

  private void enqueue(Key key) {
    bytes += waiting.add(key) ? size(key) : 0;
  }

  private static long size(Key key) {
    return OVERHEAD_BYTES_PER_KEY + key.packed().bytes().length;
  }

  void end() {
    close();
    wake.run();
  }
}
