package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.Cluster;
import dev.verdigris.bench.harness.HttpConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// A generated service. Its instances have consecutive loopback addresses, on which nothing listens.
///
/// @param first the number of its first instance, which determines the address
record Service(String name, int first, int instances) {
  private static final int FIRST_ADDRESS = 0x7f010000;
  private static final Pattern INSTANCE_ID = Pattern.compile("\"ID\":\"(instance-[^\"]*)\"");

  String id(int instance) {
    return "instance-" + name + "-" + instance;
  }

  int address(int instance) {
    return FIRST_ADDRESS + first + instance;
  }

  String addressText(int instance) {
    int address = address(instance);
    return "127." + (address >> 16 & 0xff) + "." + (address >> 8 & 0xff) + "." + (address & 0xff);
  }

  /// Returns the registration of an instance with a TTL check that passes for the whole run.
  String definition(int instance) {
    return definition(instance, "\"TTL\":\"1h\",\"Status\":\"passing\"");
  }

  /// @param check the JSON properties of the check
  String definition(int instance, String check) {
    return """
    {"Name":"%s","ID":"%s","Address":"%s","Port":8080,"Tags":["v1","primary"],\
    "Meta":{"version":"1.4.2"},"Check":{%s}}\
    """
        .formatted(name, id(instance), addressText(instance), check);
  }

  String healthPath() {
    return "/v1/health/service/" + name + "?passing&stale";
  }

  /// Returns the request that sets the status of an instance's TTL check.
  byte[] statusRequest(int instance, boolean isPassing) {
    String path = "/v1/agent/check/" + (isPassing ? "pass" : "fail") + "/service:" + id(instance);
    return HttpConnection.request("PUT", path, "");
  }

  /// Registers the instances with the agents in turn, and waits until all list them.
  void registerWith(Cluster cluster) throws IOException, InterruptedException {
    List<Agent> agents = cluster.agents();
    for (int i = 0; i < instances; i++) {
      agents.get(i % agents.size()).register(definition(i));
    }
    for (Agent agent : agents) {
      awaitListedBy(agent);
    }
  }

  /// Waits until an agent lists all instances as passing.
  void awaitListedBy(Agent agent) throws InterruptedException {
    agent.await("list " + this, () -> isListedIn(agent.get(healthPath())));
  }

  /// Alternates the status of the first `count` instances, with one connection each.
  ClosedLoop flipChecks(Agent owner, int count, Duration duration) throws IOException {
    try (var connections = new Connections(owner.http(), count)) {
      var sent = new int[count];
      return ClosedLoop.run(
          duration,
          count,
          slot -> connections.get(slot).send(statusRequest(slot, sent[slot]++ % 2 == 1)),
          slot -> connections.get(slot).receive());
    }
  }

  /// Returns whether a response of the health endpoint lists exactly this service's instances.
  boolean isListedIn(String json) {
    List<String> listed =
        INSTANCE_ID.matcher(json).results().map(each -> each.group(1)).sorted().toList();
    return listed.equals(IntStream.range(0, instances).mapToObj(this::id).sorted().toList());
  }

  /// Returns whether sorted addresses are exactly those of this service's instances.
  boolean hasAddresses(int[] addresses) {
    boolean isEqual = addresses.length == instances;
    for (int i = 0; isEqual && i < instances; i++) {
      isEqual = addresses[i] == address(i);
    }
    return isEqual;
  }
}
