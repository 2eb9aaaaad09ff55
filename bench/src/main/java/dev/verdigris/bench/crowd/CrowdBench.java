package dev.verdigris.bench.crowd;

import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.ReportHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Measures a new agent in a crowd of each size, one after another.
public final class CrowdBench {
  private final CrowdSettings settings;
  private final Path logs;
  private final Consumer<String> progress;

  /// @param logs the directory in which the agents' logs are kept
  public CrowdBench(CrowdSettings settings, Path logs, Consumer<String> progress) {
    this.settings = settings;
    this.logs = logs;
    this.progress = progress;
  }

  /// @param program the command line that runs the `verdigris` to measure
  /// @param baseline that of a second build. It is idle in a crowd of its own, at the same time as
  ///     the agent of the first size
  public CrowdReport run(List<String> program, @Nullable List<String> baseline) {
    ReportHeader header = ReportHeader.begin("crowd");
    var results = new ArrayList<RunResult>();
    for (int size : settings.sizes()) {
      CompletableFuture<RunResult> beside =
          baseline == null || !results.isEmpty()
              ? null
              : CompletableFuture.supplyAsync(
                  () -> measure(baseline, size, true), Thread.ofPlatform()::start);
      results.add(measure(program, size, false));
      if (beside != null) {
        results.add(beside.join());
      }
      System.gc(); // otherwise the last crowd is collected during a phase of the next
    }
    return new CrowdReport(header.finish(), settings, results);
  }

  private RunResult measure(List<String> program, int size, boolean isBaseline) {
    var phases = new ArrayList<PhaseResult>();
    var notes = new ArrayList<String>();
    Set<Phase> selected = isBaseline ? Set.of(Phase.IDLE) : settings.phases();
    String name = RunResult.nameOf(size, isBaseline);
    try (var sandbox = new ProductSandbox(progress)) {
      Runtime.getRuntime().addShutdownHook(new Thread(sandbox::close));
      var installation = new Installation(sandbox, program, settings.memoryLimitMib());
      try (var crowd = new Crowd(size, installation.gossipAddress())) {
        progress.accept("starting " + size + " members");
        crowd.start(installation.authority());
        installation.setBootstrap(crowd.bootstrap());
        Consumer<PhaseResult> onResult =
            result -> {
              phases.add(result);
              progress.accept(CrowdReport.line(name, result));
            };
        runPhases(
            new CrowdRun(settings, size, installation, crowd, onResult, notes::add),
            selected,
            installation,
            name);
      }
      return new RunResult(size, isBaseline, phases, notes, null);
    } catch (IOException | InterruptedException | RuntimeException failure) {
      return new RunResult(size, isBaseline, phases, notes, failure.toString());
    }
  }

  /// Stops the agent before the members release their ports.
  private void runPhases(CrowdRun run, Set<Phase> selected, Installation installation, String name)
      throws IOException, InterruptedException {
    try {
      for (Phase phase : Phase.values()) {
        if (phase == Phase.MEET || selected.contains(phase)) {
          run.run(phase);
        }
      }
    } finally {
      installation.agent.process().close();
      Files.write(
          Files.createDirectories(logs).resolve(name + ".log"),
          Files.readAllBytes(installation.logFile()));
    }
  }
}
