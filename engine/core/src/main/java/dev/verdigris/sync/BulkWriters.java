package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/// The actors that have recently broadcast bulk data, and which of their versions since then were
/// small changes. All their other versions are *backlog*, which a sync client requests last. That
/// includes DDL and whatever this node has not seen in a broadcast, so these keep their order. Not
/// thread-safe.
final class BulkWriters {
  /// Beyond this, the writer whose last bulk data is oldest has no backlog any more.
  static final int WRITERS_MAX = 32;

  /// Beyond this many ranges for one writer, its oldest small changes become backlog.
  static final int SMALL_RANGES_MAX = 1_024;

  /// How long a writer has a backlog after its last bulk data.
  static final Duration RETENTION = Duration.ofMinutes(10);

  private static final class Writer {
    RangeSet small = RangeSet.EMPTY;
    Moment lastBulkAt = Moment.START;

    /// The version of which all chunks up to `smallUpTo` were small, and the others are yet to come.
    DbVersion unfinished = DbVersion.ZERO;

    Seq smallUpTo = new Seq(0);
  }

  /// Ordered by the time of their last bulk data.
  private final LinkedHashMap<ActorId, Writer> writers = new LinkedHashMap<>();

  /// Records a chunk that this node has broadcast or has been pushed.
  void onBroadcast(Changeset.Full chunk, boolean isBulk, Moment now) {
    Writer writer = writers.get(chunk.actor());
    if (isBulk) {
      writer = writer == null ? new Writer() : writer;
      writer.lastBulkAt = now;
      writers.putLast(chunk.actor(), writer);
      expire(now);
    } else if (writer != null && !chunk.changesSchema()) {
      addSmall(writer, chunk);
    }
  }

  private static void addSmall(Writer writer, Changeset.Full chunk) {
    long first = chunk.seqs().first().value();
    boolean continues =
        chunk.version().equals(writer.unfinished) && first == writer.smallUpTo.value() + 1;
    if (first > 0 && !continues) {
      return;
    }
    if (!chunk.seqs().last().equals(chunk.lastSeq())) {
      writer.unfinished = chunk.version();
      writer.smallUpTo = chunk.seqs().last();
      return;
    }
    writer.small = writer.small.plus(chunk.version().value(), chunk.version().value());
    if (writer.small.rangeCount() > SMALL_RANGES_MAX) {
      writer.small = writer.small.minus(0, writer.small.ranges().getFirst().last());
    }
  }

  /// Returns the backlog among the versions up to the heads of a state. It omits the writers that do not
  /// fit into [Dependencies#RANGES_MAX], beginning with those whose bulk data is oldest.
  Dependencies backlogOf(SyncState state, Moment now) {
    expire(now);
    var backlog = new TreeMap<ActorId, RangeSet>();
    int ranges = 0;
    for (Map.Entry<ActorId, Writer> entry : writers.reversed().entrySet()) {
      long head = state.actors().getOrDefault(entry.getKey(), ActorVersions.EMPTY).head().value();
      RangeSet versions =
          head == 0 ? RangeSet.EMPTY : RangeSet.of(1, head).minus(entry.getValue().small);
      ranges += versions.rangeCount();
      if (ranges > Dependencies.RANGES_MAX) {
        break;
      }
      backlog.put(entry.getKey(), versions);
    }
    return Dependencies.of(backlog);
  }

  private void expire(Moment now) {
    while (writers.size() > WRITERS_MAX
        || !writers.isEmpty()
            && now.since(writers.firstEntry().getValue().lastBulkAt).compareTo(RETENTION) > 0) {
      writers.pollFirstEntry();
    }
  }
}
