package dev.verdigris.crr.verify;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.versions.VersionLog;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.verify.LogPosition;
import dev.verdigris.verify.RowState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// Finds rows in the version log, and adds the rows that a repair has restored. Without its entry,
/// a row would be missing whenever this node served the version.
final class LogPositions {
  private final EngineSql sql;
  private final Sites sites;
  private final int table;

  LogPositions(EngineSql sql, Sites sites, ReplicatedTable table) {
    this.sql = sql;
    this.sites = sites;
    this.table = table.id();
  }

  private record Chunk(
      long firstSeq, Timestamp timestamp, Seq last, List<VersionLog.Entry> entries) {
    static final String SELECT =
        "SELECT first_seq, ts, last_seq, entries FROM __vg_log WHERE site = ?1 AND version = ?2";

    static Chunk read(Statement row) {
      long firstSeq = row.columnLong(0);
      return new Chunk(
          firstSeq,
          new Timestamp(row.columnLong(1)),
          new Seq(row.columnLong(2)),
          VersionLog.entries(firstSeq, row.requireBlob(3)));
    }
  }

  /// Returns the rows with their positions. Reads the log of each version once.
  List<RowState> addTo(List<RowState> rows) {
    var keysByVersion = new TreeMap<Stamp, Set<PackedKey>>();
    for (RowState row : rows) {
      row.stamps()
          .forEach(
              stamp -> keysByVersion.computeIfAbsent(stamp, _ -> new HashSet<>()).add(row.key()));
    }
    var found = new HashMap<PackedKey, List<LogPosition>>();
    keysByVersion.forEach((stamp, keys) ->
        find(stamp, keys, (key, at) -> found.computeIfAbsent(key, _ -> new ArrayList<>()).add(at)));
    return rows.stream()
        .map(row -> row.withPositions(found.getOrDefault(row.key(), List.of())))
        .toList();
  }

  /// Removes the keys that it finds from `wanted`.
  private void find(Stamp stamp, Set<PackedKey> wanted, BiConsumer<PackedKey, LogPosition> found) {
    Statement chunks = bind(Chunk.SELECT, stamp);
    try {
      while (!wanted.isEmpty() && chunks.step()) {
        Chunk chunk = Chunk.read(chunks);
        for (VersionLog.Entry entry : chunk.entries()) {
          var key = new PackedKey(entry.key());
          if (entry.table() == table && wanted.remove(key)) {
            found.accept(key, new LogPosition(stamp, chunk.timestamp(), entry.seq(), chunk.last()));
          }
        }
      }
    } finally {
      chunks.reset();
    }
  }

  /// Lists a row in a version's log, unless it is listed at that position.
  void insert(VersionLog log, PackedKey key, LogPosition position) {
    Stamp stamp = position.stamp();
    Chunk chunk = chunkFor(position);
    Seq seq = position.seq().isAfter(chunk.last()) ? chunk.last() : position.seq();
    var entries = new ArrayList<>(chunk.entries());
    if (entries.stream()
        .anyMatch(entry -> entry.table() == table && Arrays.equals(entry.key(), key.bytes()))) {
      return;
    }
    entries.add(new VersionLog.Entry(seq, table, key.bytes()));
    entries.sort(Comparator.comparingLong(entry -> entry.seq().value()));
    long site = sites.ordinal(stamp.site());
    VersionLog.Header header =
        Objects.requireNonNullElse(
            log.header(site, stamp.version().value()),
            new VersionLog.Header(chunk.timestamp(), chunk.last(), null));
    bind("DELETE FROM __vg_log WHERE site = ?1 AND version = ?2 AND first_seq = ?3", stamp)
        .bindLong(3, chunk.firstSeq())
        .run();
    log.write(site, stamp.version().value(), header, entries);
  }

  /// Returns the last chunk that starts at or before the position, or else the first one, or else a
  /// new one.
  private Chunk chunkFor(LogPosition position) {
    long seq = position.seq().value();
    Statement chunk =
        bind(
                Chunk.SELECT + " ORDER BY first_seq > ?3, abs(first_seq - ?3) LIMIT 1",
                position.stamp())
            .bindLong(3, seq);
    return chunk
        .rows()
        .firstOr(new Chunk(seq, position.timestamp(), position.lastSeq(), List.of()), Chunk::read);
  }

  private Statement bind(String query, Stamp stamp) {
    return sql.get(query)
        .bindLong(1, sites.ordinal(stamp.site()))
        .bindLong(2, stamp.version().value());
  }
}
