package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.Latencies;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;

/// Measures the time from reporting a check's new status at one agent until a blocking query at
/// another returns it. For Consul, the owner is a follower and the watcher uses the leader.
final class Propagation {
  private static final Service SERVICE = new Service("changing", 0, 1);

  /// The time in which the blocking query arrives and the cluster becomes idle.
  private static final Duration PAUSE = Duration.ofMillis(10);

  /// The JIT compiler has done most of its work after about 20,000 changes. They need the same pause,
  /// because a node that exceeds 100 changes per second announces them with other code.
  private static final Duration JIT_WARM_UP = Duration.ofMinutes(4);

  private record Sample(Latencies latencies, double cpuMillis) {}

  private final Cluster cluster;
  private final Agent watcher;
  private final Agent owner;
  private boolean isPassing = true;

  private Propagation(Cluster cluster) throws IOException, InterruptedException {
    this.cluster = cluster;
    List<Agent> agents = cluster.leaderFirst();
    watcher = agents.get(0);
    owner = agents.get(1);
    owner.register(SERVICE.definition(0));
    watcher.awaitListed(SERVICE);
  }

  static List<Row> compare(DiscoverySettings settings, Cluster verdigris, Cluster consul)
      throws IOException, InterruptedException {
    var subject = new Propagation(verdigris);
    var baseline = new Propagation(consul);
    subject.run(settings.warmUp().multipliedBy(3));
    baseline.run(settings.warmUp());
    Turns<Sample> compiling = measure(settings, subject, baseline);
    subject.run(settings.scaled(JIT_WARM_UP));
    Turns<Sample> warm = measure(settings, subject, baseline);
    return List.of(
        warm.row(
            "Status change to watcher, p99, ms",
            sample -> sample.latencies().millis(0.99),
            Row.Target.ratioAtMost(0.5)),
        warm.row("  p50, ms", sample -> sample.latencies().millis(0.5), null),
        warm.row("  CPU of all nodes each, ms", Sample::cpuMillis, null),
        compiling.row("  p99 during JIT warm-up, ms", each -> each.latencies().millis(0.99), null),
        compiling.row("  p50 during JIT warm-up, ms", each -> each.latencies().millis(0.5), null));
  }

  private static Turns<Sample> measure(
      DiscoverySettings settings, Propagation subject, Propagation baseline)
      throws IOException, InterruptedException {
    return Turns.measure(
        settings,
        window -> subject.run(window.multipliedBy(2)),
        window -> baseline.run(window.multipliedBy(2)));
  }

  private Sample run(Duration duration) throws IOException, InterruptedException {
    try (var watch = new HttpConnection(watcher.http());
        var report = new HttpConnection(owner.http())) {
      watch.call("GET", SERVICE.healthPath(), "");
      LongStream.Builder nanos = LongStream.builder();
      double cpu = cluster.cpuSeconds();
      long end = System.nanoTime() + duration.toNanos();
      do {
        nanos.add(change(watch, report));
      } while (System.nanoTime() - end < 0);
      var latencies = new Latencies(nanos.build().toArray());
      return new Sample(latencies, (cluster.cpuSeconds() - cpu) * 1e3 / latencies.count());
    }
  }

  /// Flips the status and returns the nanoseconds until the watcher has it.
  private long change(HttpConnection watch, HttpConnection report)
      throws IOException, InterruptedException {
    isPassing = !isPassing;
    byte[] request = SERVICE.statusRequest(0, isPassing);
    block(watch);
    Thread.sleep(PAUSE);
    long start = System.nanoTime();
    report.send(request);
    while (true) {
      watch.receive();
      long nanos = System.nanoTime() - start;
      if (SERVICE.isListedIn(watch.text()) == isPassing) {
        report.receive();
        return nanos;
      }
      block(watch); // A blocking query may return without a change.
    }
  }

  private static void block(HttpConnection watch) throws IOException {
    watch.send(HttpConnection.request("GET", SERVICE.healthPath() + "&index=" + watch.index(), ""));
  }
}
