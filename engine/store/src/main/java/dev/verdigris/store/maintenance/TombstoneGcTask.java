package dev.verdigris.store.maintenance;

import static dev.verdigris.store.StoreLog.LOG;

import dev.verdigris.crr.reap.InvalidFilterException;
import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.store.ReaperStats;
import dev.verdigris.store.connection.Connections;
import dev.verdigris.store.replica.TombstoneCollector;
import dev.verdigris.store.writer.Writer;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Schedules tombstone garbage collection. Confined to the maintenance thread, except for [#stats],
/// [#allow] and [#setConfig].
///
/// It periodically scans all clocks in steps, on its own connection, and uses the writer only to
/// remove what it has found. One scan raises the marks above the tombstones that are old enough, and the
/// next one removes them. Sync responses that were under way have then ended.
public final class TombstoneGcTask implements AutoCloseable {

  /// The pause between two steps, as a multiple of the last step's duration. It limits the scan to
  /// 10 % of one core.
  private static final int PAUSE_FACTOR = 9;

  /// A small page cache is enough for a sequential scan.
  private static final int CACHE_KIB = 2 * 1024;

  private ReaperConfig config;
  private volatile ReaperConfig latestConfig;
  private final Connection connection;
  private final Reaper reaper;
  private final Writer writer;
  private final Runnable onRemoved;
  private final Consumer<GcHorizon> onHorizonRaised;
  private final Set<String> tablesWithBadFilter = new HashSet<>();
  private final LongAdder removed = new LongAdder();
  private volatile long collectionTime;
  private volatile Duration clusterRetention = Duration.ZERO;
  private volatile long remaining = -1;
  private volatile long unlimited;
  private Reaper.@Nullable Position position;
  private long scanStartNanos;
  private boolean hasScanned;
  private boolean onlyCounts;
  private long seenInScan;
  private long removedInScan;
  private long unlimitedInScan;
  private Reaper.Marks marks = Reaper.Marks.NONE;

  /// @param onRemoved called after a scan that removed tombstones
  /// @param onHorizonRaised receives the entries that were added to the horizon
  public TombstoneGcTask(
      ReaperConfig config,
      Path file,
      Writer writer,
      Runnable onRemoved,
      Consumer<GcHorizon> onHorizonRaised) {
    this.config = config;
    this.latestConfig = config;
    this.connection = Connections.internalReader(file, CACHE_KIB);
    this.reaper = new Reaper(new EngineSql(connection));
    Connections.releaseMemoryAndSchema(connection);
    this.writer = writer;
    this.onRemoved = onRemoved;
    this.onHorizonRaised = onHorizonRaised;
  }

  /// Sets the Unix time against which ages are measured. May be called from any thread.
  public void allow(long epochSecond, Duration retention) {
    clusterRetention = retention;
    collectionTime = epochSecond;
  }

  /// Returns the Unix time against which ages are measured, or 0 while nothing may be collected.
  long collectionTime() {
    return collectionTime;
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
    if (position == null && !isDue()) {
      return maxWaitNanos;
    }
    long started = System.nanoTime();
    if (position == null) {
      startScan(started);
    }
    Reaper.ScanResult found = scanStep(position == null ? Reaper.Position.START : position);
    seenInScan += found.seen();
    unlimitedInScan += found.unlimited();
    marks = marks.plus(found.marks());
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
    if (collectionTime == 0 && config.equals(ReaperConfig.OFF)) {
      return false;
    }
    return !hasScanned
        || onlyCounts && collectionTime > 0
        || System.nanoTime() - scanStartNanos >= config.checkInterval().toNanos();
  }

  private void startScan(long nowNanos) {
    hasScanned = true;
    onlyCounts = collectionTime == 0;
    scanStartNanos = nowNanos;
    seenInScan = 0;
    removedInScan = 0;
    unlimitedInScan = 0;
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
    ReaperConfig.Retention retention = config.retentionOf(table, clusterRetention);
    if (retention == null || tablesWithBadFilter.contains(table)) {
      return null;
    }
    long age = Math.max(retention.minAge().toSeconds(), ReaperConfig.RETENTION_MIN.toSeconds());
    return new Reaper.Rule(Math.max(0, collectionTime - age), retention.filter());
  }

  private void finishScan() {
    Connections.releaseMemoryAndSchema(connection);
    remaining = seenInScan - removedInScan;
    removed.add(removedInScan);
    unlimited = unlimitedInScan;
    storeMarks();
    if (removedInScan > 0) {
      LOG.log(
          Level.INFO,
          "tombstones removed count={0} left={1}",
          Long.toString(removedInScan),
          Long.toString(remaining));
      onRemoved.run();
    }
  }

  private void storeMarks() {
    Reaper.Marks found = marks;
    marks = Reaper.Marks.NONE;
    if (!found.horizon().isEmpty()) {
      writer.call(replica -> {
        replica.tombstones().mark(found);
        onHorizonRaised.accept(found.horizon());
        return true;
      });
    }
  }

  /// Thread-safe.
  public ReaperStats stats() {
    return new ReaperStats(remaining, unlimited, removed.sum());
  }

  @Override
  public void close() {
    connection.close();
  }
}
