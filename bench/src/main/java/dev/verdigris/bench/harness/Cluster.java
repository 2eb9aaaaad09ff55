package dev.verdigris.bench.harness;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The agents of one product.
public record Cluster(List<Agent> agents) {
  /// Reserves the ports of agents, which the caller then configures and starts.
  public static Cluster of(int size, IntFunction<ServerProcess> processes) {
    return new Cluster(
        IntStream.range(0, size).mapToObj(processes).map(Agent::withReservedPorts).toList());
  }

  /// Returns the gossip addresses of the other agents, as the elements of a TOML or JSON array.
  public String peersOf(Agent agent) {
    return agents.stream()
        .filter(other -> !other.equals(agent))
        .map(other -> "\"127.0.0.1:" + other.gossip() + "\"")
        .collect(Collectors.joining(", "));
  }

  /// Starts the processes without waiting for them.
  public void start() throws IOException {
    for (Agent agent : agents) {
      agent.process().start();
    }
  }

  /// Waits until every agent reports all agents as alive.
  public void awaitHealthy() throws InterruptedException {
    for (Agent agent : agents) {
      agent.await(
          "find its peers",
          () ->
              agent.get("/v1/health/state/passing").split("serfHealth", -1).length > agents.size());
    }
  }

  /// Returns the agents, starting with Consul's leader, which answers without an RPC.
  public List<Agent> leaderFirst() throws IOException {
    List<Agent> followers = followers();
    return agents.stream().sorted(Comparator.comparing(followers::contains)).toList();
  }

  /// Returns the agents other than Consul's leader. For Verdigris, these are all.
  public List<Agent> followers() throws IOException {
    String leader = agents.getFirst().get("/v1/status/leader");
    return agents.stream().filter(agent -> !leader.contains(":" + agent.own() + "\"")).toList();
  }

  public void kill() throws InterruptedException {
    for (Agent agent : agents) {
      agent.process().crash();
    }
  }

  public double cpuSeconds() {
    return agents.stream().mapToDouble(Agent::cpuSeconds).sum();
  }
}
