package dev.verdigris.bench.accuracy;

import dev.verdigris.bench.discovery.DnsConnection;
import dev.verdigris.bench.harness.ReportHeader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;

/// Injects the faults into each product's clusters. All clusters run at the same time, each at its
/// own pace. It must run inside [Isolation], which stops the clusters.
public final class AccuracyBench {
  /// Each testbed of each product needs a loop device, and Linux creates eight by default.
  public static final int TESTBEDS_MAX = 4;

  static final Path LOGS = Path.of("bench", "target", "accuracy-logs");

  private final Path directory;
  private final Map<Product, Path> programs;
  private final Consumer<String> progress;
  private final Map<Product, String> versions = new EnumMap<>(Product.class);
  private final ReadWriteLock cpu = new ReentrantReadWriteLock(true);

  /// @param programs the executable of each product that runs
  public AccuracyBench(Path directory, Map<Product, Path> programs, Consumer<String> progress) {
    this.directory = directory;
    this.programs = Map.copyOf(programs);
    this.progress = progress;
  }

  /// @param testbeds the number of clusters per product, from 1 to [#TESTBEDS_MAX]
  public AccuracyReport run(Set<Fault> faults, int testbeds)
      throws IOException, InterruptedException {
    for (Product product : programs.keySet()) {
      versions.put(product, product.version(String.valueOf(programs.get(product))));
    }
    ReportHeader header = ReportHeader.begin("accuracy");
    List<List<Fault>> plans = Group.distribute(faults, testbeds);
    var started = new CountDownLatch(programs.size() * plans.size());
    var runs = new ArrayList<CompletableFuture<AccuracyReport.Result>>();
    for (Product product : programs.keySet()) {
      for (int i = 0; i < plans.size(); i++) {
        String name = product.title.toLowerCase(Locale.ROOT) + "_" + (char) ('a' + i);
        List<Fault> plan = plans.get(i);
        runs.add(
            CompletableFuture.supplyAsync(
                () -> measure(product, name, plan, started), Thread.ofPlatform()::start));
      }
    }
    var results = new EnumMap<Product, AccuracyReport.Result>(Product.class);
    for (CompletableFuture<AccuracyReport.Result> run : runs) {
      AccuracyReport.Result result = run.join();
      results.merge(result.product(), result, AccuracyReport.Result::plus);
    }
    return new AccuracyReport(header.finish(), plans, List.copyOf(results.values()));
  }

  /// Runs one testbed. Stops at the first failure, which would distort the later scores.
  ///
  /// @param started delays the first fault until no cluster needs the CPU to start
  private AccuracyReport.Result measure(
      Product product, String name, List<Fault> faults, CountDownLatch started) {
    String version = versions.getOrDefault(product, product.title);
    var scores = new EnumMap<Fault, Score>(Fault.class);
    Testbed testbed = null;
    try {
      try {
        testbed =
            new Testbed(
                directory, name, product, String.valueOf(programs.get(product)), Testbed.HOSTS);
        testbed.start(testbed.hosts, id -> DnsConnection.query(id, Instance.SERVICE));
      } finally {
        started.countDown();
      }
      started.await();
      for (Fault fault : faults.stream().filter(each -> each.appliesTo(product)).toList()) {
        scores.put(fault, measure(fault, testbed, name));
      }
      return new AccuracyReport.Result(product, version, scores, null);
    } catch (IOException | InterruptedException | RuntimeException failure) {
      progress.accept(name + " failed: " + failure);
      return new AccuracyReport.Result(product, version, scores, failure.toString());
    } finally {
      if (testbed != null) {
        copyLogs(testbed);
      }
    }
  }

  private Score measure(Fault fault, Testbed testbed, String name)
      throws IOException, InterruptedException {
    Lock turn = fault.group == Group.STARTS ? cpu.writeLock() : cpu.readLock();
    turn.lockInterruptibly();
    try {
      Instant start = Instant.now().truncatedTo(ChronoUnit.MILLIS);
      Score score = fault.measure(testbed);
      progress.accept(
          "%s %s, %s: %s".formatted(start, name, fault.title, AccuracyReport.format(score)));
      return score;
    } finally {
      turn.unlock();
    }
  }

  private void copyLogs(Testbed testbed) {
    try {
      testbed.copyLogs(LOGS);
    } catch (IOException failure) {
      progress.accept("cannot copy the agents' logs to " + LOGS + ": " + failure);
    }
  }
}
