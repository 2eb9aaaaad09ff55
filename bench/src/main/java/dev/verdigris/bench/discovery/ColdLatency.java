package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.Cluster;
import dev.verdigris.bench.harness.Latencies;
import dev.verdigris.bench.harness.Row;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Measures the latency of nodes that are never warm, like real ones: each round starts new clusters,
/// which get one DNS query and then a status change every two seconds.
final class ColdLatency {
  private static final Duration BEFORE_FIRST_QUERY = Duration.ofSeconds(20);

  /// The products take turns, so each gets a change after two pauses.
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private static final int CHANGES = 20;

  /// Starts a cluster of three.
  interface Starter {
    Cluster start(int round) throws IOException, InterruptedException;
  }

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Sample(long firstQueryNanos, long firstChangeNanos, long[] laterNanos) {
    double laterMillis(double share) {
      return new Latencies(laterNanos).millis(share);
    }
  }

  private ColdLatency() {}

  static List<Row> compare(DiscoverySettings settings, Starter verdigris, Starter consul)
      throws IOException, InterruptedException {
    var turns = new Turns<Sample>(new ArrayList<>(), new ArrayList<>());
    // This round is discarded. It loads the benchmark's own classes.
    var _ = measure(consul.start(0), verdigris.start(0), Duration.ZERO, Duration.ZERO);
    for (int round = 1; round <= settings.rounds(); round++) {
      List<Sample> samples =
          measure(
              consul.start(round),
              verdigris.start(round),
              settings.scaled(BEFORE_FIRST_QUERY),
              settings.scaled(PAUSE));
      turns.baseline().add(samples.get(0));
      turns.subject().add(samples.get(1));
    }
    return List.of(
        turns.row(
            "Cold status change to watcher, p50, ms",
            sample -> sample.laterMillis(0.5),
            Row.Target.ratioAtMost(0.7)),
        turns.row("  p90, ms", sample -> sample.laterMillis(0.9), Row.Target.ratioAtMost(0.7)),
        turns.row(
            "  the first, ms", each -> each.firstChangeNanos() / 1e6, Row.Target.ratioAtMost(2)),
        turns.row(
            "First DNS query, ms",
            sample -> sample.firstQueryNanos() / 1e6,
            Row.Target.ratioAtMost(1)));
  }

  /// Measures two new clusters, and stops them.
  private static List<Sample> measure(Cluster one, Cluster other, Duration wait, Duration pause)
      throws IOException, InterruptedException {
    try (var first = new StatusChanger(one);
        var second = new StatusChanger(other)) {
      Thread.sleep(wait);
      List<Sample> samples = List.of(begin(first, pause), begin(second, pause));
      for (int i = 0; i < CHANGES; i++) {
        samples.get(0).laterNanos()[i] = first.change(pause);
        samples.get(1).laterNanos()[i] = second.change(pause);
      }
      return samples;
    } finally {
      one.kill();
      other.kill();
    }
  }

  private static Sample begin(StatusChanger changer, Duration pause)
      throws IOException, InterruptedException {
    try (var dns = new DnsConnection(changer.watcher().dns())) {
      byte[] query = DnsConnection.query(0, StatusChanger.SERVICE.name());
      Thread.sleep(pause);
      long start = System.nanoTime();
      dns.send(query);
      var _ = dns.receive();
      long nanos = System.nanoTime() - start;
      if (!StatusChanger.SERVICE.hasAddresses(dns.addresses())) {
        throw new IOException("wrong DNS answer for " + StatusChanger.SERVICE);
      }
      return new Sample(nanos, changer.change(pause), new long[CHANGES]);
    }
  }
}
