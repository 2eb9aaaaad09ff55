package dev.verdigris.crr.versions;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.wire.ChangesetCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Stores the chunks of versions that are not merged, because they are incomplete or parked.
public final class ChunkBuffer {
  /// Every possible sequence number.
  static final RangeSet ALL = RangeSet.of(0, Long.MAX_VALUE - 1);

  private final EngineSql sql;

  public ChunkBuffer(EngineSql sql) {
    this.sql = sql;
  }

  public void add(long site, Changeset.Full chunk) {
    Statement insert =
        sql.get("INSERT OR REPLACE INTO __vg_buffer VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7)");
    insert
        .bindLong(1, site)
        .bindLong(2, chunk.version().value())
        .bindLong(3, chunk.seqs().first().value())
        .bindLong(4, chunk.seqs().last().value())
        .bindLong(5, chunk.lastSeq().value())
        .bindLong(6, chunk.timestamp().ntp64())
        .bindBlob(7, ChangesetCodec.encode(chunk.changes(), chunk.context()))
        .run();
  }

  /// Some chunks of a version, ordered by first sequence number.
  ///
  /// @param next the first sequence number of the next page, or null if there is none
  record Page(List<Changeset.Full> chunks, @Nullable Seq next) {}

  /// Returns the chunks that start at or after `from` and overlap `wanted`.
  ///
  /// @param bytesMax the stored size at which the page ends, after the chunks that reach it
  Page page(long site, ActorId actor, DbVersion version, RangeSet wanted, Seq from, int bytesMax) {
    Statement rows =
        sql.get(
            "SELECT first_seq, last_seq, last_of_version, ts, changes "
                + "FROM __vg_buffer WHERE site = ?1 AND version = ?2 AND first_seq >= ?3 "
                + "ORDER BY first_seq, last_seq");
    rows.bindLong(1, site).bindLong(2, version.value()).bindLong(3, from.value());
    var chunks = new ArrayList<Changeset.Full>();
    long bytes = 0;
    try {
      while (rows.step()) {
        SeqRange seqs = SeqRange.of(rows.columnLong(0), rows.columnLong(1));
        if (bytes >= bytesMax && seqs.first().isAfter(chunks.getLast().seqs().first())) {
          return new Page(chunks, seqs.first());
        }
        if (wanted.intersects(seqs.first().value(), seqs.last().value())) {
          byte[] stored = rows.requireBlob(4);
          ChangesetCodec.Stored decoded = decode(stored);
          chunks.add(
              new Changeset.Full(
                  actor,
                  version,
                  decoded.changes(),
                  seqs,
                  new Seq(rows.columnLong(2)),
                  new Timestamp(rows.columnLong(3)),
                  decoded.context()));
          bytes += stored.length;
        }
      }
    } finally {
      rows.reset();
    }
    return new Page(chunks, null);
  }

  /// Returns the lowest last sequence number reported by the version's chunks, or null if there are
  /// none.
  @Nullable Seq lastSeq(long site, DbVersion version) {
    String query =
        "SELECT ifnull(min(last_of_version), -1) FROM __vg_buffer "
            + "WHERE site = ?1 AND version = ?2";
    long last = sql.query(query, site, version.value()).number();
    return last < 0 ? null : new Seq(last);
  }

  /// Returns whether the buffer has a chunk with this one's version number, but of another transaction.
  public boolean hasOtherTransaction(long site, Changeset.Full chunk) {
    String query =
        "SELECT ifnull((SELECT ts != ?3 FROM __vg_buffer WHERE site = ?1 AND version = ?2 LIMIT 1),"
            + " 0)";
    return sql.query(query, site, chunk.version().value(), chunk.timestamp().ntp64()).number() != 0;
  }

  static ChangesetCodec.Stored decode(byte[] stored) {
    try {
      return ChangesetCodec.decodeWithContext(stored);
    } catch (MalformedMessageException e) {
      throw new UncheckedIOException("a stored chunk is corrupt", new IOException(e));
    }
  }

  public void drop(long site, DbVersion version) {
    sql.get("DELETE FROM __vg_buffer WHERE site = ?1 AND version = ?2")
        .bindLong(1, site)
        .bindLong(2, version.value())
        .run();
  }

  // Marks a version as parked. All its chunks are buffered, and the version vector counts it as
  // received.

  public void park(long site, DbVersion version, String reason) {
    sql.get("INSERT OR REPLACE INTO __vg_parked VALUES (?1, ?2, ?3)")
        .bindLong(1, site)
        .bindLong(2, version.value())
        .bindText(3, reason)
        .run();
  }

  /// Removes the parked mark and keeps the chunks.
  public void unpark(long site, DbVersion version) {
    sql.get("DELETE FROM __vg_parked WHERE site = ?1 AND version = ?2")
        .bindLong(1, site)
        .bindLong(2, version.value())
        .run();
  }

  public long parkedCount() {
    return sql.queryLong("SELECT count(*) FROM __vg_parked");
  }

  /// Identifies a parked version by site ordinal.
  public record Parked(long site, DbVersion version) {}

  public List<Parked> parked() {
    return sql.query("SELECT site, version FROM __vg_parked ORDER BY site, version")
        .map(row -> new Parked(row.columnLong(0), new DbVersion(row.columnLong(1))));
  }
}
