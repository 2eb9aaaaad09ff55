package dev.verdigris.consul;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.elements;
import static dev.verdigris.admin.JsonFields.entries;

import dev.verdigris.client.Statement;
import dev.verdigris.json.JsonTrees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Keeps the instances that are registered with nodes in Consul's catalog, for the hosts that still ask
/// Consul. Of the nodes that run it, only the holder of the [PublisherLease] writes. Not thread-safe.
public final class CatalogPublisher {
  /// Consul ignores this parameter, and a node rejects it. While a port changes hands, this node would
  /// otherwise publish the instances to itself, where nothing would update or remove the copies.
  static final String ONLY_CONSUL = "verdigris-only-consul";

  private static final String HOSTS =
      """
      SELECT name, address, tagged_addresses, json_remove(meta, '$."verdigris-shares-checks"', '$."verdigris-release"')
      FROM discovery_nodes
      WHERE actor <> '' AND datacenter = (SELECT datacenter FROM discovery_nodes WHERE name = ?)
      """;

  /// The service `consul` is the servers' own.
  private static final String INSTANCES =
      """
      SELECT i.node, i.id, i.status, json_patch(s.extras, json_object(
          'ID', s.id, 'Service', s.name, 'Address', s.address, 'Port', s.port,
          'Tags', json(s.tags), 'Meta', json(s.meta),
          'Weights', json_object('Passing', s.weight_passing, 'Warning', s.weight_warning)))
      FROM discovery_instances i JOIN discovery_services s ON (s.node, s.id) = (i.node, i.id)
      WHERE s.origin <> '' AND s.name <> 'consul'
      """;

  private record Key(String node, String id) {}

  private final ConsulClient consul;
  private final Rows rows;
  private final String self;
  private final PublisherLease lease;
  private @Nullable ConsulException rejection;

  /// The hosts that had an agent's node but no member in the previous round.
  private Set<String> orphans = Set.of();

  /// @param self the name of this node, whose datacenter is published
  public CatalogPublisher(ConsulClient consul, Rows rows, String self) {
    this.consul = consul;
    this.rows = rows;
    this.self = self;
    this.lease = new PublisherLease(consul, self, System::nanoTime);
  }

  /// Writes what differs. A write that Consul rejects does not stop the others, but is thrown last.
  public void publish() throws IOException {
    rejection = null;
    var hosts = new TreeMap<String, Map<String, @Nullable Object>>();
    for (List<@Nullable Object> row : rows.query(Statement.of(HOSTS, self))) {
      hosts.put(String.valueOf(row.getFirst()), nodeOf(row));
    }
    if (hosts.isEmpty()) {
      return; // This node has not written its own row yet.
    }
    var nodes = new HashMap<String, Boolean>();
    var withAgentNode = new HashSet<String>();
    CatalogNode leaseNode = null;
    for (CatalogNode each : elements(consul.get("catalog/nodes"), CatalogNode::fromJson)) {
      if (each.name().equals(PublisherLease.NODE)) {
        leaseNode = each;
      } else {
        nodes.put(each.name(), each.isPublished());
      }
      if (each.isFromAgent() && hosts.containsKey(each.name())) {
        withAgentNode.add(each.name());
      }
    }
    if (!lease.update(leaseNode)) {
      return;
    }
    Set<String> withInstances = publishInstances(hosts);
    publishNodes(hosts, nodes, withInstances);
    List<AgentMember> members = elements(consul.get("agent/members"), AgentMember::fromJson);
    removeStoppedAgents(members, hosts.keySet(), withInstances);
    removeOrphanedNodes(members, withAgentNode);
    if (rejection != null) {
      throw rejection;
    }
  }

  private static Map<String, @Nullable Object> nodeOf(List<@Nullable Object> row)
      throws IOException {
    Map<String, @Nullable Object> meta = entries(parse(row.get(3)));
    meta.put(PublishedNodes.META_KEY, row.get(0));
    var node = new LinkedHashMap<String, @Nullable Object>();
    node.put("Node", row.get(0));
    node.put("Address", row.get(1));
    node.put("TaggedAddresses", parse(row.get(2)));
    node.put("NodeMeta", meta);
    return node;
  }

  /// Each instance has one check with its effective status, whose notes are a hash of the request.
  ///
  /// @return the names of the nodes in Consul that now have instances
  private Set<String> publishInstances(Map<String, Map<String, @Nullable Object>> hosts)
      throws IOException {
    var published = new HashMap<Key, String>();
    String filter = ConsulClient.encode("Name == \"" + PublishedNodes.CHECK_NAME + "\"");
    for (CatalogCheck check :
        elements(consul.get("health/state/any?filter=" + filter), CatalogCheck::fromJson)) {
      if (check.name().equals(PublishedNodes.CHECK_NAME)
          && check.node().endsWith(PublishedNodes.SUFFIX)) {
        published.put(new Key(check.node(), check.serviceId()), check.notes());
      }
    }
    var names = new HashSet<String>();
    for (List<@Nullable Object> row : rows.query(Statement.of(INSTANCES))) {
      Map<String, @Nullable Object> host = hosts.get(String.valueOf(row.get(0)));
      if (host == null) {
        continue;
      }
      var key = new Key(row.get(0) + PublishedNodes.SUFFIX, String.valueOf(row.get(1)));
      names.add(key.node);
      String hash =
          UUID.nameUUIDFromBytes(
                  JsonTrees.toText(List.of(host, row)).getBytes(StandardCharsets.UTF_8))
              .toString();
      if (!hash.equals(published.remove(key))) {
        Map<String, @Nullable Object> request = entries(host);
        request.put("Node", key.node);
        request.put("Service", parse(row.get(3)));
        request.put(
            "Check",
            Map.of(
                "CheckID",
                "verdigris:" + key.id,
                "Name",
                PublishedNodes.CHECK_NAME,
                "ServiceID",
                key.id,
                "Status",
                String.valueOf(row.get(2)),
                "Notes",
                hash));
        register(request);
      }
    }
    for (Key each : published.keySet()) {
      write("catalog/deregister", Map.of("Node", each.node, "ServiceID", each.id));
    }
    return names;
  }

  /// Consul before 1.22 ignores `Ports` and needs `Port`. Later releases reject the two together.
  private void register(Map<String, @Nullable Object> request) throws IOException {
    ConsulException earlier = rejection;
    if (!write("catalog/register", request) && at(request, "Service", "Ports") != null) {
      rejection = earlier;
      request.put("Service", ServicePorts.withOneField(request.get("Service")));
      write("catalog/register", request);
    }
  }

  /// Gives each host without an agent a node of its own name, so that `HOST.node.consul` resolves.
  ///
  /// @param nodes whether each node in Consul is a published one, by name
  private void publishNodes(
      Map<String, Map<String, @Nullable Object>> hosts,
      Map<String, Boolean> nodes,
      Set<String> withInstances)
      throws IOException {
    for (Map.Entry<String, Map<String, @Nullable Object>> host : hosts.entrySet()) {
      if (!nodes.containsKey(host.getKey())) {
        Map<String, @Nullable Object> request = entries(host.getValue());
        request.put("SkipNodeUpdate", true); // An agent may just have returned.
        write("catalog/register", request);
      }
    }
    for (Map.Entry<String, Boolean> node : nodes.entrySet()) {
      if (node.getValue()
          && !hosts.containsKey(node.getKey())
          && !withInstances.contains(node.getKey())) {
        write("catalog/deregister", Map.of("Node", node.getKey()));
      }
    }
  }

  /// While an agent is among the members, the leader keeps its instances as critical if it has failed,
  /// and deletes its node every minute if it has left.
  private void removeStoppedAgents(
      List<AgentMember> members, Set<String> hosts, Set<String> withInstances) throws IOException {
    for (AgentMember member : members) {
      String name = member.name();
      if ((member.hasLeft() && hosts.contains(name))
          || (member.hasFailed() && withInstances.contains(name + PublishedNodes.SUFFIX))) {
        write("agent/force-leave/" + ConsulClient.encode(name) + "?prune", null);
      }
    }
  }

  /// An agent that is leaving can register its instances again after the leader has deleted its node.
  /// Without a member, Consul would keep them for ever, with their last status. This waits for one round,
  /// because an agent that has just returned can be in the catalog before it is among the members.
  private void removeOrphanedNodes(List<AgentMember> members, Set<String> withAgentNode)
      throws IOException {
    Set<String> earlier = orphans;
    orphans = new HashSet<>(withAgentNode);
    members.forEach(member -> orphans.remove(member.name()));
    for (String name : orphans) {
      if (earlier.contains(name)) {
        write("catalog/deregister", Map.of("Node", name));
      }
    }
  }

  /// Returns whether Consul has accepted the write.
  private boolean write(String path, @Nullable Object body) throws IOException {
    if (!lease.tryHold()) {
      return false;
    }
    try {
      consul.put(path + (path.contains("?") ? "&" : "?") + ONLY_CONSUL, body);
      return true;
    } catch (ConsulException rejected) {
      rejection = rejected;
      return false;
    }
  }

  private static @Nullable Object parse(@Nullable Object column) throws IOException {
    return Json.parse(String.valueOf(column).getBytes(StandardCharsets.UTF_8));
  }
}
