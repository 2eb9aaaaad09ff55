package dev.verdigris.bench.accuracy;

import dev.verdigris.bench.accuracy.FleetReport.Run;
import dev.verdigris.bench.discovery.DnsConnection;
import dev.verdigris.bench.harness.Report;
import dev.verdigris.bench.harness.ReportHeader;
import dev.verdigris.cli.nodes.JavaCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Runs a [FleetPlan] with one product after the other, and then in the simulator. It must run
/// inside [Isolation].
public record FleetBench(Path directory, FleetPlan plan, Consumer<String> progress) {
  /// @param programs the executable of each product that runs
  public Report run(Map<Product, Path> programs) throws IOException, InterruptedException {
    ReportHeader header = ReportHeader.begin("accuracy");
    var runs = new ArrayList<Run>();
    for (var entry : programs.entrySet()) {
      runs.add(measure(entry.getKey(), entry.getValue().toString()));
    }
    if (programs.containsKey(Product.VERDIGRIS)) {
      runs.addAll(1, predict());
    }
    return new FleetReport(header.finish(), plan, runs);
  }

  /// Keeps the phases that have ended before a failure.
  private Run measure(Product product, String program) throws IOException, InterruptedException {
    String label = product.label(product.version(program));
    String bridge = product.title + "_";
    var testbed = new Testbed(directory, bridge, product, program, plan.hosts());
    var rows = new ArrayList<List<Double>>();
    try {
      progress.accept(label + ": starting " + plan.hosts() + " hosts");
      for (Host host : testbed.hosts) {
        host.defineServices(FleetPlan.SERVICES);
      }
      testbed.start(
          select(testbed, plan.asking()),
          id -> DnsConnection.ednsQuery(id, Instance.SERVICE + id % FleetPlan.SERVICES));
      // Lets the flap damping of hosts that were suspected during their start expire.
      Thread.sleep(Duration.ofMinutes(1));
      for (FleetPlan.Phase phase : plan.phases(product == Product.CONSUL ? leader(testbed) : 0)) {
        progress.accept(label + ": " + phase.title());
        rows.add(measure(testbed, bridge, phase));
      }
      return new Run(label, rows, null);
    } catch (IOException | RuntimeException failure) {
      progress.accept(label + " failed: " + failure);
      return new Run(label, rows, failure.toString());
    } finally {
      testbed.stop();
      testbed.copyLogs(AccuracyBench.LOGS);
    }
  }

  private static List<Double> measure(Testbed testbed, String bridge, FleetPlan.Phase phase)
      throws IOException, InterruptedException {
    List<Host> alive = testbed.hosts.subList(0, phase.alive());
    Counters before = Counters.read(bridge, alive);
    List<Host> dead = testbed.hosts.subList(phase.alive(), testbed.hosts.size());
    testbed.partition(select(testbed, phase.side()), dead);
    dead.forEach(Host::killAgent);
    Thread.sleep(Duration.ofSeconds(phase.seconds()));
    Counters after = Counters.read(bridge, alive);
    Thread.sleep(Sampler.TIMEOUT);
    Score lastSecond = testbed.score(after.nanos() - 1_000_000_000, after.nanos());
    return after.since(before, testbed.score(before.nanos(), after.nanos()), lastSecond);
  }

  private static List<Host> select(Testbed testbed, List<Integer> numbers) {
    return numbers.stream().map(number -> testbed.hosts.get(number - 1)).toList();
  }

  private static int leader(Testbed testbed) throws IOException, InterruptedException {
    String address = testbed.victim().request("GET", "/v1/status/leader", "");
    return Integer.parseInt(address.split("[.:]", -1)[3]);
  }

  /// Compiles the discovery simulation from the tests of `sim`, because it is not shipped, and runs
  /// it. `FleetPrediction` defines the arguments and the output.
  private List<Run> predict() throws InterruptedException {
    progress.accept("running the simulator");
    Path launcher = Path.of(System.getProperty(JavaCommand.LAUNCHER));
    String sources = launcher.resolve("../../../../../../sim/src/test/java").normalize().toString();
    String bin = System.getProperty("java.home") + "/bin/";
    String classes = directory.resolve("simulator").toString();
    String path = classes + ":" + System.getProperty("java.class.path");
    Path output = directory.resolve("prediction");
    var command = new ArrayList<>(List.of(bin + "java", "--enable-native-access=ALL-UNNAMED"));
    command.addAll(List.of("-cp", path, "dev.verdigris.sim.FleetPrediction", output.toString()));
    command.addAll(List.of("" + plan.hosts(), "" + FleetPlan.SERVICES, "" + plan.asking()));
    plan.phases(0).forEach(each -> command.add(each.seconds() + ":" + each.alive() + each.side()));
    try {
      String main = sources + "/dev/verdigris/sim/FleetPrediction.java";
      Isolation.execute(bin + "javac", "-cp", path, "-sourcepath", sources, "-d", classes, main);
      Isolation.execute(command.toArray(String[]::new));
      return Files.readAllLines(output).stream().map(FleetBench::parsePrediction).toList();
    } catch (IOException failure) {
      progress.accept("the simulator failed: " + failure);
      return List.of(new Run("simulator", List.of(), failure.toString()));
    }
  }

  static Run parsePrediction(String line) {
    String[] fields = line.split(" ", -1);
    Stream<Double> values = Stream.of(fields).skip(1).map(Double::valueOf);
    var rows = values.gather(Gatherers.windowFixed(FleetReport.PREDICTED_COLUMNS)).toList();
    return new Run("simulator, " + fields[0], rows, null);
  }
}
