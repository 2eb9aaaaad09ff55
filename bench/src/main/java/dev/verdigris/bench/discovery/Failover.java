package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.Cluster;
import dev.verdigris.bench.harness.Row;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/// Measures the time from killing an agent until both other agents omit its instance, whose port is
/// closed, from DNS. For Consul the victim is a follower, so no election is needed.
final class Failover {
  private static final Service SERVICE = new Service("redundant", 0, 3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /// Both products probe periodically, so the kill must not always follow the restart equally soon.
  private static final int DELAY_MILLIS_MIN = 2_000;

  private static final int DELAY_MILLIS_MAX = 3_000;

  private final Cluster cluster;
  private int kills;

  private Failover(Cluster cluster) throws IOException, InterruptedException {
    this.cluster = cluster;
    SERVICE.registerWith(cluster);
  }

  static List<Row> compare(DiscoverySettings settings, Cluster verdigris, Cluster consul)
      throws IOException, InterruptedException {
    var subject = new Failover(verdigris);
    var baseline = new Failover(consul);
    Turns<Double> turns = Turns.measure(settings, _ -> subject.kill(), _ -> baseline.kill());
    return List.of(
        turns.row("Killed node leaves DNS, s", seconds -> seconds, Row.Target.ratioAtMost(0.5)));
  }

  /// Kills an agent, returns the seconds until its instance is gone, and restarts the agent.
  private double kill() throws IOException, InterruptedException {
    Thread.sleep(ThreadLocalRandom.current().nextInt(DELAY_MILLIS_MIN, DELAY_MILLIS_MAX));
    List<Agent> agents = cluster.agents();
    List<Agent> followers = cluster.followers();
    Agent victim = followers.get(kills++ % followers.size());
    int instance = agents.indexOf(victim);
    int[] remaining =
        IntStream.range(0, SERVICE.instances())
            .filter(each -> each != instance)
            .map(SERVICE::address)
            .toArray();
    int[] all = IntStream.range(0, SERVICE.instances()).map(SERVICE::address).toArray();
    for (Agent agent : agents) {
      awaitAnswer(agent, all);
    }
    long start = System.nanoTime();
    victim.process().crash();
    for (Agent agent : agents) {
      if (!agent.equals(victim)) {
        awaitAnswer(agent, remaining);
      }
    }
    double seconds = (System.nanoTime() - start) / 1e9;
    victim.process().start();
    cluster.awaitHealthy();
    // After a restart, Consul sets a TTL check that has had no report to critical.
    victim.put("/v1/agent/check/pass/service:" + SERVICE.id(instance), "");
    return seconds;
  }

  private static void awaitAnswer(Agent agent, int[] expected)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    try (var connection = new DnsConnection(agent.dns())) {
      while (true) {
        connection.send(DnsConnection.query(0, SERVICE.name()));
        connection.receive();
        if (Arrays.equals(connection.addresses(), expected)) {
          return;
        }
        if (System.nanoTime() - deadline > 0) {
          throw agent.process().failed("did not return " + expected.length + " instances in DNS");
        }
        Thread.sleep(POLL_INTERVAL);
      }
    }
  }
}
