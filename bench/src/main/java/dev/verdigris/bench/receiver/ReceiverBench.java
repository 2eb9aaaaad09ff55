package dev.verdigris.bench.receiver;

import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.ReportHeader;
import dev.verdigris.bench.harness.Rounds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Measures each product in turn. Every round has new nodes, which get the loads one after another
/// without a warm-up.
///
/// @param contenders the first is compared with the others
/// @param duration of each load, in whole seconds
/// @param crowds starts the clusters of more than three members
public record ReceiverBench(
    List<Contender> contenders,
    int rounds,
    Duration duration,
    Testbed.Factory crowds,
    Consumer<String> progress) {
  private record Usage(Cost cost, double trafficKilobytes) {}

  public ReceiverReport run(List<Integer> sizes, List<Load> loads)
      throws IOException, InterruptedException {
    ReportHeader header = ReportHeader.begin("receiver");
    var samples = new ArrayList<ReceiverReport.Sample>();
    for (int members : sizes) {
      var order = new ArrayList<>(contenders);
      for (int round = 0; round < rounds; round++) {
        for (Contender contender : order) {
          measure(
              contender,
              members,
              loads,
              (load, usage) -> {
                samples.add(
                    new ReceiverReport.Sample(
                        contender.name(), members, load, usage.cost(), usage.trafficKilobytes()));
                progress.accept(samples.getLast().summary());
              });
          System.gc(); // otherwise a crowd is collected while the next one runs
        }
        Collections.rotate(order, 1);
      }
    }
    return new ReceiverReport(header.finish(), samples);
  }

  private void measure(
      Contender contender, int members, List<Load> loads, BiConsumer<Load, Usage> out)
      throws IOException, InterruptedException {
    boolean isSmall = members == ThreeNodes.SIZE;
    List<Load> ofRows = loads.stream().filter(load -> isSmall && !load.needsDiscovery()).toList();
    try (var sandbox = new ProductSandbox(progress)) {
      Runtime.getRuntime().addShutdownHook(new Thread(sandbox::close));
      switch (contender) {
        case Contender.Verdigris(_, var program) ->
            measure(
                isSmall
                    ? ThreeNodes.start(sandbox, program, !ofRows.equals(loads))
                    : crowds.start(sandbox, program, members),
                loads,
                out);
        case Contender.Corrosion(var executable) -> {
          if (!ofRows.isEmpty()) {
            measure(ThreeNodes.start(sandbox, List.of(executable.toString()), false), ofRows, out);
          }
        }
        case Contender.Sqlite _ -> {
          for (Load load : ofRows) {
            if (load.rows() > 0 && load.queries() == 0) {
              try (var database = new PlainSqlite(sandbox.directory())) {
                out.accept(load, new Usage(database.measure(load.rows(), duration), 0));
              }
            }
          }
        }
      }
    }
  }

  private void measure(Testbed testbed, List<Load> loads, BiConsumer<Load, Usage> out)
      throws IOException, InterruptedException {
    try (testbed) {
      for (Load load : loads) {
        try (var queries = new LiveQueries(testbed, load)) {
          Usage usage = measure(testbed, load);
          testbed.awaitArrival();
          if (load.queries() > 0 && load.changesPerSecond() > 0 && queries.events() == 0) {
            throw new IOException("the live queries got no event under " + load.label());
          }
          out.accept(load, usage);
        }
      }
    }
  }

  private Usage measure(Testbed testbed, Load load) throws IOException, InterruptedException {
    long trafficBefore = testbed.trafficBytes();
    long start = System.nanoTime();
    Cost cost = Cost.of(testbed.receiver(), time -> testbed.run(load, time), duration);
    double slowdown = (double) (System.nanoTime() - start) / duration.toNanos();
    if (slowdown > 1.1) {
      progress.accept("the load took " + Rounds.format(slowdown) + " times as long as planned");
    }
    return new Usage(cost, (testbed.trafficBytes() - trafficBefore) / 1e3 / duration.toSeconds());
  }
}
