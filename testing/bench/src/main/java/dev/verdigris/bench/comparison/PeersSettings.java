package dev.verdigris.bench.comparison;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// What is done, how large, and how often.
///
/// @param only names of works and of products, in lower case. If it names no works, all are done;
///     if it names no products, all take part. Verdigris always does
/// @param scale the factor on times, rows and watchers, above 0
/// @param rounds how often each has its turn, beside a first one that only warms up
/// @param programs where fetched programs stay
public record PeersSettings(List<String> only, double scale, int rounds, Path programs) {
  private static final Duration TURN = Duration.ofSeconds(2);
  private static final Duration STEADY_TURN = Duration.ofSeconds(3);
  private static final Duration REST = Duration.ofMinutes(1);

  /// Programs that are compiled as they run need about so long for each kind of work; most nodes
  /// run for months.
  private static final Duration WARM_UP = Duration.ofSeconds(20);

  private static final int WARM_UP_EVENTS_PER_SECOND = 400;
  private static final int ROWS = 1_000_000;
  private static final int WATCHERS = 1_000;
  private static final int ROWS_WATCHED = 20;

  public PeersSettings {
    only = List.copyOf(only);
    if (!(scale > 0) || rounds < 1) {
      throw new IllegalArgumentException("a scale of " + scale + ", " + rounds + " rounds");
    }
  }

  /// @param others what Verdigris can be compared with
  /// @throws IllegalArgumentException if a name is neither that of a work nor of a product, or is
  ///     that of two
  public void check(List<Product> others) {
    List<String> names = names(others);
    for (String name : names) {
      if (Collections.frequency(names, name) > 1) {
        throw new IllegalArgumentException("the name " + name + " is taken");
      }
    }
    for (String name : only) {
      if (!names.contains(name)) {
        throw new IllegalArgumentException(
            "neither work nor product: " + name + "; there are " + String.join(", ", names));
      }
    }
  }

  /// Of all works, then of all products.
  public List<String> names(List<Product> others) {
    return Stream.concat(
            allWorks().stream().map(ComparisonBenchmark::name),
            Stream.concat(Stream.of(new OurProduct()), others.stream()).map(PeersSettings::name))
        .toList();
  }

  private static String name(Product product) {
    return product.name().toLowerCase(Locale.ROOT);
  }

  /// Those that shall take part, ours first.
  List<Product> products(List<Product> others) {
    var ours = new OurProduct();
    List<Product> named = others.stream().filter(other -> only.contains(name(other))).toList();
    return Stream.concat(
            Stream.of(ours),
            (named.isEmpty() && !only.contains(name(ours)) ? others : named).stream())
        .toList();
  }

  /// Those that shall be done, in order.
  List<ComparisonBenchmark> works() {
    List<ComparisonBenchmark> named =
        allWorks().stream().filter(work -> only.contains(work.name())).toList();
    return named.isEmpty() ? allWorks() : named;
  }

  /// What all do before the works that go by turns.
  List<ComparisonBenchmark> warmUp() {
    Duration half = time(WARM_UP.dividedBy(2));
    return List.of(
        writes(16, time(WARM_UP)),
        reads(half),
        transactions(half),
        new Events(WARM_UP_EVENTS_PER_SECOND, time(WARM_UP.multipliedBy(2))),
        writes(1, half));
  }

  /// The later ones find the rows of the earlier.
  private List<ComparisonBenchmark> allWorks() {
    Duration turn = time(TURN);
    return List.of(
        new Memory(writes(16, time(WARM_UP)), time(REST)),
        new Join(count(ROWS)),
        new Restart(),
        writes(1, turn),
        writes(16, turn),
        writes(64, turn),
        transactions(turn),
        reads(turn),
        new Events(50, time(STEADY_TURN)),
        new Events(500, time(STEADY_TURN)),
        new Watchers(count(WATCHERS), count(ROWS_WATCHED)));
  }

  private static Throughput writes(int callers, Duration turn) {
    return new Throughput(
        "writes-" + callers,
        "rows written one by one, " + callers + (callers == 1 ? " client" : " clients"),
        Throughput.Kind.WRITE,
        callers,
        turn);
  }

  private static Throughput transactions(Duration turn) {
    return new Throughput(
        "transactions", "transactions of 100 rows, 4 clients", Throughput.Kind.TRANSACT, 4, turn);
  }

  private static Throughput reads(Duration turn) {
    return new Throughput("reads", "rows read by key, 16 clients", Throughput.Kind.READ, 16, turn);
  }

  private Duration time(Duration full) {
    return Duration.ofMillis(Math.max(1, Math.round(full.toMillis() * scale)));
  }

  private int count(int full) {
    return (int) Math.max(1, Math.round(full * scale));
  }
}
