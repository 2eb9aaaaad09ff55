package dev.verdigris.importer;

import dev.verdigris.crr.types.ParkedVersion;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.database.Replica;
import dev.verdigris.wire.ChangesetCodec;
import dev.verdigris.wire.WireFormat;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Imports the versions that Corrosion had received only in part.
///
/// Imported versions keep cr-sqlite's sequence numbers on every node, so an imported part and the
/// rest from a peer form a complete version. The parts are applied like any remote chunks: they are
/// buffered, or merged if nothing is missing.
final class PartialVersions {
  /// A chunk ends with the change that reaches this size.
  private static final int CHUNK_BYTES = 8 * 1024;

  private final Source source;
  private final Set<String> skippedTables;
  private final Replica replica;
  private final List<String> notes;
  private long imported;
  private long skipped;

  /// Creates the importer.
  ///
  /// @param skippedTables the tables whose keys cr-sqlite does not normalize. Versions that touch
  ///     them are skipped and later requested in full
  PartialVersions(Source source, Set<String> skippedTables, Replica replica, List<String> notes) {
    this.source = source;
    this.skippedTables = Set.copyOf(skippedTables);
    this.replica = replica;
    this.notes = notes;
  }

  /// A received range of sequence numbers of one version.
  private record ReceivedRange(
      byte[] site, long version, long first, long last, long lastOfVersion, Timestamp timestamp) {
    boolean isOfSameVersion(ReceivedRange other) {
      return version == other.version && ActorId.ofBytes(site).equals(ActorId.ofBytes(other.site));
    }
  }

  /// Imports the versions one by one. Each must fit in memory.
  void run() {
    var ranges = new ArrayList<ReceivedRange>();
    try (Statement rows =
        source
            .connection()
            .prepare(
                "SELECT site_id, db_version, start_seq, "
                    + "end_seq, last_seq, ts FROM __corro_seq_bookkeeping "
                    + "WHERE length(site_id) = "
                    + ActorId.BYTES
                    + " AND db_version > 0 "
                    + "AND start_seq BETWEEN 0 AND end_seq AND end_seq <= last_seq "
                    + "ORDER BY site_id, db_version, start_seq")) {
      while (rows.step()) {
        var range =
            new ReceivedRange(
                rows.requireBlob(0),
                rows.columnLong(1),
                rows.columnLong(2),
                rows.columnLong(3),
                rows.columnLong(4),
                TableImport.timestamp(rows.columnText(5)));
        if (!ranges.isEmpty() && !ranges.getFirst().isOfSameVersion(range)) {
          importVersion(ranges);
          ranges.clear();
        }
        ranges.add(range);
      }
    }
    if (!ranges.isEmpty()) {
      importVersion(ranges);
    }
    if (imported > 0) {
      notes.add(
          imported + " versions were partially received; the rest will be requested from peers");
    }
    if (skipped > 0) {
      notes.add(
          skipped
              + " partially received versions have changes that cannot be converted; they will be"
              + " requested from peers in full");
    }
  }

  private void importVersion(List<ReceivedRange> ranges) {
    var chunks = new ArrayList<Changeset>();
    for (ReceivedRange range : ranges) {
      if (!read(range, chunks)) {
        skipped++;
        return;
      }
    }
    imported++;
    for (ParkedVersion parked : replica.apply(chunks).parked()) {
      notes.add(
          "version "
              + parked.version()
              + " of "
              + parked.actor().toUuidString()
              + " cannot be merged: "
              + parked.reason());
    }
  }

  /// Converts a range into chunks.
  ///
  /// @return false if one of its changes cannot be represented
  private boolean read(ReceivedRange range, List<Changeset> chunks) {
    var changes = new ArrayList<Change>();
    long first = range.first();
    int bytes = 0;
    try (Statement rows =
        source
            .connection()
            .prepare(
                "SELECT \"table\", pk, cid, val, "
                    + "col_version, cl, seq FROM __corro_buffered_changes WHERE site_id = ?1 "
                    + "AND db_version = ?2 AND seq BETWEEN ?3 AND ?4 ORDER BY seq")) {
      rows.bindBlob(1, range.site())
          .bindLong(2, range.version())
          .bindLong(3, range.first())
          .bindLong(4, range.last());
      while (rows.step()) {
        Change change = change(rows);
        if (!isRepresentable(change)) {
          return false;
        }
        if (bytes >= CHUNK_BYTES) {
          long last = changes.getLast().seq().value();
          chunks.add(chunk(range, changes, first, last));
          first = last + 1;
          changes.clear();
          bytes = 0;
        }
        changes.add(change);
        bytes += ChangesetCodec.sizeOf(change);
      }
    }
    chunks.add(chunk(range, changes, first, range.last()));
    return true;
  }

  private static Change change(Statement row) {
    String column = row.requireText(2);
    long causalLength = row.columnLong(5);
    return new Change(
        row.requireText(0),
        new PackedKey(Objects.requireNonNullElse(row.columnBlob(1), new byte[0])),
        column,
        SqlValues.read(row, 3),
        column.equals(Change.ROW) ? causalLength : row.columnLong(4),
        causalLength,
        new Seq(row.columnLong(6)));
  }

  private boolean isRepresentable(Change change) {
    try {
      change.key().requireWellFormed();
    } catch (MalformedMessageException _) {
      return false;
    }
    return !skippedTables.contains(change.table())
        && change.causalLength() > 0
        && change.columnVersion() >= 0
        && isValidName(change.table())
        && isValidName(change.column())
        && change.key().bytes().length <= WireFormat.KEY_BYTES_MAX
        && change.estimatedBytes() <= WireFormat.VALUE_BYTES_MAX;
  }

  private static boolean isValidName(String name) {
    return name.getBytes(StandardCharsets.UTF_8).length <= WireFormat.NAME_BYTES_MAX;
  }

  private static Changeset.Full chunk(
      ReceivedRange range, List<Change> changes, long first, long last) {
    return new Changeset.Full(
        ActorId.ofBytes(range.site()),
        new DbVersion(range.version()),
        changes,
        SeqRange.of(first, last),
        new Seq(range.lastOfVersion()),
        range.timestamp());
  }
}
