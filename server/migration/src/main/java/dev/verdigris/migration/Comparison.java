package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.elements;
import static dev.verdigris.admin.JsonFields.entries;
import static dev.verdigris.admin.JsonFields.list;

import dev.verdigris.consul.CatalogNode;
import dev.verdigris.consul.ConsulClient;
import dev.verdigris.discovery.definition.QueryDefinition;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Asks Consul and the node the same questions, and lists the answers that differ.
final class Comparison {
  /// Returns the answers of one side, by question.
  private interface Questions {
    Map<String, String> ask(ConsulClient api) throws IOException;
  }

  private final ConsulClient consul;
  private final LocalNode node;

  Comparison(ConsulClient consul, LocalNode node) {
    this.consul = consul;
    this.node = node;
  }

  /// Returns the differences in nodes and instances.
  List<String> ofCatalog() throws IOException, InterruptedException {
    return lasting(this::catalog);
  }

  /// Returns the differences in some services of another datacenter.
  List<String> ofServices(String datacenter, Set<String> services)
      throws IOException, InterruptedException {
    return lasting(api -> instances(api, datacenter, services)).stream()
        .map(each -> "in " + datacenter + ", " + each)
        .toList();
  }

  List<String> ofQueries() throws IOException, InterruptedException {
    return lasting(Comparison::queries);
  }

  /// Reports hashes, because values may be secrets. A key counts even if it keeps changing, because
  /// only an import copies it.
  List<String> ofKeys(Progress progress) throws IOException, InterruptedException {
    Set<String> first =
        keys(progress).stream().map(Difference::question).collect(Collectors.toSet());
    if (first.isEmpty()) {
      return List.of();
    }
    Thread.sleep(Difference.SETTLE_TIME);
    return keys(progress).stream()
        .filter(each -> first.contains(each.question()))
        .map(Difference::toString)
        .toList();
  }

  private List<Difference> keys(Progress progress) throws IOException {
    Keys keys = Keys.read(consul, ImportLedger.excludedPrefixes(node), progress);
    Map<String, String> ours = keys.readNode(node);
    ours.keySet().removeIf(keys::isExcluded);
    Map<String, String> theirs = keys.inConsul();
    keys.unsupported().keySet().forEach(key -> theirs.put(key, "unsupported"));
    return Difference.between(differing(theirs, ours), differing(ours, theirs));
  }

  private static Map<String, String> differing(
      Map<String, String> hashes, Map<String, String> others) {
    var answers = new HashMap<String, String>();
    hashes.forEach((key, hash) -> {
      if (!hash.equals(others.get(key))) {
        answers.put("key " + key, "a value with the hash " + hash.substring(0, 6));
      }
    });
    return answers;
  }

  private List<String> lasting(Questions questions) throws IOException, InterruptedException {
    return Difference.lasting(
        _ -> Difference.between(questions.ask(consul), questions.ask(node.api())),
        Difference.SETTLE_TIME);
  }

  private Map<String, String> catalog(ConsulClient api) throws IOException {
    var answers = new HashMap<String, String>();
    for (CatalogNode each : elements(api.get("catalog/nodes"), CatalogNode::fromJson)) {
      if (each.host().equals(each.name())) {
        answers.put("node " + each.name(), each.address() + " " + ApiEntries.ownMeta(each.meta()));
      }
    }
    Set<String> services = entries(api.get("catalog/services")).keySet();
    services.remove(AgentState.SERVERS); // Consul lists only the servers that have not moved.
    answers.putAll(instances(api, node.discovery().host().datacenter(), services));
    return answers;
  }

  /// Specifies the datacenter, so that a service does not fail over.
  private static Map<String, String> instances(
      ConsulClient api, String datacenter, Set<String> services) throws IOException {
    var answers = new HashMap<String, String>();
    for (String name : services) {
      String path =
          "health/service/" + ConsulClient.encode(name) + "?dc=" + ConsulClient.encode(datacenter);
      for (HealthEntry each : elements(api.get(path), HealthEntry::fromJson)) {
        String question = "instance " + each.instance();
        if (each.node().isPublished() || !answers.containsKey(question)) {
          answers.put(question, each.describe());
        }
      }
    }
    return answers;
  }

  private static Map<String, String> queries(ConsulClient api) throws IOException {
    var answers = new HashMap<String, String>();
    Queries queries = Queries.read(api);
    queries
        .unsupported()
        .forEach(
            (id, reason) -> answers.put("query " + id, "one that is not supported: " + reason));
    for (Map.Entry<String, QueryDefinition> each : queries.definitions().entrySet()) {
      answers.put("query " + each.getKey(), each.getValue().toJson());
      if (each.getValue().template() == null) {
        Object result = api.get("query/" + ConsulClient.encode(each.getKey()) + "/execute");
        answers.put(
            "result of the query " + each.getKey(),
            list(result, "Nodes", HealthEntry::fromJson).stream()
                .map(HealthEntry::instance)
                .distinct()
                .sorted()
                .toList()
                .toString());
      }
    }
    return answers;
  }
}
