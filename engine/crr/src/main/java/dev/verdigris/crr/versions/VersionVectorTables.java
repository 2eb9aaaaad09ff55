package dev.verdigris.crr.versions;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.versionvector.VersionVectorDelta;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Persists the version vector as a head and gaps per actor. Partial versions are derived from the
/// buffered chunks that are not parked.
///
/// A local version is recorded only in the version log, which saves one page write per local
/// transaction. The local head is therefore the maximum of the stored head, which covers versions
/// received back from peers, and the last version in the local log.
public final class VersionVectorTables {
  private final EngineSql sql;
  private final Sites sites;

  public VersionVectorTables(EngineSql sql, Sites sites) {
    this.sql = sql;
    this.sites = sites;
  }

  public SortedMap<ActorId, ActorVersions> load() {
    Set<Long> irregular =
        new HashSet<>(
            sql.query(
                    "SELECT site FROM __vg_gap UNION SELECT site FROM __vg_buffer UNION SELECT ?1",
                    Sites.OWN)
                .map(row -> row.columnLong(0)));
    ActorRecords records = ActorRecords.EMPTY;
    Statement rows =
        sql.get("SELECT site, site_id, head FROM __vg_book LEFT JOIN __vg_site ON ordinal = site");
    try {
      while (rows.step()) {
        long site = rows.columnLong(0);
        if (!irregular.contains(site)) {
          records =
              records.withVersions(
                  rows.columnIsNull(1) ? sites.actor(site) : ActorId.ofBytes(rows.requireBlob(1)),
                  new ActorVersions(
                      new DbVersion(rows.columnLong(2)),
                      RangeSet.EMPTY,
                      Collections.emptyNavigableMap()));
        }
      }
    } finally {
      rows.reset();
    }
    for (long site : irregular) {
      ActorVersions versions = load(site);
      if (versions.head().value() != 0) {
        records = records.withVersions(sites.actor(site), versions);
      }
    }
    return records.versionVector();
  }

  /// Loads the entry of one actor.
  public ActorVersions load(long site) {
    long head = queryLong("SELECT head FROM __vg_book WHERE site = ?1", site);
    if (site == Sites.OWN) {
      head = Math.max(head, queryLong("SELECT max(version) FROM __vg_log WHERE site = ?1", site));
    }
    return head == 0 ? ActorVersions.EMPTY : load(site, head);
  }

  /// Returns the query's result, or 0 if there is no row.
  private long queryLong(String query, long site) {
    return sql.query(query, site).number();
  }

  private ActorVersions load(long site, long head) {
    List<RangeSet.Range> gaps =
        sql.query("SELECT first, last FROM __vg_gap WHERE site = ?1", site)
            .map(row -> new RangeSet.Range(row.columnLong(0), row.columnLong(1)));
    return new ActorVersions(new DbVersion(head), RangeSet.ofAll(gaps), partials(site));
  }

  private NavigableMap<DbVersion, PartialVersion> partials(long site) {
    Statement rows =
        sql.get(
            "SELECT version, first_seq, last_seq, last_of_version "
                + "FROM __vg_buffer b WHERE site = ?1 AND NOT EXISTS (SELECT 1 FROM __vg_parked p "
                + "WHERE p.site = b.site AND p.version = b.version)");
    rows.bindLong(1, site);
    var partials = new TreeMap<DbVersion, PartialVersion>();
    while (rows.step()) {
      RangeSet received = RangeSet.of(rows.columnLong(1), rows.columnLong(2));
      var lastSeq = new Seq(rows.columnLong(3));
      partials.merge(
          new DbVersion(rows.columnLong(0)),
          new PartialVersion(received, lastSeq),
          VersionVectorTables::combine);
    }
    rows.reset();
    return partials;
  }

  /// Combines two partials. The lower last sequence number wins, as in the in-memory version
  /// vector.
  private static PartialVersion combine(PartialVersion a, PartialVersion b) {
    Seq last = a.lastSeq().isAfter(b.lastSeq()) ? b.lastSeq() : a.lastSeq();
    RangeSet received = a.received().plus(b.received()).intersect(RangeSet.of(SeqRange.upTo(last)));
    return new PartialVersion(received, last);
  }

  /// Writes a head and gaps. [ChunkBuffer] writes the buffered chunks.
  public void save(VersionVectorDelta delta) {
    long site = sites.ordinal(delta.actor());
    sql.get(
            "INSERT INTO __vg_book VALUES (?1, ?2) ON CONFLICT DO UPDATE SET head = ?2 "
                + "WHERE head < ?2")
        .bindLong(1, site)
        .bindLong(2, delta.head().value())
        .run();
    for (RangeSet.Range gap : delta.removedGaps()) {
      sql.get("DELETE FROM __vg_gap WHERE site = ?1 AND first = ?2")
          .bindLong(1, site)
          .bindLong(2, gap.first())
          .run();
    }
    for (RangeSet.Range gap : delta.addedGaps()) {
      sql.get("INSERT INTO __vg_gap VALUES (?1, ?2, ?3)")
          .bindLong(1, site)
          .bindLong(2, gap.first())
          .bindLong(3, gap.last())
          .run();
    }
  }
}
