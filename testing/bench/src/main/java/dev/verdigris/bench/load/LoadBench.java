package dev.verdigris.bench.load;

import dev.verdigris.bench.harness.Measurement;
import dev.verdigris.bench.harness.Programs;
import dev.verdigris.bench.harness.Rounds;
import dev.verdigris.bench.harness.Scenario;
import dev.verdigris.bench.harness.TempDirectory;
import dev.verdigris.bench.postgres.VerdigrisNode;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;

/// Loads one CSV file into equal tables with `sqlite3` and with `verdigris load`, in alternating
/// rounds. Each time covers the whole command, including the start of its process.
public record LoadBench(int rows, int rounds) implements Scenario {
  private static final String TABLE =
      "CREATE TABLE %s (id INTEGER NOT NULL PRIMARY KEY, name TEXT, email TEXT, amount REAL,"
          + " visits INTEGER)";

  /// A digest of a table's content, which both commands must agree on.
  private static final String DIGEST =
      "SELECT count(*), sum(id), sum(length(name) + length(email)),"
          + " sum(CAST(round(amount * 100) AS INTEGER)), sum(visits) FROM ";

  private static final double RATIO_MAX = 3;

  /// A duration in the output of the shell's `times`.
  private static final Pattern TIME = Pattern.compile("(\\d+)m(\\d+)[.,](\\d+)s");

  /// The cost of one command, in seconds.
  private record Cost(double elapsed, double commandCpu, double nodeCpu) {}

  /// @param cold the load into a node that has just started
  /// @param warm the next load, for which the JIT compiler has done its work
  private record Round(Cost sqlite, Cost cold, Cost warm) {}

  @Override
  public String name() {
    return "load";
  }

  @Override
  public String description() {
    return "a CSV file with " + rows + " rows of five columns; medians of " + rounds + " rounds";
  }

  @Override
  public List<Measurement> run(Consumer<String> progress) throws IOException, InterruptedException {
    var results = new ArrayList<Round>();
    try (TempDirectory temporary = TempDirectory.create()) {
      Path file = temporary.directory().resolve("rows.csv");
      writeRows(file);
      for (int i = 1; i <= rounds; i++) {
        Round round = runRound(file);
        results.add(round);
        progress.accept(
            String.format(
                Locale.ROOT,
                "load: round %d: sqlite3 %.2f s, new node %.2f s, warm node %.2f s",
                i,
                round.sqlite().elapsed(),
                round.cold().elapsed(),
                round.warm().elapsed()));
      }
    }
    return List.of(
        seconds("sqlite3 .import", results, round -> round.sqlite().elapsed()),
        seconds("  its CPU time", results, round -> round.sqlite().commandCpu()),
        seconds("verdigris load into a new node", results, round -> round.cold().elapsed()),
        seconds("  CPU time of the command", results, round -> round.cold().commandCpu()),
        seconds("  CPU time of the node", results, round -> round.cold().nodeCpu()),
        ratio(results, round -> round.cold().elapsed()),
        seconds("verdigris load into a warm node", results, round -> round.warm().elapsed()),
        seconds("  CPU time of the command", results, round -> round.warm().commandCpu()),
        seconds("  CPU time of the node", results, round -> round.warm().nodeCpu()),
        ratio(results, round -> round.warm().elapsed()));
  }

  private void writeRows(Path file) throws IOException {
    var random = new SplittableRandom(1);
    try (Writer out = Files.newBufferedWriter(file)) {
      out.write("id,name,email,amount,visits\n");
      for (int id = 1; id <= rows; id++) {
        out.write(id + ",user " + random.nextInt(10_000_000) + ",u" + id + "@example.com,");
        out.write(random.nextInt(1_000_000) / 100.0 + "," + random.nextInt(1_000) + "\n");
      }
    }
  }

  private static Round runRound(Path file) throws IOException, InterruptedException {
    try (TempDirectory temporary = TempDirectory.create()) {
      String plain = temporary.directory().resolve("plain.db").toString();
      output(List.of("sqlite3", plain, TABLE.formatted("plain")));
      Cost sqlite = time(List.of("sqlite3", plain, ".import --csv --skip 1 '" + file + "' plain"));
      String digest = output(List.of("sqlite3", plain, DIGEST + "plain"));
      String schema = TABLE.formatted("cold") + ";\n" + TABLE.formatted("warm");
      try (VerdigrisNode node = VerdigrisNode.start(temporary.directory(), schema, List.of())) {
        return new Round(
            sqlite, load(node, "cold", file, digest), load(node, "warm", file, digest));
      }
    }
  }

  private static Cost load(VerdigrisNode node, String table, Path file, String expectedDigest)
      throws IOException, InterruptedException {
    String address = "--api-addr=" + node.api();
    Duration before = node.cpu();
    Cost cost = time(Programs.verdigris("load", address, table, file.toString()));
    double nodeCpu = node.cpu().minus(before).toNanos() / 1e9;
    String digest = output(Programs.verdigris("query", address, DIGEST + table));
    if (!digest.equals(expectedDigest)) {
      throw new IllegalStateException(
          "the node's table has the digest " + digest + ", but sqlite3's has " + expectedDigest);
    }
    return new Cost(cost.elapsed(), cost.commandCpu(), nodeCpu);
  }

  /// Runs a command in a shell, because Java cannot read the CPU time of a process that has ended.
  private static Cost time(List<String> command) throws IOException, InterruptedException {
    var timed = new ArrayList<>(List.of("sh", "-c", "\"$@\" >/dev/null && times", "sh"));
    timed.addAll(command);
    long start = System.nanoTime();
    String times = output(timed);
    double elapsed = (System.nanoTime() - start) / 1e9;
    double cpu =
        TIME.matcher(times)
            .results()
            .mapToDouble(
                time ->
                    60.0 * Integer.parseInt(time.group(1))
                        + Double.parseDouble(time.group(2) + "." + time.group(3)))
            .sum();
    return new Cost(elapsed, cpu, 0);
  }

  private static String output(List<String> command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    return Programs.output(process, command).strip();
  }

  private static Measurement seconds(
      String name, List<Round> results, ToDoubleFunction<Round> value) {
    return Measurement.of(name, median(results, value), "s");
  }

  private static Measurement ratio(List<Round> results, ToDoubleFunction<Round> elapsed) {
    double ratio =
        median(results, round -> elapsed.applyAsDouble(round) / round.sqlite().elapsed());
    return new Measurement("  time relative to sqlite3", ratio, "x", RATIO_MAX);
  }

  private static double median(List<Round> results, ToDoubleFunction<Round> value) {
    return Rounds.median(results.stream().map(value::applyAsDouble).toList());
  }
}
