package dev.verdigris.deletion;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.verify.InitialLengths;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The local database, as a [KeyComparison] uses it. Each call is one transaction.
public interface LocalRows {
  /// Adopts the peer's initial causal lengths. Local inserts use them once the `missing` versions have
  /// arrived.
  ///
  /// @param lamportTime see [VerifyResponse.Collected]
  /// @return all tables that have clocks
  List<TableRef> begin(
      InitialLengths lengths, Timestamp lamportTime, SortedMap<ActorId, RangeSet> missing);

  /// Reads the next live rows of a table whose causal length is below a limit.
  ///
  /// @param after null at the start of the table
  /// @param rowsMax the most rows to scan, up to [VerifyRequest.FindAbsent#ROWS_MAX]
  Page read(TableRef table, @Nullable PackedKey after, long lengthBelow, int rowsMax);

  /// [Judges][AbsentRow#judge] the rows as they are now. Removes the deleted ones, and lists the undecided ones.
  /// A removal marks the comparison as incomplete until [#finish].
  Outcome resolve(List<Finding> findings);

  /// Adopts the peer's horizon, and records that the comparison is complete.
  void finish(GcHorizon horizon);

  /// @param stoppedAt the last key that was scanned, or null at the end of the table
  record Page(VerifyRequest.FindAbsent request, @Nullable PackedKey stoppedAt) {}

  /// The rows of one page that the peer lacks.
  record Finding(TableRef table, VerifyResponse.Absent absent) {}

  /// Numbers of rows.
  record Outcome(long removed, long undecided) {
    public static final Outcome NONE = new Outcome(0, 0);

    public Outcome plus(Outcome other) {
      return new Outcome(removed + other.removed, undecided + other.undecided);
    }
  }
}
