package dev.verdigris.templates;

import dev.verdigris.client.RowSink;
import dev.verdigris.client.Statement;
import dev.verdigris.script.MemoryBudget;

/// The node that a template queries: in the same process, or over its HTTP API.
public interface QuerySource {
  /// Detects changes to the result of one query.
  interface Watch extends AutoCloseable {
    /// Calls `onChange` whenever the result has changed or may have changed. Returns when the watch
    /// is closed.
    ///
    /// @throws QueryException if the node has dropped the query
    void listen(Runnable onChange);

    /// Ends the watch. May be called on any thread.
    @Override
    void close();
  }

  /// Runs a read-only query.
  ///
  /// @throws QueryException if it fails
  void query(Statement query, RowSink rows);

  /// Starts to watch a query. Every change after this method returns is reported.
  ///
  /// @throws QueryException if it cannot be watched
  Watch watch(Statement query);

  /// Returns the memory that the templates of this source share.
  default MemoryBudget memory() {
    return MemoryBudget.STANDALONE;
  }
}
