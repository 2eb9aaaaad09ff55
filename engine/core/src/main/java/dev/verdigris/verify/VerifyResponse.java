package dev.verdigris.verify;

import dev.verdigris.model.PackedKey;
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
  record TableList(List<TableRef> tables) implements VerifyResponse {
    public TableList {
      tables = List.copyOf(tables);
    }
  }

  /// @param rows the number of rows that were hashed. Tombstones are not, because replicas
  ///     garbage-collect them at different times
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

  /// @param versions the versions that these rows reflect. A node that is still joining reports
  ///     none
  /// @param initialCausalLength above that of every tombstone that the replica has collected
  /// @param rows the state of the first requested keys, in order: of all, unless they are large,
  ///     and of at least one
  /// @param droppedColumns the identities of the columns whose cells the replica may have collected
  record Rows(
      MergedVersions versions,
      long initialCausalLength,
      List<RowState> rows,
      List<String> droppedColumns)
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

  enum RepairResult {
    WRITTEN,
    /// The row has changed since it was judged, and was left alone.
    OUTDATED,
    /// The replica's schema or database rejected the write.
    FAILED
  }
}
