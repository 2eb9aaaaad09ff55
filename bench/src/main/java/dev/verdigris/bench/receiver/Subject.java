package dev.verdigris.bench.receiver;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.Cluster;
import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// One product under one load, which [SettledBench] keeps running.
public record Subject(String product, int members, Load load, Runner runner) {
  /// Starts the product in a sandbox, and measures it for as long as the windows last.
  interface Runner {
    void run(ProductSandbox sandbox, Windows windows) throws IOException, InterruptedException;
  }

  /// Repeats a measurement until the benchmark ends.
  interface Windows {
    void repeat(Measurement measurement) throws IOException, InterruptedException;
  }

  /// Applies the load for one window.
  interface Measurement {
    Cost take(Duration window) throws IOException, InterruptedException;
  }

  /// Starts the agents of one product, and waits until they have found each other.
  public interface ClusterFactory {
    Cluster start(ProductSandbox sandbox, int members) throws IOException, InterruptedException;
  }

  /// Three Consul servers and two clients, or as many Verdigris nodes.
  private static final int IDLE_MEMBERS = 5;

  /// The last agent of a cluster that gets no requests.
  public static Subject idle(String product, ClusterFactory clusters) {
    return new Subject(
        product,
        IDLE_MEMBERS,
        Load.IDLE,
        (sandbox, windows) -> {
          Agent agent = clusters.start(sandbox, IDLE_MEMBERS).agents().getLast();
          windows.repeat(window -> Cost.of(agent, Thread::sleep, window));
        });
  }

  /// A node of this build that only receives.
  ///
  /// @param crowds starts a cluster of more than three members
  public static Subject verdigris(int members, Load load, Testbed.Factory crowds) {
    Testbed.Factory testbeds =
        members == ThreeNodes.SIZE
            ? (sandbox, program, _) -> ThreeNodes.start(sandbox, program, load.needsDiscovery())
            : crowds;
    return receiver("Verdigris", Programs.verdigris(), members, load, testbeds);
  }

  /// One of three Corrosion nodes, which only receives.
  public static Subject corrosion(Path executable, Load load) {
    return receiver(
        "Corrosion",
        List.of(executable.toString()),
        ThreeNodes.SIZE,
        load,
        (sandbox, program, _) -> ThreeNodes.start(sandbox, program, false));
  }

  /// The updates of a receiver among three nodes, without replication.
  public static Subject plainSqlite(Load load) {
    return new Subject(
        new Contender.Sqlite().name(),
        ThreeNodes.SIZE,
        load,
        (sandbox, windows) -> {
          try (var database = new PlainSqlite(sandbox.directory())) {
            windows.repeat(window -> database.measure(load.rows(), window));
          }
        });
  }

  private static Subject receiver(
      String product, List<String> program, int members, Load load, Testbed.Factory testbeds) {
    return new Subject(
        product,
        members,
        load,
        (sandbox, windows) -> {
          try (Testbed testbed = testbeds.start(sandbox, program, members)) {
            windows.repeat(
                window -> Cost.of(testbed.receiver(), time -> testbed.run(load, time), window));
            testbed.awaitArrival();
          }
        });
  }

  String title() {
    return product + ", " + members + " members, " + load.label();
  }
}
