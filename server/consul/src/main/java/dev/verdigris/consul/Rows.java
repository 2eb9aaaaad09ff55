package dev.verdigris.consul;

import dev.verdigris.client.Statement;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Access to the node's tables, either through its HTTP API or in-process.
public interface Rows {
  /// @throws IOException if the node rejects the query or is unreachable
  List<List<@Nullable Object>> query(Statement query) throws IOException;

  /// Executes the statements in one transaction.
  ///
  /// @throws IOException if the node rejects the transaction, in which case nothing was changed, or
  ///     if the node is unreachable, in which case the outcome is unknown
  void transact(List<Statement> statements) throws IOException;

  /// Returns the average interval at which the sync compares all its rows with Consul.
  default Duration comparisonInterval() {
    return ConsulSync.FULL_COMPARISON_INTERVAL;
  }
}
