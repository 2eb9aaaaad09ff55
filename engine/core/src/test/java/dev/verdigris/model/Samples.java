package dev.verdigris.model;

import java.util.ArrayList;
import java.util.List;

/// Creates actor IDs and changesets for tests.
public final class Samples {
  private Samples() {}

  public static ActorId actor(long number) {
    return new ActorId(0xa, number);
  }

  /// Returns a chunk with one row for each sequence number from `first` to `last`, of a transaction
  /// that ends at `lastSeq`.
  public static Changeset.Full chunk(
      ActorId actor, long version, long first, long last, long lastSeq) {
    List<Change> changes = new ArrayList<>();
    for (long seq = first; seq <= last; seq++) {
      var key = PackedKey.pack(List.of(SqlValue.of(version), SqlValue.of(seq)));
      changes.add(new Change("t", key, "c", SqlValue.of(seq), 1, 1, new Seq(seq)));
    }
    return new Changeset.Full(
        actor,
        new DbVersion(version),
        changes,
        SeqRange.of(first, last),
        new Seq(lastSeq),
        new Timestamp(version << 32));
  }

  /// Returns a whole transaction with one row.
  public static Changeset.Full completeVersion(ActorId actor, long version) {
    return chunk(actor, version, 0, 0, 0);
  }

  /// Returns a whole transaction with DDL.
  public static Changeset.Full schemaChange(ActorId actor, long version) {
    var key = PackedKey.pack(List.of(SqlValue.of(1)));
    var row = new Change(Changeset.SCHEMA_TABLE, key, "definition", SqlValue.of(1), 1, 1, Seq.ZERO);
    return new Changeset.Full(
        actor,
        new DbVersion(version),
        List.of(row),
        SeqRange.upTo(Seq.ZERO),
        Seq.ZERO,
        new Timestamp(1));
  }

  public static Changeset.Cleared cleared(ActorId actor, long first, long last) {
    return new Changeset.Cleared(actor, VersionRange.of(first, last));
  }
}
