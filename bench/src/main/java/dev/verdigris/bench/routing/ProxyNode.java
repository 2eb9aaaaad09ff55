package dev.verdigris.bench.routing;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.client.VerdigrisClient;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A node that has just started with a fleet's rows, and that learns when its hosts fail.
public interface ProxyNode extends AutoCloseable {
  /// Starts a node in an empty sandbox.
  @FunctionalInterface
  interface Factory {
    /// @param program the command line that runs the product
    ProxyNode start(ProductSandbox sandbox, List<String> program, Fleet fleet)
        throws IOException, InterruptedException;
  }

  Agent agent();

  /// Returns the bearer token of the node's plaintext API, if it needs one.
  @Nullable String token();

  default VerdigrisClient client() {
    return new VerdigrisClient(URI.create("http://127.0.0.1:" + agent().own()), token());
  }

  /// Returns the query for the routing table. It ends in a condition, and calls the machines `m`.
  String routes();

  /// Makes [Fleet#failingHosts] hosts fail, without waiting for the node to notice.
  void failHosts() throws IOException;

  void restoreHosts() throws IOException;

  /// Returns how lookups and membership have fared since the start, as figures by their names.
  Map<String, Double> sideEffects() throws IOException;

  @Override
  void close() throws IOException;
}
