package dev.verdigris.bench.receiver;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.client.VerdigrisClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// A cluster in which one real node only receives. Its [ProductSandbox] stops the processes.
public interface Testbed extends AutoCloseable {
  /// Starts a cluster of a given size, and waits until it has formed.
  interface Factory {
    /// @param program the command line that runs `verdigris`
    Testbed start(ProductSandbox sandbox, List<String> program, int members)
        throws IOException, InterruptedException;
  }

  Agent receiver();

  /// Returns a client of the receiver.
  VerdigrisClient client() throws IOException;

  /// Returns the start of a query on the changing rows, which ends with `WHERE` and an integer column.
  String rowsQuery();

  /// Makes all changes of a load, which takes longer than `duration` if the machine is too slow.
  void run(Load load, Duration duration) throws IOException, InterruptedException;

  /// Fails unless the receiver gets all changes so far.
  void awaitArrival() throws IOException, InterruptedException;

  /// Returns a counter of the bytes that a node exchanges with its peers, with IP headers.
  long trafficBytes() throws IOException;

  @Override
  void close();
}
