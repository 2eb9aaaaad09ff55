package dev.verdigris.cli.consul;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.entries;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.objects;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.texts;

import dev.verdigris.consul.ConsulClient;
import dev.verdigris.consul.PublishedNodes;
import dev.verdigris.consul.ServicePorts;
import dev.verdigris.discovery.definition.QueryDefinition;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.json.JsonTrees;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Asks Consul and the node the same questions, and lists the answers that differ.
final class Comparison {
  /// A difference counts only if it is still there after this time, because changes take a moment.
  private static final Duration SETTLE_TIME = Duration.ofSeconds(2);

  /// The answers of both sides, by question.
  private interface Round {
    List<Map<String, String>> ask() throws IOException;
  }

  private final ConsulClient consul;
  private final LocalNode node;

  Comparison(ConsulClient consul, LocalNode node) {
    this.consul = consul;
    this.node = node;
  }

  /// Returns the differences in nodes and instances.
  List<String> ofCatalog() throws IOException, InterruptedException {
    return lasting(() -> List.of(catalog(consul), catalog(node.api())));
  }

  List<String> ofQueries() throws IOException, InterruptedException {
    return lasting(() -> List.of(queries(consul), queries(node.api())));
  }

  /// Reports hashes, because values may be secrets.
  List<String> ofKeys(Progress progress) throws IOException, InterruptedException {
    return lasting(
        () -> {
          Keys keys = Keys.read(consul, ImportLedger.excludedPrefixes(node), progress);
          Map<String, String> ours = keys.readNode(node);
          ours.keySet().removeIf(keys::isExcluded);
          Map<String, String> theirs = keys.inConsul();
          keys.unsupported().keySet().forEach(key -> theirs.put(key, "unsupported"));
          return List.of(differing(theirs, ours), differing(ours, theirs));
        });
  }

  private static Map<String, String> differing(
      Map<String, String> hashes, Map<String, String> others) {
    var answers = new HashMap<String, String>();
    hashes.forEach(
        (key, hash) -> {
          if (!hash.equals(others.get(key))) {
            answers.put("key " + key, "a value with the hash " + hash.substring(0, 6));
          }
        });
    return answers;
  }

  private static List<String> lasting(Round round) throws IOException, InterruptedException {
    SortedMap<String, String> first = differences(round.ask());
    if (first.isEmpty()) {
      return List.of();
    }
    Thread.sleep(SETTLE_TIME);
    SortedMap<String, String> second = differences(round.ask());
    second.keySet().retainAll(first.keySet());
    return List.copyOf(second.values());
  }

  private static SortedMap<String, String> differences(List<Map<String, String>> answers) {
    var lines = new TreeMap<String, String>();
    for (String question : answers.stream().flatMap(each -> each.keySet().stream()).toList()) {
      String theirs = answers.getFirst().getOrDefault(question, "nothing");
      String ours = answers.getLast().getOrDefault(question, "nothing");
      if (!theirs.equals(ours)) {
        lines.put(question, question + ": Consul has " + theirs + "; Verdigris has " + ours);
      }
    }
    return lines;
  }

  /// Specifies the datacenter, so that a service does not fail over.
  private Map<String, String> catalog(ConsulClient api) throws IOException {
    String datacenter = node.discovery().host().datacenter();
    var answers = new HashMap<String, String>();
    for (Map<?, ?> each : objects(api.get("catalog/nodes"))) {
      if (hostOf(each).equals(text(each, "Node"))) {
        answers.put(
            "node " + text(each, "Node"), text(each, "Address") + " " + ApiEntries.nodeMeta(each));
      }
    }
    Set<String> services = entries(api.get("catalog/services")).keySet();
    services.remove(AgentState.SERVERS); // Consul lists only the servers that have not moved.
    for (String name : services) {
      for (Map<?, ?> each :
          objects(
              api.get(
                  "health/service/"
                      + ConsulClient.encode(name)
                      + "?dc="
                      + ConsulClient.encode(datacenter)))) {
        String question = "instance " + instanceOf(each);
        if (ApiEntries.isPublished(each.get("Node")) || !answers.containsKey(question)) {
          answers.put(question, describe(each));
        }
      }
    }
    return answers;
  }

  private static String describe(Map<?, ?> entry) {
    Object service = entry.get("Service");
    String address =
        text(service, "Address").isEmpty()
            ? text(entry.get("Node"), "Address")
            : text(service, "Address");
    Status status =
        objects(entry.get("Checks")).stream()
            .map(each -> ApiEntries.check(each).status())
            .reduce(Status.PASSING, Status::worst);
    return "%s at %s:%d, %s, tags %s, metadata %s, weights %d/%d"
        .formatted(
            text(service, "Service"),
            address,
            ServicePorts.portOf(service),
            status.label(),
            texts(service, "Tags"),
            ApiEntries.strings(at(service, "Meta")),
            number(at(service, "Weights"), "Passing"),
            number(at(service, "Weights"), "Warning"));
  }

  private static String instanceOf(Map<?, ?> entry) {
    return hostOf(entry.get("Node")) + "/" + text(entry.get("Service"), "ID");
  }

  /// Returns the host that a node stands for.
  private static String hostOf(@Nullable Object node) {
    return ApiEntries.isPublished(node)
        ? text(at(node, "Meta"), PublishedNodes.META_KEY)
        : text(node, "Node");
  }

  private static Map<String, String> queries(ConsulClient api) throws IOException {
    var answers = new HashMap<String, String>();
    Queries queries = Queries.read(api);
    queries
        .unsupported()
        .forEach(
            (id, reason) -> answers.put("query " + id, "one that is not supported: " + reason));
    for (Map.Entry<String, QueryDefinition> each : queries.definitions().entrySet()) {
      answers.put("query " + each.getKey(), JsonTrees.toText(each.getValue().toJson()));
      if (each.getValue().template() == null) {
        Object result = api.get("query/" + ConsulClient.encode(each.getKey()) + "/execute");
        answers.put(
            "result of the query " + each.getKey(),
            objects(at(result, "Nodes")).stream()
                .map(Comparison::instanceOf)
                .distinct()
                .sorted()
                .toList()
                .toString());
      }
    }
    return answers;
  }
}
