package dev.verdigris.memory;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Divides the memory limit of the process, and counts what its components hold. Thread-safe.
///
/// The limit is the heap, plus [#RUNTIME_BYTES], plus the rest, of which half is for SQLite's
/// statements, a quarter for its page cache, and an eighth each for compiled SQL and network buffers.
/// Peer connections take what they need from the last two.
///
/// Of the heap, the catalog and the Consul API own half, and the health logs a sixteenth. The other
/// [uses][MemoryUse] share what those three leave of three quarters. Memory that clients have
/// borrowed cannot be taken back, so the three owners may grow until seven eighths are reserved.
/// The rest is for replication queues, small objects and garbage collection.
///
/// The resource `memory-rules` holds the heap's size, and the thresholds for small limits.
public final class MemoryPlan {
  /// The environment variable that sets the limit. The launcher derives the heap size from it.
  public static final String SETTING = "VERDIGRIS_MEMORY_LIMIT_MIB";

  /// The plan that all nodes in this process share.
  public static final MemoryPlan PROCESS =
      new MemoryPlan(
          Runtime.getRuntime().maxMemory(), HostMemory.limitBytes(), System.getenv(SETTING));

  /// The approximate native memory of one QUIC connection.
  public static final long PEER_CONNECTION_BYTES = 50L << 10;

  /// About the most connections that one node has, in a cluster of any size.
  private static final int PEER_CONNECTIONS_MAX = 256;

  /// The JVM's compiled code, class data and threads, without what the kernel can reclaim.
  private static final long RUNTIME_BYTES = 80L << 20;

  /// What SQLite and the network get even if the heap leaves less.
  private static final long NATIVE_BYTES_MIN = 32L << 20;

  /// A safety margin for mapped files, and for what a statement allocates until it is stopped.
  private static final long RESERVE_BYTES = 32L << 20;

  private static final MemoryRules RULES = MemoryRules.load();
  private static final long USUAL_PAGE_CACHE_BYTES = 64L << 20;

  /// The smallest heap of a node that none of the rules for small limits restricts.
  public static final long FULL_HEAP_BYTES = RULES.fullLimitBytes() / 3;

  private final long heapBytes;
  private final long limitBytes;
  private final boolean isSettingInvalid;
  private final AtomicInteger nodes = new AtomicInteger();
  private final Map<MemoryUse, Long> usedBytes =
      new EnumMap<>(MemoryUse.class); // guarded by `this`
  private long reservedHeapBytes; // guarded by `this`

  /// @param hostBytes the limit of the cgroup or the host; 0 to assume four times the heap
  /// @param setting the value of [#SETTING]
  MemoryPlan(long heapBytes, long hostBytes, @Nullable String setting) {
    this.heapBytes = heapBytes;
    long mib = setting != null && setting.matches("[1-9]\\d{2,7}") ? Long.parseLong(setting) : 0;
    long wanted = mib > 0 ? mib << 20 : hostBytes > 0 ? hostBytes : 4 * heapBytes;
    limitBytes = hostBytes > 0 ? Math.min(wanted, hostBytes) : wanted;
    isSettingInvalid = setting != null && !setting.isEmpty() && limitBytes != mib << 20;
  }

  /// Returns the most that all accounts of a use may hold together.
  public long limitBytes(MemoryUse use) {
    return switch (use) {
      case CATALOG -> heapBytes / 8 * 3;
      case CONSUL_API -> heapBytes / 8;
      case REQUESTS -> heapBytes / 2;
      // This is nearly all of the serial collector's old generation.
      case TRANSACTIONS -> (heapBytes - (8 << 20)) / 8 * 5;
      case LIVE_RESULTS, SESSIONS -> heapBytes / 4;
      case LIVE_EVENTS, HEALTH_LOGS -> heapBytes / 16;
      case STATEMENTS -> Math.min(heapBytes, nativeBytes() / 2);
      // The JVM limits direct buffers to the heap size, and Netty's pool needs some slack.
      case NETWORK -> Math.min(heapBytes / 2, nativeBytes() / 8);
      case SQL_CACHE -> nativeBytes() / 8;
      case PEERS -> PEER_CONNECTION_BYTES * PEER_CONNECTIONS_MAX * Math.max(1, nodes.get());
    };
  }

  /// Returns the maximum heap size. Derive from it only the limit on one value or row. Memory that
  /// can accumulate needs an [account][#open].
  public long heapBytes() {
    return heapBytes;
  }

  /// Returns the part of the heap by which one node sizes its replication queues.
  public long heapBytesPerNode() {
    return heapBytes / Math.max(1, nodes.get());
  }

  /// Returns the limit on the default size of a page cache.
  public long pageCacheBytes() {
    return Math.min(heapBytes, nativeBytes() / 4);
  }

  /// Returns the page cache size for a connection outside the store's pools: `preferredKib`, or
  /// proportionally less if the store's own cache is smaller than usual.
  public int scaleCacheKib(int preferredKib) {
    return (int) Math.min(preferredKib, preferredKib * pageCacheBytes() / USUAL_PAGE_CACHE_BYTES);
  }

  /// Returns the budget for the values that a client's statement computes for one row, or 0 if it
  /// needs none.
  public int valueBudgetBytes() {
    return limitBytes < RULES.smallLimitBytes() ? RULES.smallValueBudgetBytes() : 0;
  }

  /// Returns the size of a pool of SQLite connections: `preferred`, or half of it in a small
  /// process. Each connection has its own copy of the schema, and holds a few values at once.
  public int scaleConnections(int preferred) {
    return limitBytes < RULES.fullLimitBytes() ? Math.ceilDiv(preferred, 2) : preferred;
  }

  /// Returns whether the process can receive a burst of rows of the maximum size.
  public boolean holdsLargestRows() {
    // The serial collector reports a little less than the size of the heap.
    return limitBytes >= RULES.fullLimitBytes() && heapBytes >= FULL_HEAP_BYTES - (8 << 20);
  }

  /// Returns how much the process can still grow, as the kernel measures it. The result turns
  /// negative shortly before the limit.
  public long headroomBytes() {
    return limitBytes - RESERVE_BYTES - HostMemory.anonymousBytes();
  }

  /// Returns whether there would be [headroom][#headroomBytes] even after the heap had grown.
  public boolean hasHeadroomWithFullHeap() {
    // An oversized `-Xmx` is reported as a mismatch, and must not reject work that fits.
    long plannedHeapBytes = Math.min(heapBytes, limitBytes / 3);
    return headroomBytes() > Math.max(0, plannedHeapBytes - Runtime.getRuntime().totalMemory());
  }

  private long nativeBytes() {
    return Math.max(NATIVE_BYTES_MIN, limitBytes - heapBytes - RUNTIME_BYTES);
  }

  /// Counts a running node until the result is closed, which must happen once.
  public AutoCloseable addNode() {
    nodes.incrementAndGet();
    return nodes::decrementAndGet;
  }

  /// Returns an empty account.
  public MemoryAccount open(MemoryUse use) {
    return open(use, Long.MAX_VALUE);
  }

  /// Returns an empty account that also has a limit of its own.
  public MemoryAccount open(MemoryUse use, long bytesMax) {
    return new MemoryAccount(this, use, bytesMax);
  }

  public synchronized long usedBytes(MemoryUse use) {
    return usedBytes.getOrDefault(use, 0L);
  }

  synchronized long availableBytes(MemoryUse use) {
    long available = limitBytes(use) - usedBytes(use);
    return switch (use) {
      case STATEMENTS, PEERS -> available;
      // These two only become slower when they are full.
      case NETWORK, SQL_CACHE -> available - usedBytes(MemoryUse.PEERS) / 2;
      // Clients can delay the growth of an owner, but never make it shrink.
      case CATALOG, CONSUL_API, HEALTH_LOGS ->
          Math.min(available, Math.max(0, heapBytes / 8 * 7 - reservedHeapBytes));
      case REQUESTS, TRANSACTIONS, LIVE_RESULTS, LIVE_EVENTS, SESSIONS ->
          Math.min(available, heapBytes / 4 * 3 - reservedHeapBytes);
    };
  }

  synchronized void add(MemoryUse use, long delta) {
    usedBytes.put(use, usedBytes(use) + delta);
    reservedHeapBytes += use.isOnHeap() ? delta : 0;
  }

  /// Returns the reasons why the process may exceed its limit, as messages for the operator.
  ///
  /// @param sqliteBytes the effective page cache and statement budget together
  public List<String> mismatches(long sqliteBytes) {
    var reasons = new ArrayList<String>();
    if (isSettingInvalid) {
      reasons.add(SETTING + " must be a number from 100 to " + (limitBytes >> 20));
    }
    long peerBytes = usedBytes(MemoryUse.PEERS);
    if (heapBytes + RUNTIME_BYTES + sqliteBytes + peerBytes > limitBytes) {
      reasons.add(
          ("the heap (%d MiB), SQLite's cache and statements (%d MiB), peer connections (%d MiB)"
                  + " and the JVM (%d MiB) exceed the memory limit of %d MiB")
              .formatted(
                  heapBytes >> 20,
                  sqliteBytes >> 20,
                  peerBytes >> 20,
                  RUNTIME_BYTES >> 20,
                  limitBytes >> 20));
    }
    return reasons;
  }

  /// Returns the current use and the limit of the process, the heap and each use.
  public List<Usage> report() {
    Runtime runtime = Runtime.getRuntime();
    var uses = new ArrayList<Usage>();
    uses.add(new Usage("process", HostMemory.residentBytes(), limitBytes));
    uses.add(new Usage("anonymous", HostMemory.anonymousBytes(), limitBytes - RESERVE_BYTES));
    uses.add(new Usage("heap", runtime.totalMemory() - runtime.freeMemory(), heapBytes));
    for (MemoryUse use : MemoryUse.values()) {
      uses.add(new Usage(use.label(), usedBytes(use), limitBytes(use)));
    }
    return uses;
  }

  /// One line of the [#report].
  public record Usage(String use, long usedBytes, long limitBytes) {}
}
