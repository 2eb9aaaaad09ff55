package dev.verdigris.crr.check;

import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Sites;
import dev.verdigris.crr.types.Finding;
import dev.verdigris.model.Change;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.RangeSet;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.wire.ChangesetCodec;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks that heads, gaps, buffered chunks and parked versions are consistent, and then answers
/// which versions have been applied.
final class VersionVectorCheck {
  private final EngineSql sql;
  private final SiteNames sites;
  private final Findings findings;
  private final Map<Long, SiteVersions> bySite = new HashMap<>();

  /// The stored versions of one actor.
  private static final class SiteVersions {
    long head;
    RangeSet gaps = RangeSet.EMPTY;
    final Map<Long, BufferedChunks> buffered = new TreeMap<>();
    final Set<Long> parked = new HashSet<>();
  }

  /// The buffered chunks of one version.
  private static final class BufferedChunks {
    RangeSet received = RangeSet.EMPTY;
    long last = Long.MAX_VALUE;

    boolean isComplete() {
      return received.containsAll(0, last);
    }
  }

  VersionVectorCheck(EngineSql sql, SiteNames sites, Findings findings) {
    this.sql = sql;
    this.sites = sites;
    this.findings = findings;
  }

  void check() {
    checkHeads();
    checkGaps();
    checkParked();
    checkChunks();
    bySite.forEach(this::crossCheck);
  }

  private void checkHeads() {
    Statement rows = sql.get("SELECT site, head FROM __vg_book ORDER BY site");
    while (rows.step()) {
      long site = rows.columnLong(0);
      requireKnown(Finding.Part.BOOK, site, "the version vector");
      long head = rows.columnLong(1);
      if (head < 0 || head == Long.MAX_VALUE) {
        findings.addForSite(
            Finding.Part.BOOK, name(site), null, "the latest known version is invalid: " + head);
      }
      versionsOf(site).head = head;
    }
    rows.reset();
    // The local head is at least the last version in the local log, the only place where local
    // versions are recorded.
    long lastLocal =
        sql.queryLong("SELECT ifnull(max(version), 0) FROM __vg_log WHERE site = " + Sites.OWN);
    versionsOf(Sites.OWN).head = Math.max(versionsOf(Sites.OWN).head, lastLocal);
  }

  /// Local versions can have gaps too: a node restored from a backup syncs the rest from its peers.
  private void checkGaps() {
    Statement rows = sql.get("SELECT site, first, last FROM __vg_gap ORDER BY site, first");
    while (rows.step()) {
      long site = rows.columnLong(0);
      long first = rows.columnLong(1);
      long last = rows.columnLong(2);
      requireKnown(Finding.Part.BOOK, site, "a gap");
      String gap = "the gap " + first + ".." + last;
      SiteVersions versions = versionsOf(site);
      if (first < 1 || last < first || last == Long.MAX_VALUE) {
        findings.addForSite(Finding.Part.BOOK, name(site), null, gap + " is not a valid range");
        continue;
      }
      if (last >= versions.head) {
        findings.addForSite(
            Finding.Part.BOOK,
            name(site),
            null,
            gap + " does not end below the latest known version " + versions.head);
      }
      if (versions.gaps.intersects(first - 1, last)) {
        findings.addForSite(
            Finding.Part.BOOK, name(site), null, gap + " overlaps or adjoins the previous gap");
      }
      versions.gaps = versions.gaps.plus(first, last);
    }
    rows.reset();
  }

  private void checkParked() {
    Statement rows = sql.get("SELECT site, version FROM __vg_parked ORDER BY site, version");
    while (rows.step()) {
      long site = rows.columnLong(0);
      long version = rows.columnLong(1);
      requireKnown(Finding.Part.BUFFER, site, "a parked version");
      versionsOf(site).parked.add(version);
    }
    rows.reset();
  }

  private void checkChunks() {
    Statement rows =
        sql.get(
            "SELECT site, version, first_seq, last_seq, last_of_version, "
                + "changes FROM __vg_buffer ORDER BY site, version, first_seq");
    while (rows.step()) {
      long site = rows.columnLong(0);
      long version = rows.columnLong(1);
      long first = rows.columnLong(2);
      long last = rows.columnLong(3);
      long lastOfVersion = rows.columnLong(4);
      requireKnown(Finding.Part.BUFFER, site, "a buffered chunk");
      String chunk = "the buffered chunk " + first + ".." + last;
      if (first < 0 || last < first || lastOfVersion < last || lastOfVersion == Long.MAX_VALUE) {
        report(site, version, chunk + " is not a valid range in 0.." + lastOfVersion);
        continue;
      }
      String error = decodingError(rows.requireBlob(5), first, last);
      if (error != null) {
        report(site, version, chunk + " cannot be decoded: " + error);
      }
      BufferedChunks chunks =
          versionsOf(site).buffered.computeIfAbsent(version, _ -> new BufferedChunks());
      chunks.received = chunks.received.plus(first, last);
      chunks.last = Math.min(chunks.last, lastOfVersion);
    }
    rows.reset();
  }

  private static @Nullable String decodingError(byte[] stored, long first, long last) {
    List<Change> changes;
    try {
      changes = ChangesetCodec.decode(stored);
    } catch (MalformedMessageException e) {
      return String.valueOf(e.getMessage());
    }
    for (Change change : changes) {
      long seq = change.seq().value();
      if (seq < first || seq > last) {
        return "it contains seq " + seq;
      }
    }
    return null;
  }

  /// Runs the checks that need all four tables.
  private void crossCheck(long site, SiteVersions versions) {
    versions.buffered.forEach((version, chunks) -> {
      if (version < 1 || version > versions.head) {
        report(
            site,
            version,
            "the version has buffered chunks, but the latest known version is " + versions.head);
      }
      if (versions.gaps.contains(Math.max(version, 0))) {
        report(site, version, "the version has buffered chunks but is in a gap");
      }
      if (versions.parked.contains(version) && !chunks.isComplete()) {
        report(
            site,
            version,
            "the version is parked, but only the sequence numbers "
                + chunks.received
                + " of 0.."
                + chunks.last
                + " are buffered");
      }
      if (!versions.parked.contains(version) && chunks.isComplete()) {
        report(site, version, "the version is fully buffered but neither merged nor parked");
      }
    });
    for (long version : versions.parked) {
      if (!versions.buffered.containsKey(version)) {
        report(site, version, "the version is parked but has no buffered chunks");
      }
    }
  }

  private void report(long site, long version, String message) {
    findings.addForSite(Finding.Part.BUFFER, name(site), version, message);
  }

  private void requireKnown(Finding.Part part, long site, String subject) {
    if (!sites.isKnown(site)) {
      findings.add(part, subject + " refers to unknown site ordinal " + site);
    }
  }

  private SiteVersions versionsOf(long site) {
    return bySite.computeIfAbsent(site, _ -> new SiteVersions());
  }

  String name(long site) {
    return sites.of(site);
  }

  boolean isKnown(long site) {
    return sites.isKnown(site);
  }

  /// Returns why the version cannot have written to any row, or null if it has been applied.
  @Nullable String whyNotMerged(long site, long version) {
    SiteVersions versions = bySite.get(site);
    if (versions == null) {
      return "the version vector has no entry for that site";
    }
    if (version < 1 || version > versions.head) {
      return "the latest known version of that site is " + versions.head;
    }
    if (versions.gaps.contains(version)) {
      return "it is in a gap";
    }
    if (versions.parked.contains(version)) {
      return "it is parked";
    }
    return versions.buffered.containsKey(version) ? "it is only partially received" : null;
  }
}
