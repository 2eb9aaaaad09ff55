package dev.verdigris.bench.crowd;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.ResourceUsage;
import dev.verdigris.bench.receiver.Load;
import dev.verdigris.bench.receiver.Testbed;
import dev.verdigris.client.VerdigrisClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// A crowd whose agent is the receiver.
public final class CrowdTestbed implements Testbed {
  private static final Duration SEARCH = Duration.ofSeconds(15);
  private static final Duration REST = Duration.ofSeconds(10);

  final Crowd crowd;

  private final Installation installation;
  private final CrowdRun run;

  CrowdTestbed(ProductSandbox sandbox, Installation installation, int others) {
    this.installation = installation;
    crowd = new Crowd(others, installation.gossipAddress());
    var settings =
        new CrowdSettings(
            List.of(others),
            Set.of(Phase.MEET),
            new CrowdSettings.Durations(SEARCH, REST, REST, REST, REST, REST),
            0,
            0,
            0);
    run = new CrowdRun(settings, others, installation, crowd, _ -> {}, sandbox::reportProgress);
  }

  /// See [Testbed.Factory#start].
  public static Testbed start(ProductSandbox sandbox, List<String> program, int members)
      throws IOException, InterruptedException {
    var installation = new Installation(sandbox, program, 0);
    var testbed = new CrowdTestbed(sandbox, installation, members - 1);
    try {
      testbed.meet();
      return testbed;
    } catch (IOException | InterruptedException | RuntimeException failure) {
      testbed.close();
      throw failure;
    }
  }

  /// Starts the members and the agent, and waits until it knows them all.
  void meet() throws IOException, InterruptedException {
    crowd.start(installation.authority());
    installation.setBootstrap(crowd.bootstrap());
    run.run(Phase.MEET);
  }

  @Override
  public Agent receiver() {
    return installation.agent;
  }

  @Override
  public VerdigrisClient client() throws IOException {
    return installation.client();
  }

  @Override
  public String rowsQuery() {
    return "SELECT * FROM " + Rows.TABLE + " WHERE id";
  }

  @Override
  public void run(Load load, Duration duration) throws IOException, InterruptedException {
    crowd.startLoad(load, duration);
    var end = new CountDownLatch(1);
    crowd.loop.execute(() -> crowd.loop.schedule.after(duration, end::countDown));
    if (!end.await(10 * duration.toSeconds(), TimeUnit.SECONDS)) {
      throw new IOException("the crowd cannot carry the load; lower it or --members");
    }
  }

  @Override
  public void awaitArrival() throws IOException, InterruptedException {
    run.awaitArrival();
  }

  /// The members exchange packets only with the agent.
  @Override
  public long trafficBytes() throws IOException {
    return ResourceUsage.counter(Path.of("/proc/net/dev"), "lo:");
  }

  /// Stops the agent before the members release their ports.
  @Override
  public void close() {
    installation.agent.process().close();
    crowd.close();
  }
}
