package dev.verdigris.bench.cluster;

import dev.verdigris.admin.VerifyClusterRequest;
import dev.verdigris.bench.harness.Measurement;
import dev.verdigris.bench.harness.Scenario;
import dev.verdigris.cli.nodes.NodeProcess;
import dev.verdigris.client.AdminClient;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.Setting;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Measures the cost of the background comparison of two nodes, and of finding one altered value
/// with `cluster verify`.
///
/// @param window how long each CPU and throughput measurement lasts
public record VerifyBench(int rows, Duration window) implements Scenario {
  private static final String SCHEMA =
      "CREATE TABLE machines (id INTEGER PRIMARY KEY NOT NULL, name TEXT, region TEXT, memory"
          + " INTEGER);";
  private static final int ROWS_PER_TRANSACTION = 100_000;
  private static final int WRITES_IN_FLIGHT = 16;

  /// The number of throughput windows with the comparison, and also of those without it.
  private static final int ROUNDS = 4;

  /// How long a node takes to act on new settings.
  private static final Duration RELOAD_TIME = Duration.ofSeconds(4);

  private static final Duration CONVERGENCE_TIMEOUT = Duration.ofMinutes(5);

  /// Counts all loopback traffic, including IP, UDP and QUIC headers and acknowledgements.
  private static final Path LOOPBACK_BYTES = Path.of("/sys/class/net/lo/statistics/rx_bytes");

  private static final double TRAFFIC_KB_MAX = 1_000;
  private static final double CPU_PERCENT_MAX = 2;
  private static final double WRITE_COST_PERCENT_MAX = 5;

  @Override
  public String name() {
    return "verify";
  }

  @Override
  public String description() {
    return "two nodes with " + rows + " rows of four columns, one of which is altered on one node";
  }

  @Override
  public List<Measurement> run(Consumer<String> progress) throws IOException, InterruptedException {
    try (var fleet = new Fleet(2, SCHEMA, NetworkSettings.NONE);
        TransactionClient api = fleet.api()) {
      progress.accept("verify: writing " + rows + " rows");
      createDatabases(fleet.databases());
      fleet.start(2);
      setBackground(fleet, false);
      progress.accept("verify: running cluster verify");
      var measurements = new ArrayList<>(findAlteredValue(fleet));
      correctAlteredValue(fleet, api);
      progress.accept("verify: measuring the CPU time of idle nodes");
      measurements.addAll(measureCpu(fleet));
      progress.accept("verify: measuring write throughput");
      measurements.addAll(measureWrites(fleet, api));
      return measurements;
    }
  }

  /// Writes one database without a node, and copies it. This takes a fraction of the time of a sync.
  private void createDatabases(List<Path> files) throws IOException {
    Files.createDirectories(Objects.requireNonNull(files.getFirst().getParent()));
    var clock = new HybridClock(() -> TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()));
    try (Replica replica =
        Replica.open(ReplicaConfig.file(files.getFirst(), new ActorId(1, 1)), clock)) {
      replica.applySchema(List.of(SCHEMA));
      for (int from = 0; from < rows; from += ROWS_PER_TRANSACTION) {
        String insert =
            "INSERT INTO machines SELECT value, 'machine ' || value, 'fra', value %% 64 FROM generate_series(%s, %s)"
                .formatted(from, Math.min(rows, from + ROWS_PER_TRANSACTION) - 1);
        replica.transact(session -> session.execute(insert));
      }
    }
    Files.copy(files.getFirst(), files.getLast());
    Replica.assignNewActor(files.getLast(), new ActorId(1, 2), Long.MAX_VALUE);
    try (Connection connection = Connection.open(files.getLast(), OpenMode.READ_WRITE)) {
      connection.set(Setting.TRIGGERS, false);
      connection.exec("UPDATE machines SET region = 'gra' WHERE id = " + rows / 2);
    }
  }

  private List<Measurement> findAlteredValue(Fleet fleet) throws IOException {
    long loopbackBefore = loopbackBytes();
    long start = System.nanoTime();
    Map<?, ?> report = verify(fleet);
    double seconds = (System.nanoTime() - start) / 1e9;
    long loopback = loopbackBytes() - loopbackBefore;
    if (!(report.get("differences") instanceof List<?> found)
        || found.isEmpty()
        || !found.stream()
            .allMatch(each -> ("(" + rows / 2 + ")").equals(((Map<?, ?>) each).get("key")))) {
      throw new IllegalStateException(
          "cluster verify did not find exactly the altered row: " + report);
    }
    Map<?, ?> peer = (Map<?, ?>) ((List<?>) Objects.requireNonNull(report.get("peers"))).getFirst();
    var measurements = new ArrayList<Measurement>();
    measurements.add(Measurement.of("time to find the value", seconds, "s"));
    measurements.add(
        new Measurement(
            "messages exchanged",
            ((Number) Objects.requireNonNull(peer.get("bytes"))).longValue() / 1e3,
            "kB",
            TRAFFIC_KB_MAX));
    if (loopback > 0) {
      measurements.add(
          new Measurement("all loopback traffic meanwhile", loopback / 1e3, "kB", TRAFFIC_KB_MAX));
    }
    return measurements;
  }

  private void correctAlteredValue(Fleet fleet, TransactionClient api) throws InterruptedException {
    api.transact(
            fleet.apis().getLast(),
            "[\"UPDATE machines SET region = 'fra' WHERE id = " + rows / 2 + "\"]")
        .join();
    fleet.awaitConvergence(fleet.nodes(), CONVERGENCE_TIMEOUT);
  }

  private List<Measurement> measureCpu(Fleet fleet) throws IOException, InterruptedException {
    setBackground(fleet, true);
    Thread.sleep(window); // uses up the initial burst
    double with = cpuPercentPerNode(fleet);
    setBackground(fleet, false);
    double without = cpuPercentPerNode(fleet);
    return List.of(
        Measurement.of("CPU of an idle node without background checks", without, "% of a core"),
        new Measurement(
            "CPU that background checks add", with - without, "% of a core", CPU_PERCENT_MAX));
  }

  private double cpuPercentPerNode(Fleet fleet) throws InterruptedException {
    Duration measured = window.multipliedBy(2);
    Duration before = fleet.cpu();
    Thread.sleep(measured);
    return 100.0 * fleet.cpu().minus(before).toNanos() / measured.toNanos() / fleet.nodes().size();
  }

  /// The windows follow the pattern off, on, on, off, so that a steady drift cancels out.
  private List<Measurement> measureWrites(Fleet fleet, TransactionClient api)
      throws IOException, InterruptedException {
    var random = new SplittableRandom(1);
    write(fleet, api, window.multipliedBy(2), random); // warms up the JIT compiler
    double with = 0;
    double without = 0;
    for (int i = 0; i < 2 * ROUNDS; i++) {
      boolean isEnabled = (i + 1) / 2 % 2 == 1;
      setBackground(fleet, isEnabled);
      double perSecond = write(fleet, api, window, random);
      with += isEnabled ? perSecond / ROUNDS : 0;
      without += isEnabled ? 0 : perSecond / ROUNDS;
    }
    return List.of(
        Measurement.of("one-row updates without background checks", without, "/s"),
        Measurement.of("one-row updates with them", with, "/s"),
        new Measurement(
            "throughput lost", 100 * (1 - with / without), "%", WRITE_COST_PERCENT_MAX));
  }

  /// Updates random rows on the first node as fast as it responds, and returns the rate.
  private double write(
      Fleet fleet, TransactionClient api, Duration duration, SplittableRandom random) {
    long start = System.nanoTime();
    long written = 0;
    for (; System.nanoTime() - start < duration.toNanos(); written += WRITES_IN_FLIGHT) {
      TransactionClient.await(
          random
              .ints(WRITES_IN_FLIGHT, 0, rows)
              .mapToObj(
                  id ->
                      api.transact(
                          fleet.apis().getFirst(),
                          "[[\"UPDATE machines SET memory = memory + 1 WHERE id = ?\", ["
                              + id
                              + "]]]"))
              .toList());
    }
    return written / ((System.nanoTime() - start) / 1e9);
  }

  /// Edits the configuration files, which the nodes watch. The short interval keeps the comparison
  /// busy on a database of any size.
  private static void setBackground(Fleet fleet, boolean isEnabled)
      throws IOException, InterruptedException {
    for (NodeProcess node : fleet.nodes()) {
      Path file = node.files().config();
      String others = Files.readString(file).split("\n\\[verify]", -1)[0];
      Files.writeString(
          file, others + "\n[verify]\nenabled = " + isEnabled + "\ninterval_secs = 1\n");
    }
    Thread.sleep(RELOAD_TIME);
  }

  private static Map<?, ?> verify(Fleet fleet) {
    try (AdminClient admin = AdminClient.connect(fleet.nodes().getFirst().files().adminSocket())) {
      return (Map<?, ?>)
          Objects.requireNonNull(new VerifyClusterRequest(null, false).send(admin).getLast());
    }
  }

  /// Returns 0 on a system without the counter.
  private static long loopbackBytes() throws IOException {
    return Files.isReadable(LOOPBACK_BYTES)
        ? Long.parseLong(Files.readString(LOOPBACK_BYTES).strip())
        : 0;
  }
}
