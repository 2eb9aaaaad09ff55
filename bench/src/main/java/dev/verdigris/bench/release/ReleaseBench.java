package dev.verdigris.bench.release;

import dev.verdigris.bench.comparison.PeersBench;
import dev.verdigris.bench.comparison.PeersSettings;
import dev.verdigris.bench.comparison.VerdigrisProduct;
import dev.verdigris.bench.crowd.CrowdTestbed;
import dev.verdigris.bench.discovery.BuildComparison;
import dev.verdigris.bench.harness.Programs;
import dev.verdigris.bench.harness.Report;
import dev.verdigris.bench.harness.ReportHeader;
import dev.verdigris.bench.harness.Row;
import dev.verdigris.bench.receiver.Contender;
import dev.verdigris.bench.receiver.Load;
import dev.verdigris.bench.receiver.ReceiverBench;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs those parts of the other benchmarks that a release must not make worse.
///
/// @param baseline the launcher of the previous release
/// @param programs see [PeersSettings#programs]
public record ReleaseBench(Path baseline, int rounds, Path programs, Consumer<String> progress) {
  public enum Part {
    WRITES,
    LOOKUPS,
    RECEIVER,
    CROWD
  }

  private static final String BASELINE = "previous";
  private static final Duration LOAD_DURATION = Duration.ofSeconds(20);
  private static final double WRITES_SCALE = 0.3;

  /// Under steady traffic, changes wait for each other on purpose, so their latency has a bound.
  private static final Row.Target BATCHED_LATENCY_MILLIS = Row.Target.valueAtMost(60);

  public Report run(List<Part> parts) throws IOException, InterruptedException {
    ReportHeader header = ReportHeader.begin("release");
    var rows = new ArrayList<Row>();
    for (Part part : parts) {
      List<Row> measured =
          switch (part) {
            case WRITES -> writes();
            case LOOKUPS -> BuildComparison.run(List.of(baseline.toString()), rounds, progress);
            case RECEIVER -> receiver(3, "idle", "rows=20", "rows=200");
            case CROWD -> receiver(800, "idle", "rows=200+status=20");
          };
      measured.forEach(row -> progress.accept(row.line()));
      rows.addAll(measured);
    }
    return new Table(header.finish(), rows);
  }

  private List<Row> writes() throws IOException, InterruptedException {
    var settings =
        new PeersSettings(
            List.of("memory", "start", "writes-1", "writes-16", "events-50", "events-500"),
            WRITES_SCALE,
            rounds,
            programs);
    return PeersBench.run(settings, List.of(new VerdigrisProduct(BASELINE, baseline)), progress)
        .rowsAgainst(BASELINE)
        .stream()
        .map(row ->
            row.name().endsWith("500 writes/s, ms")
                ? new Row(row.name(), row.values(), row.baseline(), BATCHED_LATENCY_MILLIS)
                : row)
        .toList();
  }

  private List<Row> receiver(int members, String... loads)
      throws IOException, InterruptedException {
    List<Contender> builds =
        List.of(
            new Contender.Verdigris("Verdigris", Programs.verdigris()),
            new Contender.Verdigris(BASELINE, List.of(baseline.toString())));
    return new ReceiverBench(builds, rounds, LOAD_DURATION, CrowdTestbed::start, progress)
        .run(List.of(members), Stream.of(loads).map(Load::parse).toList())
        .rowsAgainst(BASELINE, Row.Target.NO_HIGHER);
  }

  private record Table(ReportHeader header, List<Row> rows) implements Report {
    @Override
    public boolean isComplete() {
      return rows.stream().noneMatch(Row::isMissed);
    }

    @Override
    public String table() {
      return rows.stream()
          .map(Row::line)
          .collect(Collectors.joining("\n", Row.heading(BASELINE) + "\n", "\n"));
    }

    @Override
    public String json() {
      return header.json("results", rows.stream().map(Row::toJson).toList());
    }
  }
}
