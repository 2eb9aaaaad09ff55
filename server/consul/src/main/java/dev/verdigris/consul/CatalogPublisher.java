package dev.verdigris.consul;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.elements;

import dev.verdigris.client.Statement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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
    var hosts = new TreeMap<String, PublishedHost>();
    for (List<@Nullable Object> row : rows.query(Statement.of(HOSTS, self))) {
      hosts.put(String.valueOf(row.getFirst()), hostOf(row));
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

  private static PublishedHost hostOf(List<@Nullable Object> row) throws IOException {
    return new PublishedHost(
        String.valueOf(row.get(0)),
        String.valueOf(row.get(1)),
        parse(row.get(2)),
        parse(row.get(3)));
  }

  /// Each instance has one check with its effective status, whose notes are a hash of the request.
  ///
  /// @return the names of the nodes in Consul that now have instances
  private Set<String> publishInstances(Map<String, PublishedHost> hosts) throws IOException {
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
      PublishedHost host = hosts.get(String.valueOf(row.get(0)));
      if (host == null) {
        continue;
      }
      var key = new Key(host.instanceNode(), String.valueOf(row.get(1)));
      names.add(key.node);
      String hash = host.hashWith(row);
      if (!hash.equals(published.remove(key))) {
        register(
            host,
            parse(row.get(3)),
            new PublishedHost.StatusCheck(key.id, String.valueOf(row.get(2)), hash));
      }
    }
    for (Key each : published.keySet()) {
      write("catalog/deregister", Map.of("Node", each.node, "ServiceID", each.id));
    }
    return names;
  }

  /// Consul before 1.22 ignores `Ports` and needs `Port`. Later releases reject the two together.
  private void register(
      PublishedHost host, @Nullable Object service, PublishedHost.StatusCheck check)
      throws IOException {
    ConsulException earlier = rejection;
    if (!write("catalog/register", host.instanceRequest(service, check))
        && at(service, "Ports") != null) {
      rejection = earlier;
      write("catalog/register", host.instanceRequest(ServicePorts.withOneField(service), check));
    }
  }

  /// Gives each host without an agent a node of its own name, so that `HOST.node.consul` resolves.
  ///
  /// @param nodes whether each node in Consul is a published one, by name
  private void publishNodes(
      Map<String, PublishedHost> hosts, Map<String, Boolean> nodes, Set<String> withInstances)
      throws IOException {
    for (PublishedHost host : hosts.values()) {
      if (!nodes.containsKey(host.name())) {
        write("catalog/register", host.nodeRequest());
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
