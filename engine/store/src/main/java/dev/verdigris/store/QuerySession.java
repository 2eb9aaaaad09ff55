package dev.verdigris.store;

import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.wire.WireFormat;
import org.jspecify.annotations.Nullable;

/// The read-only view of the database that a client query receives.
///
/// A session is valid until the work that received it returns. Close all statements before then.
public interface QuerySession {
  /// The maximum size of a value or row that a query may produce. SQLite keeps several of them off
  /// the heap for each reader, so the limit is lower with a small heap, which implies a small host.
  /// It is never below the size of a version log chunk.
  int VALUE_BYTES_MAX =
      Math.clamp(MemoryPlan.PROCESS.heapBytes() / 8, 2 * WireFormat.CHANGES_BYTES_MAX, 64 << 20);

  /// Compiles the first statement of `sql` and leaves the rest as its [Statement#tail].
  ///
  /// @return null if `sql` contains no statement
  @Nullable Statement prepareFirst(String sql);

  /// Compiles exactly one statement, which is cached for reuse when it is closed.
  Statement prepare(String sql);

  /// Returns why the last denied statement was denied, or null if none was.
  @Nullable String denialReason();

  /// Rejects later statements of this session that use a table for which `policy` has no grant.
  ///
  /// @param policy null allows all tables, which is the default
  void restrictTables(@Nullable TablePolicy policy);
}
