package dev.verdigris.bench.accuracy;

import dev.verdigris.bench.harness.ReportHeader;
import dev.verdigris.cli.nodes.JavaCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.EnumMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Injects the faults into each product's cluster. The products run at the same time, each at its
/// own pace. It must run inside [Isolation], which stops the clusters.
public final class AccuracyBench {
  private static final Path LOGS = Path.of("testing", "bench", "target", "accuracy-logs");

  private final Path directory;
  private final @Nullable Path consul;
  private final Consumer<String> progress;

  /// @param consul Consul's executable; null if Consul does not run
  public AccuracyBench(Path directory, @Nullable Path consul, Consumer<String> progress) {
    this.directory = directory;
    this.consul = consul;
    this.progress = progress;
  }

  public AccuracyReport run(Set<Product> products, Set<Fault> faults) {
    ReportHeader header = ReportHeader.begin("accuracy");
    List<Fault> ordered = faults.stream().sorted().toList();
    List<CompletableFuture<AccuracyReport.Result>> runs =
        products.stream()
            .sorted()
            .map(
                product ->
                    CompletableFuture.supplyAsync(
                        () -> measure(product, ordered), Thread.ofPlatform()::start))
            .toList();
    List<AccuracyReport.Result> results = runs.stream().map(CompletableFuture::join).toList();

    return new AccuracyReport(header.finish(), ordered, results);
  }

  /// Stops at the first failure, which would distort the later scores.
  private AccuracyReport.Result measure(Product product, List<Fault> faults) {
    String program =
        product == Product.CONSUL
            ? String.valueOf(consul)
            : System.getProperty(JavaCommand.LAUNCHER);
    String version = product.title;
    var scores = new EnumMap<Fault, Score>(Fault.class);
    try {
      var testbed = new Testbed(directory, product, program);
      try {
        version = testbed.start();
        for (Fault fault : faults.stream().filter(each -> each.appliesTo(product)).toList()) {
          Instant start = Instant.now().truncatedTo(ChronoUnit.MILLIS);
          Score score = fault.measure(testbed);
          scores.put(fault, score);
          progress.accept(
              "%s %s, %s: %s"
                  .formatted(start, product.title, fault.title, AccuracyReport.format(score)));
        }
      } finally {
        testbed.copyLogs(LOGS);
      }
      return new AccuracyReport.Result(product, version, scores, null);
    } catch (IOException | InterruptedException | RuntimeException failure) {
      progress.accept(product.title + " failed: " + failure);
      return new AccuracyReport.Result(product, version, scores, failure.toString());
    }
  }
}
