package dev.verdigris.store.maintenance;

import dev.verdigris.crr.reap.BadFilter;
import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.store.ReaperStats;
import dev.verdigris.store.Store;
import dev.verdigris.store.connection.Connections;
import dev.verdigris.store.replica.TombstoneCollector;
import dev.verdigris.store.writer.Writer;
import dev.verdigris.time.HybridClock;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// When tombstones are removed. The maintenance thread's, but for the figures, [#allow] and [#use].
///
/// Now and then it looks at all clocks, in steps, on a connection of its own; the writer is only
/// asked to remove what was found. Tombstones that ended a later life than any removed before stay
/// until the next look: first, rows must begin in lives beyond theirs.
public final class Reaping implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Store.class.getName());

  /// Between two steps, as a multiple of what the last one took: a tenth of one core at most.
  private static final int PAUSE_FACTOR = 9;

  /// One page cache for one look after the other.
  private static final int CACHE_KIB = 2 * 1024;

  private ReaperConfig config;
  private volatile ReaperConfig latest;
  private final HybridClock clock;
  private final Connection connection;
  private final Reaper reaper;
  private final Writer writer;
  private final Runnable finished;
  private final LongConsumer raised;
  private final Set<String> unfiltered = new HashSet<>();
  private final LongAdder removed = new LongAdder();
  private volatile long allowedBefore;
  private volatile long held = -1;
  private Reaper.@Nullable Position at;
  private long begunNanos;
  private boolean hasBegun;
  private boolean onlyCounts;
  private long seen;
  private long removedNow;
  private long lastLife;

  /// @param finished called when a look has removed something
  /// @param raised told, on the writer's thread, with which causal length rows begin
  public Reaping(
      ReaperConfig config,
      HybridClock clock,
      Path file,
      Writer writer,
      Runnable finished,
      LongConsumer raised) {
    this.config = config;
    this.latest = config;
    this.clock = clock;
    this.connection = Connections.plainReader(file, CACHE_KIB);
    this.reaper = new Reaper(new EngineSql(connection));
    this.writer = writer;
    this.finished = finished;
    this.raised = raised;
  }

  /// Nobody needs tombstones of deletions from before this, in seconds since 1970. From any
  /// thread.
  public void allow(long before) {
    allowedBefore = before;
  }

  /// Removes others from the next step on. From any thread.
  public void use(ReaperConfig other) {
    latest = other;
  }

  private void takeUpLatest() {
    ReaperConfig now = latest;
    if (now != config) {
      config = now;
      unfiltered.clear(); // their filters may be others
      hasBegun = false;
    }
  }

  /// Does the next step if one is due.
  ///
  /// @return how long to wait for the one after it; at most `longestNanos`
  long step(long longestNanos) {
    takeUpLatest();
    if (config.isOff() || at == null && !isDue()) {
      return longestNanos;
    }
    long started = System.nanoTime();
    if (at == null) {
      begin(started);
    }
    Reaper.Found found = look(at == null ? Reaper.Position.START : at);
    seen += found.seen();
    lastLife = Math.max(lastLife, found.lastLife());
    if (!found.isEmpty()) {
      removedNow += writer.call(replica -> replica.tombstones().remove(found));
    }
    at = found.next();
    if (at == null) {
      end();
    }
    return Math.min(longestNanos, PAUSE_FACTOR * (System.nanoTime() - started));
  }

  /// Before any may be removed they are counted all the same: whoever has just said that they are
  /// to be forgotten would not hear of them for as long as that takes.
  private boolean isDue() {
    return !hasBegun
        || onlyCounts && allowedBefore > 0
        || System.nanoTime() - begunNanos >= config.checkInterval().toNanos();
  }

  private void begin(long nowNanos) {
    hasBegun = true;
    onlyCounts = allowedBefore == 0;
    begunNanos = nowNanos;
    seen = 0;
    removedNow = 0;
    lastLife = 0;
  }

  private Reaper.Found look(Reaper.Position from) {
    while (true) {
      try {
        return reaper.look(
            from, Math.min(TombstoneCollector.CLOCKS_PER_STEP, config.rowsPerStep()), this::rule);
      } catch (BadFilter bad) {
        unfiltered.add(bad.table());
        LOG.log(
            Level.ERROR,
            "no tombstone of a table is removed, since its"
                + " reaper.tables match_filter fails table={0} reason={1}",
            bad.table(),
            String.valueOf(bad.getMessage()));
      }
    }
  }

  private Reaper.@Nullable Rule rule(String table) {
    ReaperConfig.Retention retention = config.of(table);
    if (onlyCounts || retention == null || unfiltered.contains(table)) {
      return null;
    }
    long now = clock.wallTime().ntp64() >>> Integer.SIZE;
    return new Reaper.Rule(
        Math.min(allowedBefore, now - retention.least().toSeconds()), retention.filter());
  }

  private void end() {
    held = seen - removedNow;
    removed.add(removedNow);
    long firstLife = lastLife + 1;
    if (firstLife > 1) {
      writer.call(
          replica -> {
            if (firstLife > replica.tombstones().initialCausalLength()) {
              replica.tombstones().raiseInitialCausalLength(firstLife);
              raised.accept(firstLife);
            }
            return true;
          });
    }
    if (removedNow > 0) {
      LOG.log(
          Level.INFO,
          "tombstones removed count={0} left={1}",
          Long.toString(removedNow),
          Long.toString(held));
      finished.run();
    }
  }

  /// From any thread.
  public ReaperStats stats() {
    return new ReaperStats(held, removed.sum());
  }

  @Override
  public void close() {
    connection.close();
  }
}
