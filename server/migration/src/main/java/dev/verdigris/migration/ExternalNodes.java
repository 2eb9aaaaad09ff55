package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.elements;
import static dev.verdigris.admin.JsonFields.entries;

import dev.verdigris.consul.AgentMember;
import dev.verdigris.consul.CatalogCheck;
import dev.verdigris.consul.CatalogNode;
import dev.verdigris.consul.ConsulClient;
import dev.verdigris.consul.ConsulException;
import dev.verdigris.discovery.definition.ExternalDefinition;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.Json;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.json.JsonTrees;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The nodes of the catalog that have no agent, each with its services and checks.
record ExternalNodes(Map<String, ExternalNode> nodes, Map<String, String> unsupported)
    implements Dataset {
  static final String KIND = "external node";

  static ExternalNodes read(ConsulClient api) throws IOException {
    return read(api, Set.of());
  }

  /// @param hosts those that run Verdigris, whose stopped agents may have left a node in the catalog
  static ExternalNodes read(ConsulClient api, Set<String> hosts) throws IOException {
    var agents = new HashSet<String>();
    elements(api.get("agent/members"), AgentMember::fromJson)
        .forEach(each -> agents.add(each.name()));
    var checks = new HashMap<String, List<CatalogCheck>>();
    for (CatalogCheck check : elements(api.get("health/state/any"), CatalogCheck::fromJson)) {
      checks.computeIfAbsent(check.node(), _ -> new ArrayList<>()).add(check);
      if (check.id().equals(Check.LIVENESS_ID)) {
        agents.add(check.node());
      }
    }
    var external = new ExternalNodes(new TreeMap<>(), new TreeMap<>());
    for (CatalogNode node : elements(api.get("catalog/nodes"), CatalogNode::fromJson)) {
      String name = node.name();
      boolean isOrphan = hosts.contains(name) && node.isFromAgent();
      if (!agents.contains(name) && !isOrphan && !node.isPublished()) {
        try {
          Object services = at(api.get("catalog/node/" + ConsulClient.encode(name)), "Services");
          external.nodes.put(name, entry(node, services, checks.getOrDefault(name, List.of())));
        } catch (InvalidDefinitionException invalid) {
          external.unsupported.put(name, String.valueOf(invalid.getMessage()));
        }
      }
    }
    return external;
  }

  private static ExternalNode entry(
      CatalogNode node, @Nullable Object services, List<CatalogCheck> checks)
      throws InvalidDefinitionException {
    String name = node.name();
    var entry =
        new ExternalNode(
            name,
            node.id().isEmpty() ? Node.idOf(name) : node.id(),
            node.address(),
            node.taggedAddresses(),
            ApiEntries.ownMeta(node.meta()),
            new TreeMap<>(),
            new TreeMap<>());
    for (Object json : entries(services).values()) {
      Service service = ApiEntries.service(json);
      entry.services().put(service.id(), service);
    }
    for (CatalogCheck listed : checks) {
      if (listed.type().equals("session")) {
        throw new InvalidDefinitionException(
            "its check "
                + listed.id()
                + " follows a session, so nothing would update it; use an HTTP, TCP or gRPC check");
      }
      Map<String, @Nullable Object> definition = entries(listed.definition());
      definition
          .keySet()
          .removeAll(
              List.of(
                  "OutputMaxSize",
                  "TTL",
                  "ScriptArgs",
                  "DockerContainerID",
                  "Shell",
                  "AliasNode",
                  "AliasService"));
      String normalized = ExternalDefinition.normalize(JsonTrees.toText(definition));
      entry
          .checks()
          .put(
              listed.id(),
              new ExternalNode.Check(
                  listed.id(),
                  listed.name().isEmpty() ? listed.id() : listed.name(),
                  listed.serviceId(),
                  listed.status(),
                  listed.notes(),
                  normalized.isEmpty() ? Map.of() : Json.parse(normalized)));
    }
    return entry;
  }

  @Override
  public String kind() {
    return KIND;
  }

  @Override
  public Map<String, String> inConsul() {
    var hashes = new HashMap<String, String>();
    nodes.forEach((name, each) -> hashes.put(name, each.hash()));
    return hashes;
  }

  @Override
  public Map<String, String> readNode(LocalNode node) throws IOException {
    return read(node.api()).inConsul();
  }

  @Override
  public void apply(LocalNode node, ImportPlan plan, Outcomes outcomes) throws IOException {
    for (String name : plan.deletes().keySet()) {
      node.api().put("catalog/deregister", Map.of("Node", name));
      outcomes.copied(name, null);
    }
    Map<String, ExternalNode> present = plan.writes().isEmpty() ? Map.of() : read(node.api()).nodes;
    for (String name : plan.writes().keySet()) {
      ExternalNode entry = Objects.requireNonNull(nodes.get(name));
      try {
        register(node.api(), entry);
        removeOthers(node.api(), name, present.getOrDefault(name, entry), entry);
        outcomes.copied(name, entry.hash());
      } catch (ConsulException rejected) {
        if (rejected.status() != HttpURLConnection.HTTP_BAD_REQUEST) {
          throw rejected;
        }
        outcomes.conflicted(name, String.valueOf(rejected.getMessage()));
      }
    }
  }

  /// A service is registered together with its checks, because it would be passing without them.
  private static void register(ConsulClient api, ExternalNode entry) throws IOException {
    for (String id : Stream.concat(Stream.of(""), entry.services().keySet().stream()).toList()) {
      api.put("catalog/register", entry.request(id));
    }
  }

  private static void removeOthers(
      ConsulClient api, String name, ExternalNode present, ExternalNode wanted) throws IOException {
    for (String id : present.services().keySet()) {
      if (!wanted.services().containsKey(id)) {
        api.put("catalog/deregister", Map.of("Node", name, "ServiceID", id));
      }
    }
    for (String id : present.checks().keySet()) {
      if (!wanted.checks().containsKey(id)) {
        api.put("catalog/deregister", Map.of("Node", name, "CheckID", id));
      }
    }
  }
}
