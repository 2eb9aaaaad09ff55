package dev.verdigris.crr.versions;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.types.ChunkSink;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.wire.ChangesetCodec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads versions back as changesets, on any connection, including a read-only one.
///
/// A version consists of the cells and sentinels that still carry its stamp. If none remain, it
/// is reported as cleared. Missing versions are skipped, and for a partial version the received
/// chunks are returned.
///
/// Results come in pages, each read in its own transaction. Changes that are overwritten between
/// two pages are omitted too. The receiver of a changeset therefore also needs its
/// [dependencies][dev.verdigris.model.Dependencies].
public final class ChangesReader {
  /// A page ends with the chunk that reaches this size. One row can exceed it by several megabytes.
  static final int PAGE_BYTES = 256 * 1024;

  /// The maximum number of versions examined per page.
  static final int PAGE_VERSIONS = 1_000;

  private final EngineSql sql;
  private final Tables tables;
  private final Sites sites;
  private final VersionLog log;
  private final ChunkBuffer buffer;
  private final VersionVectorTables versionVectorTables;
  private final Map<Integer, StoredRows> rowsByTable = new HashMap<>();

  public ChangesReader(EngineSql sql) {
    this.sql = sql;
    this.tables = new Tables(sql);
    this.sites = new Sites(sql);
    this.log = new VersionLog(sql);
    this.buffer = new ChunkBuffer(sql);
    this.versionVectorTables = new VersionVectorTables(sql, sites);
  }

  /// The position at which to resume reading a need.
  public record Cursor(long version, long seq) {
    public static final Cursor START = new Cursor(0, 0);
  }

  /// Reads all pages of a need. The sink is called between transactions.
  public void readAll(Need need, ChunkSink sink) {
    Cursor at = Cursor.START;
    while (at != null) {
      var page = new ArrayList<Changeset>();
      at = read(need, at, sink.into(page));
      page.forEach(sink::accept);
    }
  }

  /// Reads one page of a need in its own transaction.
  ///
  /// @return the start of the next page, or null if there is none
  public @Nullable Cursor read(Need need, Cursor from, ChunkSink sink) {
    return inTransaction(() -> readPage(need, from, sink));
  }

  /// Reads one page of a local version in its own transaction. Each chunk lists the versions that have
  /// written to its rows since. A version whose changes are all overwritten is an empty chunk, so that
  /// it leaves no gap.
  ///
  /// @param earlier versions that were stored before the commit; it need not have all of them
  /// @return the start of the next page, or null if there is none
  public @Nullable Cursor readForBroadcast(
      DbVersion version, SortedMap<ActorId, ActorVersions> earlier, Cursor from, ChunkSink sink) {
    return inTransaction(() -> {
      try (VersionLog.LogCursor logged = log.open(Sites.OWN, version.value(), from.seq())) {
        if (logged == null) {
          return null;
        }
        VersionLog.Header header = logged.header();
        var later = new LaterWrites(sites, version.value(), from.seq(), earlier);
        var builder =
            new ChunkBuilder(
                sites.actor(Sites.OWN), version, header, new Seq(from.seq()), sink, later);
        if (!collect(Sites.OWN, version.value(), logged, builder, header.last(), 0)) {
          return new Cursor(version.value(), builder.next().value());
        }
        builder.finish(header.last());
        return null;
      }
    });
  }

  private @Nullable Cursor inTransaction(Supplier<@Nullable Cursor> read) {
    sql.control("BEGIN");
    try {
      if (tables.refresh()) {
        rowsByTable.clear();
      }
      return read.get();
    } finally {
      sql.control("COMMIT");
    }
  }

  private @Nullable Cursor readPage(Need need, Cursor from, ChunkSink sink) {
    Long site = sites.find(need.actor());
    if (site == null) {
      return null;
    }
    return switch (need) {
      case Need.Whole(_, var versions) -> readVersions(site, need.actor(), versions, from, sink);
      case Need.Part part -> readPartial(site, versionVectorTables.load(site), part, from, sink);
    };
  }

  private @Nullable Cursor readVersions(
      long site, ActorId actor, VersionRange requested, Cursor from, ChunkSink sink) {
    long first = Math.max(requested.first().value(), from.version());
    long last = requested.last().value();
    if (first > last) {
      return null;
    }
    List<Long> stored = storedVersions(site, first, last);
    if (stored.size() == PAGE_VERSIONS) {
      last = stored.getLast();
    }
    RangeSet cleared = RangeSet.EMPTY;
    ActorVersions actorVersions = null; // loaded only if some versions may be cleared
    if (stored.size() <= last - first) {
      actorVersions = versionVectorTables.load(site);
      last = Math.min(last, actorVersions.head().value());
      if (first > last) {
        return null;
      }
      cleared = actorVersions.completeVersions().intersect(RangeSet.of(first, last));
    }
    int bytes = 0;
    Cursor next = last < requested.last().value() ? new Cursor(last + 1, 0) : null;
    for (long version : stored) {
      long fromSeq = version == from.version() ? from.seq() : 0;
      try (VersionLog.LogCursor logged = log.open(site, version, fromSeq)) {
        if (logged == null) {
          cleared = cleared.minus(version, version);
          ChunkBuffer.Page buffered =
              buffer.page(
                  site,
                  actor,
                  new DbVersion(version),
                  ChunkBuffer.ALL,
                  new Seq(fromSeq),
                  PAGE_BYTES);
          buffered.chunks().forEach(sink::accept);
          bytes += sizeOf(buffered.chunks());
          if (buffered.next() != null) {
            next = new Cursor(version, buffered.next().value());
            bytes = PAGE_BYTES;
          }
        } else {
          VersionLog.Header header = logged.header();
          var builder =
              new ChunkBuilder(actor, new DbVersion(version), header, new Seq(fromSeq), sink, null);
          boolean complete = collect(site, version, logged, builder, header.last(), bytes);
          if (fromSeq == 0 && builder.isEmpty()) {
            actorVersions = actorVersions == null ? versionVectorTables.load(site) : actorVersions;
            if (actorVersions.contains(new DbVersion(version))) {
              cleared = cleared.plus(version, version);
            }
          } else {
            cleared = cleared.minus(version, version);
            if (!complete) {
              next = new Cursor(version, builder.next().value());
            } else {
              builder.finish(header.last());
            }
          }
          bytes += builder.totalBytes();
        }
      }
      if (bytes >= PAGE_BYTES) {
        if (next == null || next.version() != version) {
          next = version < last || next != null ? new Cursor(version + 1, 0) : null;
        }
        cleared = cleared.intersect(RangeSet.of(first, version));
        break;
      }
    }
    emitCleared(actor, cleared, sink);
    return next;
  }

  private static void emitCleared(ActorId actor, RangeSet cleared, ChunkSink sink) {
    for (RangeSet.Range range : cleared.ranges()) {
      sink.accept(new Changeset.Cleared(actor, VersionRange.of(range.first(), range.last())));
    }
  }

  /// Returns up to [#PAGE_VERSIONS] versions in a range that have a log or buffered chunks.
  private List<Long> storedVersions(long site, long first, long last) {
    String query =
        "SELECT version FROM __vg_log WHERE site = ?1 AND version BETWEEN "
            + "?2 AND ?3 UNION SELECT version FROM __vg_buffer WHERE site = ?1 AND version "
            + "BETWEEN ?2 AND ?3 ORDER BY version LIMIT ?4";
    return sql.query(query, site, first, last, PAGE_VERSIONS).map(row -> row.columnLong(0));
  }

  /// Adds the remaining changes from the builder's next sequence number up to `last`.
  ///
  /// @return false if the page fills up first
  private boolean collect(
      long site,
      long version,
      VersionLog.LogCursor logged,
      ChunkBuilder builder,
      Seq last,
      int bytes) {
    boolean[] complete = {true};
    var row = new ArrayList<VersionLog.Entry>(); // consecutive entries of one row
    LaterWrites later = builder.laterWrites();
    logged.visit(entry -> {
      if (entry.seq().isAfter(last)) {
        return false;
      }
      if (!row.isEmpty() && !row.getFirst().isOfSameRow(entry)) {
        builder.add(changes(site, version, row, later));
        boolean atSeqBoundary = entry.seq().isAfter(row.getLast().seq());
        row.clear();
        if (atSeqBoundary && bytes + builder.totalBytes() >= PAGE_BYTES) {
          complete[0] = false;
          return false;
        }
      }
      if (later != null) {
        later.addLogged(entry.seq());
      }
      row.add(entry);
      return true;
    });
    if (!row.isEmpty()) {
      builder.add(changes(site, version, row, later));
    }
    if (!complete[0]) {
      builder.flush();
    }
    return complete[0];
  }

  private @Nullable Cursor readPartial(
      long site, ActorVersions actorVersions, Need.Part need, Cursor from, ChunkSink sink) {
    DbVersion version = need.version();
    VersionLog.Header header = log.header(site, version.value());
    if (!actorVersions.contains(version) || header == null) {
      ChunkBuffer.Page buffered =
          buffer.page(site, need.actor(), version, need.seqs(), new Seq(from.seq()), PAGE_BYTES);
      buffered.chunks().forEach(sink::accept);
      if (actorVersions.contains(version)
          && buffered.chunks().isEmpty()
          && buffer.lastSeq(site, version) == null) {
        sink.accept(new Changeset.Cleared(need.actor(), VersionRange.single(version)));
      }
      return buffered.next() == null ? null : new Cursor(version.value(), buffered.next().value());
    }
    int bytes = 0;
    RangeSet requested = need.seqs().intersect(RangeSet.of(SeqRange.upTo(header.last())));
    if (requested.isEmpty()) { // the request lies beyond the local end, which the peer must learn
      requested = RangeSet.of(new SeqRange(header.last(), header.last()));
    }
    for (RangeSet.Range range : requested.ranges()) {
      if (range.last() < from.seq()) {
        continue;
      }
      var last = new Seq(range.last());
      var first = new Seq(Math.max(range.first(), from.seq()));
      var builder = new ChunkBuilder(need.actor(), version, header, first, sink, null);
      try (VersionLog.LogCursor logged = log.open(site, version.value(), first.value())) {
        if (logged != null && !collect(site, version.value(), logged, builder, last, bytes)) {
          return new Cursor(version.value(), builder.next().value());
        }
      }
      builder.finish(last);
      bytes += builder.totalBytes();
    }
    return null;
  }

  private static int sizeOf(List<Changeset.Full> chunks) {
    return chunks.stream()
        .flatMap(chunk -> chunk.changes().stream())
        .mapToInt(ChangesetCodec::sizeOf)
        .sum();
  }

  /// Returns a row's remaining changes, with the sequence numbers that it has in the log.
  private List<Change> changes(
      long site, long version, List<VersionLog.Entry> entries, @Nullable LaterWrites later) {
    VersionLog.Entry first = entries.getFirst();
    List<Change> remaining =
        rowsByTable
            .computeIfAbsent(first.table(), id -> new StoredRows(sql, tables.byId(id)))
            .changes(site, version, new PackedKey(first.key()), first.seq(), later);
    return entries.size() == 1 || remaining.isEmpty() ? remaining : spread(remaining, entries);
  }

  /// Assigns a change to every sequence number, so that a peer that requests any of them receives
  /// the row.
  private static List<Change> spread(List<Change> changes, List<VersionLog.Entry> entries) {
    var spread = new ArrayList<Change>();
    for (int i = 0; i < Math.max(changes.size(), entries.size()); i++) {
      Change change = changes.get(Math.min(i, changes.size() - 1));
      Seq seq = entries.get(Math.min(i, entries.size() - 1)).seq();
      spread.add(
          new Change(
              change.table(),
              change.key(),
              change.column(),
              change.value(),
              change.columnVersion(),
              change.causalLength(),
              seq));
    }
    return spread;
  }
}
