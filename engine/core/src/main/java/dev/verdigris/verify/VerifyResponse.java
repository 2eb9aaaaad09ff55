package dev.verdigris.verify;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Timestamp;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The result of a [VerifyRequest].
public sealed interface VerifyResponse {
  /// Confirms the start of a session, or a [VerifyRequest.Recheck].
  record Accepted() implements VerifyResponse {}

  /// The replica could not be reached, or could not perform the request.
  record Failed(Cause cause, String detail) implements VerifyResponse {}

  enum Cause {
    /// The request failed in the replica's database.
    ERROR,
    /// The peer has too many sessions, is shutting down, or belongs to another cluster.
    REJECTED,
    UNREACHABLE,
    /// One of the two nodes does not know a message of the other.
    UNSUPPORTED
  }

  /// All tables for which the replica has clocks, including those that its schema lacks.
  ///
  /// @param lengths above every tombstone that the replica may have collected. Null from release 0.7.0,
  ///     which cannot hash tombstones
  record TableList(List<TableRef> tables, @Nullable InitialLengths lengths)
      implements VerifyResponse {
    public TableList {
      tables = List.copyOf(tables);
    }
  }

  /// @param rows the number of rows that were hashed, without tombstones
  /// @param stoppedAt the last key that the sums cover, or null if they cover the whole range
  /// @param sums the sum of the row hashes in each bucket, modulo 2⁶⁴
  record Sums(long rows, @Nullable PackedKey stoppedAt, List<Long> sums) implements VerifyResponse {
    public Sums {
      sums = List.copyOf(sums);
    }
  }

  record RowHashes(SortedMap<PackedKey, Long> hashes) implements VerifyResponse {
    public RowHashes {
      hashes = Collections.unmodifiableSortedMap(new TreeMap<>(hashes));
    }
  }

  /// @param versions the versions that these rows reflect
  /// @param initialCausalLength above that of every tombstone that the replica has collected
  /// @param rows the state of the first requested keys, in order: of all, unless they are large,
  ///     and of at least one
  /// @param droppedColumns the identities of the columns whose cells the replica may have collected
  /// @param deletionBacklog a hash of the versions whose deletions the replica has applied by comparing
  ///     keys, and that it has yet to receive; 0 if there are none
  record Rows(
      MergedVersions versions,
      long initialCausalLength,
      List<RowState> rows,
      List<String> droppedColumns,
      long deletionBacklog)
      implements VerifyResponse {
    public Rows {
      rows = List.copyOf(rows);
      droppedColumns = List.copyOf(droppedColumns);
    }
  }

  /// @param results one for each requested repair, in order
  record Repaired(List<RepairResult> results) implements VerifyResponse {
    public Repaired {
      results = List.copyOf(results);
    }
  }

  /// The tables from which a replica may have collected tombstones.
  ///
  /// @param replica its actor
  /// @param lamportTime no collected deletion has a later one; zero if it is unknown
  record Collected(ActorId replica, InitialLengths lengths, Timestamp lamportTime)
      implements VerifyResponse {}

  /// @param rows the requested rows for which the replica has no clock, one with a lower causal length,
  ///     or a tombstone that its horizon covers
  /// @param versions its versions of the requested writers at that moment, including contested ones
  /// @param epochs the epochs of those writers, which the requesting node may not have stored yet
  record Absent(List<LiveKey> rows, MergedVersions versions, List<Epoch> epochs)
      implements VerifyResponse {
    public Absent {
      rows = List.copyOf(rows);
      epochs = List.copyOf(epochs);
    }
  }

  enum RepairResult {
    WRITTEN,
    /// The row has changed since it was judged, and was left alone.
    OUTDATED,
    /// The replica's schema or database rejected the write.
    FAILED
  }
}
