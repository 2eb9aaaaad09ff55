package dev.verdigris.sqlite;

import dev.verdigris.memory.MemoryAccount;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import java.util.Collection;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/// An LRU cache of one connection's compiled statements, limited by count and by memory. Most
/// statements take a few kilobytes, but a short one over a wide table can take a megabyte.
final class StatementCache {
  /// No cache gets the whole share, because only its own thread can evict from it.
  static final long BYTES_MAX = MemoryPlan.PROCESS.limitBytes(MemoryUse.SQL_CACHE) / 8;

  private final int countMax;
  private final long guaranteedBytes;
  private final MemoryAccount account;
  private final LinkedHashMap<String, Statement> bySql =
      new LinkedHashMap<>(16, 0.75f, true); // access order
  private long bytes;
  private long reportedBytes;

  /// @param guaranteedBytes what the cache may keep even if other caches have filled the share
  StatementCache(int countMax, long guaranteedBytes, long bytesMax) {
    this.countMax = countMax;
    this.guaranteedBytes = guaranteedBytes;
    account = MemoryPlan.PROCESS.open(MemoryUse.SQL_CACHE, Math.min(bytesMax, BYTES_MAX));
  }

  @Nullable Statement get(String sql) {
    return bySql.get(sql);
  }

  /// Removes a statement while it is in use, so that the same SQL can be in use twice at once.
  @Nullable Statement take(String sql) {
    Statement taken = bySql.remove(sql);
    bytes -= taken == null ? 0 : taken.compiledBytes();
    return taken;
  }

  /// Takes ownership of a statement. Until [#trim], the cache may exceed its memory limit.
  void put(String sql, Statement statement) {
    if (bySql.size() >= countMax) {
      evictOne();
    }
    if (bySql.putIfAbsent(sql, statement) == null) {
      bytes += statement.compiledBytes();
    } else {
      statement.free();
    }
  }

  Collection<Statement> statements() {
    return bySql.values();
  }

  /// Evicts statements until the rest fit. After a cache hit, this does not take the plan's lock.
  void trim() {
    while (bytes != reportedBytes) {
      reportedBytes = bytes;
      account.set(bytes);
      if (bytes > guaranteedBytes && account.availableBytes() < 0) {
        evictOne();
      }
    }
  }

  private void evictOne() {
    for (var iterator = bySql.values().iterator(); iterator.hasNext(); ) {
      Statement statement = iterator.next();
      if (!statement.isRunning()) {
        iterator.remove();
        bytes -= statement.compiledBytes();
        statement.free();
        return;
      }
    }
  }

  void clear() {
    bySql.values().forEach(Statement::free);
    bySql.clear();
    bytes = 0;
    trim();
  }
}
