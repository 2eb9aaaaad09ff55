package dev.verdigris.consul;

import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Accesses a node's tables through its HTTP API. Queries fail until the node has caught up, and
/// the sync writes only after a query.
public record ApiRows(VerdigrisClient node) implements Rows {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Override
  public List<List<@Nullable Object>> query(Statement query) throws IOException {
    var rows = new ArrayList<List<@Nullable Object>>();
    try {
      node.requiringReadyNode().query(query, TIMEOUT, rows::add);
      return rows;
    } catch (ClientException problem) {
      throw new IOException(problem.getMessage(), problem);
    }
  }

  @Override
  public void transact(List<Statement> statements) throws IOException {
    try {
      node.transact(statements, TIMEOUT);
    } catch (ClientException problem) {
      throw new IOException(problem.getMessage(), problem);
    }
  }

  /// Nothing reports that a peer has delivered older rows of this host, so the sync must look.
  @Override
  public Duration comparisonInterval() {
    return Duration.ofSeconds(20);
  }
}
