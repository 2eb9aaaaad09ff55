package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.TouchedRows;
import java.util.List;

/// What a schema says about several rows at once. SQLite holds the clients of a node to it. What
/// nodes that were apart have broken together is put right here, in the same way on each of them,
/// and stands in the [list][Conflicts] as long as it cannot be.
///
/// Both methods are called at the end of every transaction that has touched replicated rows, and
/// must cost nothing where there is nothing to do.
public interface CrossRowConstraint {
  /// Versions of others were merged, within the transaction under way, or the promise before this
  /// one has changed what rows show. What is written here fires no triggers of ours.
  ///
  /// @param touched the rows of which something changed; one may be there several times
  /// @return the rows that show something else now
  List<RowKey> merged(List<RowKey> touched);

  /// A client's transaction has done its work, and its clocks and log are written. What this
  /// throws undoes it. What is written here is in no version, and fires no triggers of ours.
  ///
  /// @param version the number of the transaction
  /// @param touched by the client
  /// @return the rows that show something else now
  List<RowKey> written(long version, TouchedRows touched);
}
