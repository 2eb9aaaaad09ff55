package dev.verdigris.verify;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.RangeSet;
import java.util.List;

/// A request to one replica, which may be the local one. Each has one [VerifyResponse], and reads
/// or writes in one transaction of its own. Any request may result in [VerifyResponse.Failed].
public sealed interface VerifyRequest {
  /// The most rows that a request may ask a replica to scan.
  int SCAN_ROWS_MAX = 49_152;

  /// A scan also ends after this many bytes of keys and values for each row that it may read.
  int SCAN_BYTES_PER_ROW = 256;

  int BUCKETS_MAX = 256;

  /// The most rows that a request may name.
  int KEYS_MAX = 256;

  /// The value of [Digest#tombstonesAbove] that leaves out all tombstones.
  long NO_TOMBSTONES = Long.MAX_VALUE;

  /// Asks for [VerifyResponse.TableList].
  record ListTables() implements VerifyRequest {}

  /// Asks for the [VerifyResponse.Sums] of the row hashes in a range.
  ///
  /// @param rowsMax the scan ends early after this many clocks, including tombstones
  /// @param buckets the number of sums; the hash of its key assigns a row to one of them
  /// @param tombstonesAbove tombstones with a greater causal length are hashed like rows
  record Digest(TableRef table, KeyRange range, int rowsMax, int buckets, long tombstonesAbove)
      implements VerifyRequest {}

  /// Asks for the [VerifyResponse.RowHashes] of the rows in some of the buckets of a range.
  ///
  /// @param selected the bucket numbers, each below [#BUCKETS_MAX]
  /// @param tombstonesAbove as in [Digest]
  record ListRows(
      TableRef table, KeyRange range, int rowsMax, RangeSet selected, long tombstonesAbove)
      implements VerifyRequest {}

  /// Asks for [VerifyResponse.Rows].
  ///
  /// @param withPositions whether to include [RowState#positions], which reads the version log
  record Fetch(TableRef table, List<PackedKey> keys, boolean withPositions)
      implements VerifyRequest {
    public Fetch {
      keys = List.copyOf(keys);
    }
  }

  /// Asks a replica to write repairs. The response is [VerifyResponse.Repaired].
  record Repair(TableRef table, List<RowRepair> repairs) implements VerifyRequest {
    public Repair {
      repairs = List.copyOf(repairs);
    }
  }

  /// Notifies a peer that these rows of its own may be wrong, so that it checks them now instead of
  /// in its next pass. The response is [VerifyResponse.Accepted].
  record Recheck(TableRef table, List<PackedKey> keys) implements VerifyRequest {
    public Recheck {
      keys = List.copyOf(keys);
    }
  }

  /// Asks for [VerifyResponse.Collected].
  record ListCollected() implements VerifyRequest {}

  /// Asks which rows are [VerifyResponse.Absent].
  ///
  /// @param writers the actors whose versions the response is to list
  record FindAbsent(TableRef table, List<LiveKey> rows, List<ActorId> writers)
      implements VerifyRequest {
    public static final int ROWS_MAX = 4_096;

    /// The epochs of this many actors fit in one message.
    public static final int WRITERS_MAX = 120;

    public FindAbsent {
      rows = List.copyOf(rows);
      writers = List.copyOf(writers);
    }
  }
}
