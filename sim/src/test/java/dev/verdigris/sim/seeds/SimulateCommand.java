package dev.verdigris.sim.seeds;

import static org.junit.platform.engine.discovery.ClassNameFilter.includeClassNamePatterns;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectPackage;

import dev.verdigris.sim.system.Coverage;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/// The main class of `build/simulate`. It finds every [SeededTest] on the class path.
final class SimulateCommand {
  private static final String USAGE =
      """
      usage: build/simulate [--minutes N | --seed N | --list] [CLASS | CLASS#METHOD]...

      Runs each seeded test, or each of the given ones, once with a new random seed.

        --minutes N  continue with new seeds until N minutes have passed
        --seed N     use this seed, to replay a failure
        --list       only list the tests
      """;

  private static final int FAILED = 1;
  private static final int BAD_USAGE = 2;

  /// New seeds are above all that CI and the profile `soak` use.
  private static final long NEW_SEED_MIN = 1_000_000;

  private static final Duration RUN_MAX = Duration.ofMinutes(15);

  private sealed interface Mode {
    record Search(Duration duration) implements Mode {}

    record Replay(long seed) implements Mode {}

    record ListTests() implements Mode {}

    record Help() implements Mode {}
  }

  private record Options(Mode mode, List<SeededTest> tests) {}

  private SimulateCommand() {}

  static void main(String[] arguments) throws InterruptedException {
    List<SeededTest> tests =
        SeededTest.discover(
            SeededTest.request()
                .selectors(selectPackage("dev.verdigris"))
                .filters(includeClassNamePatterns(".*Test"))
                .build());
    System.exit(run(List.of(arguments), tests, System.out));
  }

  /// Returns the exit status.
  static int run(List<String> arguments, List<SeededTest> all, PrintStream out)
      throws InterruptedException {
    Options options;
    try {
      options = parse(arguments, all);
    } catch (IllegalArgumentException invalid) {
      out.println("build/simulate: " + invalid.getMessage());
      out.print(USAGE);
      return BAD_USAGE;
    }
    var search = new SeedSearch(options.tests(), RUN_MAX, out);
    switch (options.mode()) {
      case Mode.Help() -> out.print(USAGE);
      case Mode.ListTests() -> options.tests().forEach(test -> out.println(test.name()));
      case Mode.Replay(long seed) -> {
        search.runEach(() -> seed);
        search.printSummary();
      }
      case Mode.Search(Duration duration) -> {
        var random = new SplittableRandom();
        LongSupplier seeds = () -> random.nextLong(NEW_SEED_MIN, Integer.MAX_VALUE);
        long start = System.nanoTime();
        search.runEach(seeds);
        search.runFor(duration.minusNanos(System.nanoTime() - start), seeds);
        search.printSummary();
      }
    }
    if (Coverage.TOTAL.seeds() > 0) {
      out.println(Coverage.TOTAL.report());
    }
    return search.hasFailed() ? FAILED : 0;
  }

  private static Options parse(List<String> arguments, List<SeededTest> all) {
    var modes = new ArrayList<Mode>();
    var names = new ArrayList<String>();
    var rest = new ArrayDeque<>(arguments);
    while (!rest.isEmpty()) {
      String argument = rest.remove();
      switch (argument) {
        case "--minutes" -> modes.add(new Mode.Search(Duration.ofMinutes(number(argument, rest))));
        case "--seed" -> modes.add(new Mode.Replay(number(argument, rest)));
        case "--list" -> modes.add(new Mode.ListTests());
        case "--help", "-h" -> modes.add(new Mode.Help());
        default -> names.add(argument);
      }
    }
    if (modes.size() > 1) {
      throw new IllegalArgumentException("specify at most one option");
    }
    return new Options(
        modes.isEmpty() ? new Mode.Search(Duration.ZERO) : modes.getFirst(), select(all, names));
  }

  private static long number(String option, ArrayDeque<String> rest) {
    String value = Objects.requireNonNullElse(rest.poll(), "");
    if (!value.matches(option.equals("--seed") ? "[0-9]{1,18}" : "[0-9]{1,6}")) {
      throw new IllegalArgumentException(option + " needs a number, not '" + value + "'");
    }
    return Long.parseLong(value);
  }

  private static List<SeededTest> select(List<SeededTest> all, List<String> names) {
    if (all.isEmpty()) {
      throw new IllegalArgumentException("the class path has no seeded test");
    }
    for (String name : names) {
      if (all.stream().noneMatch(test -> test.matches(name))) {
        throw new IllegalArgumentException("'" + name + "' is no seeded test; --list lists them");
      }
    }
    return all.stream()
        .filter(test -> names.isEmpty() || names.stream().anyMatch(test::matches))
        .toList();
  }
}
