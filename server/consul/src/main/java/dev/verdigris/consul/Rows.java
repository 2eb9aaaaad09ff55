package dev.verdigris.consul;

import dev.verdigris.client.Statement;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The node's tables, over its API or from within.
public interface Rows {
  /// @throws IOException if the node refuses, or cannot be reached
  List<List<@Nullable Object>> query(Statement query) throws IOException;

  /// Runs all of them in one transaction.
  ///
  /// @throws IOException if the node refuses, and nothing was changed; or if it cannot be
  ///     reached, and nobody knows
  void transact(List<Statement> statements) throws IOException;
}
