package dev.verdigris.bench.comparison;

import dev.verdigris.bench.harness.Scale;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Selects the benchmarks and products, the scale and the number of rounds.
///
/// @param only lowercase benchmark and product names. If it lists no benchmark, all benchmarks run;
///     if it lists no product, all products run. Verdigris always runs.
/// @param scale a positive factor for durations, rows and watchers
/// @param rounds the number of measured rounds after one warm-up round
/// @param programs the directory that caches downloaded executables
public record PeersSettings(List<String> only, double scale, int rounds, Path programs) {
  private static final Duration RUN_DURATION = Duration.ofSeconds(2);
  private static final Duration IDLE_PERIOD = Duration.ofMinutes(1);

  /// A p99 needs this many samples, so the scale does not apply.
  private static final int EVENTS_PER_ROUND = 1_000;

  /// JIT-compiled programs need about this long to warm up for each workload, and most nodes run
  /// for months.
  private static final Duration WARM_UP = Duration.ofSeconds(20);

  private static final int WARM_UP_EVENTS_PER_SECOND = 400;
  private static final int ROWS = 1_000_000;
  private static final int WATCHERS = 1_000;
  private static final int ROWS_WATCHED = 20;

  public PeersSettings {
    only = List.copyOf(only);
    if (!(scale > 0) || rounds < 1) {
      throw new IllegalArgumentException(
          "scale and rounds must be positive: scale=" + scale + " rounds=" + rounds);
    }
  }

  /// Validates the names.
  ///
  /// @param others the products that Verdigris can be compared with
  /// @throws IllegalArgumentException if a name is unknown or ambiguous
  public void check(List<Product> others) {
    List<String> names = names(others);
    for (String name : names) {
      if (Collections.frequency(names, name) > 1) {
        throw new IllegalArgumentException("the name " + name + " is already in use");
      }
    }
    for (String name : only) {
      if (!names.contains(name)) {
        throw new IllegalArgumentException(
            "unknown benchmark or product: " + name + "; choose from " + String.join(", ", names));
      }
    }
  }

  /// Returns the names of all benchmarks, followed by those of all products.
  public List<String> names(List<Product> others) {
    return Stream.concat(
            allBenchmarks().stream().map(ComparisonBenchmark::name),
            Stream.concat(Stream.of(new VerdigrisProduct()), others.stream())
                .map(PeersSettings::name))
        .toList();
  }

  private static String name(Product product) {
    return product.name().toLowerCase(Locale.ROOT);
  }

  /// Returns the selected products, with Verdigris first.
  List<Product> products(List<Product> others) {
    var verdigris = new VerdigrisProduct();
    List<Product> named = others.stream().filter(other -> only.contains(name(other))).toList();
    return Stream.concat(
            Stream.of(verdigris),
            (named.isEmpty() && !only.contains(name(verdigris)) ? others : named).stream())
        .toList();
  }

  /// Returns the selected benchmarks in execution order.
  List<ComparisonBenchmark> benchmarks() {
    List<ComparisonBenchmark> named =
        allBenchmarks().stream().filter(benchmark -> only.contains(benchmark.name())).toList();
    return named.isEmpty() ? allBenchmarks() : named;
  }

  /// Returns the workloads that every product runs before the first benchmark that needs warm
  /// nodes.
  List<ComparisonBenchmark> warmUp() {
    Duration half = time(WARM_UP.dividedBy(2));
    return List.of(
        writes(16, time(WARM_UP)),
        reads(half),
        transactions(half),
        new EventLatency(WARM_UP_EVENTS_PER_SECOND, time(WARM_UP.multipliedBy(2))),
        writes(1, half));
  }

  /// Returns all benchmarks in order. Rows written by earlier ones remain for later ones.
  private List<ComparisonBenchmark> allBenchmarks() {
    Duration duration = time(RUN_DURATION);
    return List.of(
        new Memory(writes(16, time(WARM_UP)), time(IDLE_PERIOD)),
        new Join(count(ROWS)),
        new Restart(),
        writes(1, duration),
        writes(16, duration),
        writes(64, duration),
        transactions(duration),
        reads(duration),
        events(10),
        events(20),
        events(50),
        events(200),
        events(500),
        new Watchers(count(WATCHERS), count(ROWS_WATCHED)));
  }

  private static EventLatency events(int perSecond) {
    return new EventLatency(
        perSecond, Duration.ofSeconds(Math.ceilDiv(EVENTS_PER_ROUND, perSecond)));
  }

  static Throughput writes(int callers, Duration duration) {
    return new Throughput(
        "writes-" + callers,
        "single-row writes, " + callers + (callers == 1 ? " client" : " clients"),
        Throughput.Kind.WRITE,
        callers,
        duration);
  }

  private static Throughput transactions(Duration duration) {
    return new Throughput(
        "transactions",
        "transactions of 100 rows, 4 clients",
        Throughput.Kind.TRANSACT,
        4,
        duration);
  }

  private static Throughput reads(Duration duration) {
    return new Throughput(
        "reads", "rows read by key, 16 clients", Throughput.Kind.READ, 16, duration);
  }

  private Duration time(Duration full) {
    return new Scale(scale).of(full);
  }

  private int count(int full) {
    return new Scale(scale).of(full);
  }
}
