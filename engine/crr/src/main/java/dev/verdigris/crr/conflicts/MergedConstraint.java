package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.TouchedRows;
import java.util.List;

/// A constraint that merged rows can violate. SQLite enforces it for each node's own clients. Violations
/// caused by concurrent writes on different nodes are resolved here, identically on every node, and
/// are [listed][Conflicts] while they remain unresolved.
///
/// The methods run at the end of every transaction that modifies replicated rows, so they must be
/// nearly free when there is nothing to do.
public interface MergedConstraint {
  /// Called within the transaction after remote versions were merged, or after the preceding
  /// constraint changed visible values. Writes made here are not captured.
  ///
  /// @param touched the changed rows, possibly with duplicates
  /// @return the rows whose visible values changed
  List<RowKey> afterMerge(List<RowKey> touched);

  /// Called after a client transaction's clocks and log are written. An exception rolls the
  /// transaction back. Writes made here are not captured and belong to no version.
  ///
  /// @param version the transaction's version
  /// @param touched the rows that the client modified
  /// @return the rows whose visible values changed
  List<RowKey> afterLocalWrite(long version, TouchedRows touched);
}
