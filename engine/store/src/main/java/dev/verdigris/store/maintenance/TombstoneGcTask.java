package dev.verdigris.store.maintenance;

import static dev.verdigris.store.StoreLog.LOG;

import dev.verdigris.crr.reap.InvalidFilterException;
import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.store.ReaperStats;
import dev.verdigris.store.connection.Connections;
import dev.verdigris.store.replica.TombstoneCollector;
import dev.verdigris.store.writer.Writer;
import dev.verdigris.time.HybridClock;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Schedules tombstone garbage collection. Confined to the maintenance thread, except for [#stats],
/// [#allowRemovalBefore] and [#setConfig].
///
/// It periodically scans all clocks in steps, on its own connection, and uses the writer only to
/// remove what it has found. A tombstone with a higher causal length than any removed before is
/// kept until the next scan, because the initial causal length of new rows must first be raised
/// above it.
public final class TombstoneGcTask implements AutoCloseable {

  /// The pause between two steps, as a multiple of the last step's duration. It limits the scan to
  /// 10 % of one core.
  private static final int PAUSE_FACTOR = 9;

  /// A small page cache is enough for a sequential scan.
  private static final int CACHE_KIB = 2 * 1024;

  private ReaperConfig config;
  private volatile ReaperConfig latestConfig;
  private final HybridClock clock;
  private final Connection connection;
  private final Reaper reaper;
  private final Writer writer;
  private final Runnable onRemoved;
  private final LongConsumer onCausalLengthRaised;
  private final Set<String> tablesWithBadFilter = new HashSet<>();
  private final LongAdder removed = new LongAdder();
  private volatile long allowedBefore;
  private volatile Duration clusterRetention = Duration.ZERO;
  private volatile long remaining = -1;
  private Reaper.@Nullable Position position;
  private long scanStartNanos;
  private boolean hasScanned;
  private boolean onlyCounts;
  private long seenInScan;
  private long removedInScan;
  private long maxCausalLength;

  /// @param onRemoved called after a scan that removed tombstones
  /// @param onCausalLengthRaised receives the new initial causal length on the writer thread
  public TombstoneGcTask(
      ReaperConfig config,
      HybridClock clock,
      Path file,
      Writer writer,
      Runnable onRemoved,
      LongConsumer onCausalLengthRaised) {
    this.config = config;
    this.latestConfig = config;
    this.clock = clock;
    this.connection = Connections.internalReader(file, CACHE_KIB);
    this.reaper = new Reaper(new EngineSql(connection));
    Connections.releaseMemoryAndSchema(connection);
    this.writer = writer;
    this.onRemoved = onRemoved;
    this.onCausalLengthRaised = onCausalLengthRaised;
  }

  /// Allows the removal of tombstones from before this Unix time. May be called from any thread.
  public void allowRemovalBefore(long epochSecond, Duration retention) {
    clusterRetention = retention;
    allowedBefore = epochSecond;
  }

  /// Replaces the configuration, effective from the next step. May be called from any thread.
  public void setConfig(ReaperConfig newConfig) {
    latestConfig = newConfig;
  }

  private void applyLatestConfig() {
    ReaperConfig newest = latestConfig;
    if (newest != config) {
      config = newest;
      tablesWithBadFilter.clear(); // The filters may have changed.
      hasScanned = false;
    }
  }

  /// Runs the next step if one is due.
  ///
  /// @return how long to wait before the following step, at most `maxWaitNanos`
  long step(long maxWaitNanos) {
    applyLatestConfig();
    if (config.isOff() && clusterRetention.isZero() || position == null && !isDue()) {
      return maxWaitNanos;
    }
    long started = System.nanoTime();
    if (position == null) {
      startScan(started);
    }
    Reaper.ScanResult found = scanStep(position == null ? Reaper.Position.START : position);
    seenInScan += found.seen();
    maxCausalLength = Math.max(maxCausalLength, found.maxCausalLength());
    if (!found.isEmpty()) {
      removedInScan += writer.call(replica -> replica.tombstones().remove(found));
    }
    position = found.next();
    if (position == null) {
      finishScan();
    }
    return Math.min(maxWaitNanos, PAUSE_FACTOR * (System.nanoTime() - started));
  }

  /// Returns whether a scan is due. The first scan runs even if no removal is allowed yet and only
  /// counts tombstones, so that an operator who has just enabled the collection sees statistics
  /// without delay.
  private boolean isDue() {
    return !hasScanned
        || onlyCounts && allowedBefore > 0
        || System.nanoTime() - scanStartNanos >= config.checkInterval().toNanos();
  }

  private void startScan(long nowNanos) {
    hasScanned = true;
    onlyCounts = allowedBefore == 0;
    scanStartNanos = nowNanos;
    seenInScan = 0;
    removedInScan = 0;
    maxCausalLength = 0;
  }

  private Reaper.ScanResult scanStep(Reaper.Position from) {
    while (true) {
      try {
        return reaper.scan(
            from, Math.min(TombstoneCollector.CLOCKS_PER_STEP, config.rowsPerStep()), this::rule);
      } catch (InvalidFilterException failure) {
        tablesWithBadFilter.add(failure.table());
        LOG.log(
            Level.ERROR,
            "tombstone GC skips a table because its reaper.tables match_filter fails table={0}"
                + " reason={1}",
            failure.table(),
            String.valueOf(failure.getMessage()));
      }
    }
  }

  private Reaper.@Nullable Rule rule(String table) {
    ReaperConfig.Retention retention = config.retentionOf(table);
    if (retention == null && !clusterRetention.isZero()) {
      retention = new ReaperConfig.Retention(clusterRetention, null);
    }
    if (onlyCounts || retention == null || tablesWithBadFilter.contains(table)) {
      return null;
    }
    long now = clock.wallTime().ntp64() >>> Integer.SIZE;
    return new Reaper.Rule(
        Math.min(allowedBefore, now - retention.minAge().toSeconds()), retention.filter());
  }

  private void finishScan() {
    Connections.releaseMemoryAndSchema(connection);
    remaining = seenInScan - removedInScan;
    removed.add(removedInScan);
    long initialCausalLength = maxCausalLength + 1;
    if (initialCausalLength > 1) {
      writer.call(
          replica -> {
            if (initialCausalLength > replica.tombstones().initialCausalLength()) {
              replica.tombstones().raiseInitialCausalLength(initialCausalLength);
              onCausalLengthRaised.accept(initialCausalLength);
            }
            return true;
          });
    }
    if (removedInScan > 0) {
      LOG.log(
          Level.INFO,
          "tombstones removed count={0} left={1}",
          Long.toString(removedInScan),
          Long.toString(remaining));
      onRemoved.run();
    }
  }

  /// Thread-safe.
  public ReaperStats stats() {
    return new ReaperStats(remaining, removed.sum());
  }

  @Override
  public void close() {
    connection.close();
  }
}
