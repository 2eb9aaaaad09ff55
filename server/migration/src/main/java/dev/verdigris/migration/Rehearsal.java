package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.entries;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.texts;

import dev.verdigris.client.ClientException;
import dev.verdigris.consul.ConsulClient;
import dev.verdigris.net.FailureReason;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Compares what the node would do with what the agent does, while the agent still serves the host.
/// It changes no registration and no answer.
final class Rehearsal {
  /// The number of services that are compared in each datacenter, besides those of this host.
  private static final int SAMPLE_SERVICES = 20;

  private interface Step {
    List<String> differences() throws IOException, InterruptedException;
  }

  private final HostMove move;
  private final ConsulAgent agent;
  private final List<Loss> losses = new ArrayList<>();

  /// The tags of this host's services, by their names.
  private final Map<String, List<String>> local = new TreeMap<>();

  /// The services that are compared, by datacenter.
  private final Map<String, Set<String>> samples = new TreeMap<>();

  private int dnsQueries;

  Rehearsal(HostMove move, ConsulAgent agent) {
    this.move = move;
    this.agent = agent;
  }

  /// @param aclsHideNames whether the agent's DNS is known to show less than the node's
  List<Loss> run(boolean aclsHideNames) throws IOException, InterruptedException {
    long start = System.nanoTime();
    for (Object each : entries(agent.api().get("agent/services")).values()) {
      local.put(text(each, "Service"), texts(each, "Tags"));
    }
    var checks = new CheckComparison(move, AgentState.ofConsul(agent, move.files()));
    compare("the checks", Loss.Kind.CHECK_RESULTS, checks::differences);
    compareHealth();
    compare("DNS", Loss.Kind.DIFFERENCES, () -> dnsDifferences(aclsHideNames));
    if (!checks.skippedScripts().isEmpty()) {
      move.report()
          .line("Did not run the script checks " + Report.some(checks.skippedScripts()) + ".");
    }
    move.report()
        .line(
            "Rehearsed %d checks, %d DNS queries and the health of services in %s, in %d ms."
                .formatted(
                    checks.size(),
                    dnsQueries,
                    Report.some(samples.keySet()),
                    Duration.ofNanos(System.nanoTime() - start).toMillis()));
    return losses;
  }

  /// A step that fails is a loss, so that the operator can still move, for example while another
  /// datacenter is down.
  private void compare(String subject, Loss.Kind kind, Step step) throws InterruptedException {
    move.requireNotInterrupted();
    try {
      step.differences().forEach(each -> losses.add(kind.of(each)));
    } catch (IOException | ClientException failure) {
      losses.add(
          Loss.Kind.UNCHECKED.of("cannot compare " + subject + ": " + FailureReason.of(failure)));
    }
  }

  /// The local datacenter is compared in full, because a sample could miss a host that has not joined.
  private void compareHealth() throws IOException, InterruptedException {
    var comparison = new Comparison(agent.api(), move.node());
    List<String> differences = comparison.ofCatalog();
    differences.forEach(each -> losses.add(Loss.Kind.DIFFERENCES.of(each)));
    if (!differences.isEmpty()) {
      move.report()
          .line(
              "The catalogs differ. Check that every Consul host, including the servers, has joined"
                  + " with `verdigris join --from-consul`.");
    }
    chooseSample(agent.datacenter());
    Set<String> known = otherDatacenters(move.node().api());
    for (String datacenter : otherDatacenters(agent.api())) {
      if (known.contains(datacenter)) {
        compare(
            "the datacenter " + datacenter,
            Loss.Kind.DIFFERENCES,
            () -> comparison.ofServices(datacenter, chooseSample(datacenter)));
      } else {
        losses.add(
            Loss.Kind.DATACENTERS.of(
                "Consul has the datacenter "
                    + datacenter
                    + ", but Verdigris does not, so its services would not resolve; give it a"
                    + " cluster, and connect the clusters as regions"));
      }
    }
  }

  private Set<String> otherDatacenters(ConsulClient api) throws IOException {
    var names = new TreeSet<String>();
    if (api.get("catalog/datacenters") instanceof List<?> all) {
      all.forEach(each -> names.add(String.valueOf(each).toLowerCase(Locale.ROOT)));
    }
    names.removeIf(agent.datacenter()::equalsIgnoreCase);
    return names;
  }

  /// The sample is not random, so that repeating the command does not hide a difference.
  private Set<String> chooseSample(String datacenter) throws IOException {
    Object services = agent.api().get("catalog/services?dc=" + ConsulClient.encode(datacenter));
    var sample = new TreeSet<>(entries(services).keySet());
    sample.remove(AgentState.SERVERS); // Consul lists only the servers that have not moved.
    List<String> others = sample.stream().filter(each -> !local.containsKey(each)).toList();
    sample.retainAll(local.keySet());
    int count = Math.min(SAMPLE_SERVICES, others.size());
    for (int i = 0; i < count; i++) {
      sample.add(others.get(i * others.size() / count));
    }
    samples.put(datacenter, sample);
    return sample;
  }

  private List<String> dnsDifferences(boolean aclsHideNames)
      throws IOException, InterruptedException {
    List<InetSocketAddress> servers = agent.reachableAt("DNSAddrs");
    if (servers.isEmpty()) {
      return List.of();
    }
    var dns =
        new DnsComparison(
            DnsEndpoint.tcp(servers.getFirst()),
            DnsEndpoint.of(move.node()),
            AgentDns.read(agent, move.files()),
            aclsHideNames);
    dns.addNode(agent.name());
    samples.forEach((datacenter, services) ->
        services.forEach(
            each -> dns.addService(each, local.getOrDefault(each, List.of()), datacenter)));
    List<String> differences = dns.differences();
    dnsQueries = dns.size();
    return differences;
  }
}
