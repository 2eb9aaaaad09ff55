package dev.verdigris.bench.discovery;

import com.sun.net.httpserver.HttpServer;
import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.Cluster;
import dev.verdigris.bench.harness.Row;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;

/// Measures the CPU time of an agent that runs many HTTP checks, including its idle work. Both
/// products are measured in the same windows, because neither is limited by the CPU.
final class CheckCost implements AutoCloseable {
  private static final int CHECKS = 1_000;
  private static final int BACKLOG = 1_024;
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /// The shortest interval that both products accept, which compiles the probe's code sooner.
  private static final Duration WARM_UP_INTERVAL = Duration.ofSeconds(1);

  /// A window is invalid if an agent sends fewer than this share of its probes.
  private static final double PROBES_SHARE_MIN = 0.8;

  private record Sample(double cpuSeconds, long probes, long nanos) {
    Sample since(Sample before) {
      return new Sample(
          cpuSeconds - before.cpuSeconds, probes - before.probes, nanos - before.nanos);
    }
  }

  private final Agent agent;
  private final Service service;
  private final HttpServer target;
  private final AtomicLong probes = new AtomicLong();

  private CheckCost(Cluster cluster, int checks) throws IOException {
    agent = cluster.leaderFirst().get(1);
    service = new Service("checked", 0, checks);
    target = HttpServer.create(new InetSocketAddress(Agent.LOOPBACK, 0), BACKLOG);
    target.createContext(
        "/health",
        exchange -> {
          try (exchange) {
            probes.incrementAndGet();
            exchange.sendResponseHeaders(200, -1);
          }
        });
    target.start();
  }

  static List<Row> compare(DiscoverySettings settings, Cluster verdigris, Cluster consul)
      throws IOException, InterruptedException {
    int checks = settings.scaled(CHECKS);
    var turns = new Turns<Sample>(new ArrayList<>(), new ArrayList<>());
    try (var subject = new CheckCost(verdigris, checks);
        var baseline = new CheckCost(consul, checks)) {
      subject.register(WARM_UP_INTERVAL);
      baseline.register(INTERVAL);
      Thread.sleep(settings.scaled(INTERVAL));
      subject.register(INTERVAL);
      Thread.sleep(INTERVAL);
      subject.service.awaitListedBy(subject.agent);
      baseline.service.awaitListedBy(baseline.agent);
      for (int round = 0; round < settings.rounds(); round++) {
        Sample subjectBefore = subject.totals();
        Sample baselineBefore = baseline.totals();
        Thread.sleep(INTERVAL);
        turns.subject().add(subject.verifiedSince(subjectBefore));
        turns.baseline().add(baseline.verifiedSince(baselineBefore));
      }
    }
    return List.of(
        turns.row(
            String.format(Locale.ROOT, "%,d checks every 10 s, %% of a core", checks),
            sample -> sample.cpuSeconds() * 1e11 / sample.nanos(),
            Row.Target.valueAtMost(4)));
  }

  private void register(Duration interval) throws IOException {
    String check =
        "\"HTTP\":\"http://127.0.0.1:%d/health\",\"Interval\":\"%ds\",\"Status\":\"passing\""
            .formatted(target.getAddress().getPort(), interval.toSeconds());
    for (int i = 0; i < service.instances(); i++) {
      agent.register(service.definition(i, check));
    }
  }

  private Sample totals() {
    return new Sample(agent.cpuSeconds(), probes.get(), System.nanoTime());
  }

  private Sample verifiedSince(Sample before) {
    Sample sample = totals().since(before);
    if (sample.probes() < PROBES_SHARE_MIN * service.instances()) {
      throw agent.process().failed("sent " + sample.probes() + " probes for " + service);
    }
    return sample;
  }

  @Override
  public void close() {
    target.stop(0);
  }
}
