package dev.verdigris.bench.chaos;

import dev.verdigris.cli.nodes.Link;
import dev.verdigris.cli.nodes.LossyUdpProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The network between the nodes: a proxy that adds latency and loss, and that can block the
/// packets to or from a node. Thread-safe.
final class Network implements AutoCloseable {
  /// Enough latency that writes on different nodes are often concurrent.
  private static final Link LINK = new Link(Duration.ofMillis(10), 0.01);

  /// The distance of another continent, and less bandwidth than the workload needs.
  private static final LossyUdpProxy.Bottleneck SLOW =
      new LossyUdpProxy.Bottleneck(Duration.ofMillis(120), 256_000, Duration.ofMillis(200));

  private final LossyUdpProxy proxy;
  private final Set<Integer> blockedSenders = ConcurrentHashMap.newKeySet();
  private final Set<Integer> blockedReceivers = ConcurrentHashMap.newKeySet();

  Network(long seed) throws IOException {
    proxy = new LossyUdpProxy(seed);
    proxy.block((from, to) -> blockedSenders.contains(from) || blockedReceivers.contains(to));
  }

  void add(ChaosNode node) throws IOException {
    proxy.add(node.ports().advertised(), node.ports().gossip(), _ -> LINK);
  }

  void blockFrom(ChaosNode node) {
    blockedSenders.addAll(ports(node));
  }

  void blockTo(ChaosNode node) {
    blockedReceivers.addAll(ports(node));
  }

  void isolate(ChaosNode node) {
    blockFrom(node);
    blockTo(node);
  }

  void slowDown() {
    proxy.limit(SLOW);
  }

  void heal() {
    proxy.limit(null);
    blockedSenders.clear();
    blockedReceivers.clear();
  }

  private static Set<Integer> ports(ChaosNode node) {
    return Set.of(node.ports().source(), node.ports().advertised());
  }

  @Override
  public void close() {
    proxy.close();
  }
}
