package dev.verdigris.importer;

import dev.verdigris.crr.merge.ParkedVersion;
import dev.verdigris.crr.tables.SqlValues;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.MalformedMessage;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Replica;
import dev.verdigris.wire.ChangesetCodec;
import dev.verdigris.wire.WireFormat;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Takes over the versions of which Corrosion had only some pieces.
///
/// Versions that are taken over keep cr-sqlite's positions on every node, so a piece of one from
/// there and the rest from a peer are a whole. The pieces go the way of all that comes from peers:
/// they wait in the buffer, or are merged if nothing is missing.
final class PartialVersions {
  /// A chunk ends with the change that reaches this many bytes.
  private static final int CHUNK_BYTES = 8 * 1024;

  private final Source source;
  private final Set<String> tablesLeftOut;
  private final Replica replica;
  private final List<String> notes;
  private long taken;
  private long leftOut;

  /// @param tablesLeftOut tables whose keys cr-sqlite names in another way than we do: versions
  ///     that speak of them are asked for as a whole
  PartialVersions(Source source, Set<String> tablesLeftOut, Replica replica, List<String> notes) {
    this.source = source;
    this.tablesLeftOut = Set.copyOf(tablesLeftOut);
    this.replica = replica;
    this.notes = notes;
  }

  /// Consecutive positions of a version that have come.
  private record Piece(
      byte[] site, long version, long first, long last, long lastOfAll, Timestamp timestamp) {
    boolean isOfSameVersion(Piece other) {
      return version == other.version && ActorId.ofBytes(site).equals(ActorId.ofBytes(other.site));
    }
  }

  /// Does it, one version after the other. Each must fit into memory, as it must to be merged.
  void take() {
    var pieces = new ArrayList<Piece>();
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
        var piece =
            new Piece(
                Objects.requireNonNull(rows.columnBlob(0)),
                rows.columnLong(1),
                rows.columnLong(2),
                rows.columnLong(3),
                rows.columnLong(4),
                TableImport.timestamp(rows.columnText(5)));
        if (!pieces.isEmpty() && !pieces.getFirst().isOfSameVersion(piece)) {
          take(pieces);
          pieces.clear();
        }
        pieces.add(piece);
      }
    }
    if (!pieces.isEmpty()) {
      take(pieces);
    }
    if (taken > 0) {
      notes.add(taken + " versions had come in part; peers will be asked for the rest");
    }
    if (leftOut > 0) {
      notes.add(
          leftOut
              + " versions had come in part, with changes that are told in another "
              + "way here; peers will be asked for them as a whole");
    }
  }

  private void take(List<Piece> pieces) {
    var chunks = new ArrayList<Changeset>();
    for (Piece piece : pieces) {
      if (!read(piece, chunks)) {
        leftOut++;
        return;
      }
    }
    taken++;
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

  /// Adds the chunks of a piece.
  ///
  /// @return false if something of it cannot be told
  private boolean read(Piece piece, List<Changeset> chunks) {
    var changes = new ArrayList<Change>();
    long first = piece.first();
    int bytes = 0;
    try (Statement rows =
        source
            .connection()
            .prepare(
                "SELECT \"table\", pk, cid, val, "
                    + "col_version, cl, seq FROM __corro_buffered_changes WHERE site_id = ?1 "
                    + "AND db_version = ?2 AND seq BETWEEN ?3 AND ?4 ORDER BY seq")) {
      rows.bindBlob(1, piece.site())
          .bindLong(2, piece.version())
          .bindLong(3, piece.first())
          .bindLong(4, piece.last());
      while (rows.step()) {
        Change change = change(rows);
        if (!canBeTold(change)) {
          return false;
        }
        if (bytes >= CHUNK_BYTES) {
          long last = changes.getLast().seq().value();
          chunks.add(chunk(piece, changes, first, last));
          first = last + 1;
          changes.clear();
          bytes = 0;
        }
        changes.add(change);
        bytes += ChangesetCodec.sizeOf(change);
      }
    }
    chunks.add(chunk(piece, changes, first, piece.last()));
    return true;
  }

  private static Change change(Statement row) {
    String column = Objects.requireNonNull(row.columnText(2));
    long causalLength = row.columnLong(5);
    return new Change(
        Objects.requireNonNull(row.columnText(0)),
        new PackedKey(Objects.requireNonNullElse(row.columnBlob(1), new byte[0])),
        column,
        SqlValues.read(row, 3),
        column.equals(Change.ROW) ? causalLength : row.columnLong(4),
        causalLength,
        new Seq(row.columnLong(6)));
  }

  private boolean canBeTold(Change change) {
    try {
      change.key().requireWellFormed();
    } catch (MalformedMessage _) {
      return false;
    }
    return !tablesLeftOut.contains(change.table())
        && change.causalLength() > 0
        && change.columnVersion() >= 0
        && isName(change.table())
        && isName(change.column())
        && change.key().bytes().length <= WireFormat.KEY_BYTES_MAX
        && change.estimatedBytes() <= WireFormat.VALUE_BYTES_MAX;
  }

  private static boolean isName(String name) {
    return name.getBytes(StandardCharsets.UTF_8).length <= WireFormat.NAME_BYTES_MAX;
  }

  private static Changeset.Full chunk(Piece piece, List<Change> changes, long first, long last) {
    return new Changeset.Full(
        ActorId.ofBytes(piece.site()),
        new DbVersion(piece.version()),
        changes,
        SeqRange.of(first, last),
        new Seq(piece.lastOfAll()),
        piece.timestamp());
  }
}
