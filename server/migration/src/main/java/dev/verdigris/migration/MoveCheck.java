package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.entries;
import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.objects;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.texts;

import dev.verdigris.consul.ConsulClient;
import dev.verdigris.consul.ConsulException;
import dev.verdigris.discovery.consulapi.kv.KvStore;
import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.dns.Network;
import dev.verdigris.net.HostAddresses;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds out whether a Consul datacenter, and the host of one of its agents, can move. Only reads.
final class MoveCheck {
  private static final int PRIVILEGED_PORTS = 1024;

  /// The kinds of configuration entry that route or guard the traffic of a mesh.
  private static final List<String> MESH_ENTRIES =
      List.of(
          "service-router",
          "service-splitter",
          "service-resolver",
          "ingress-gateway",
          "terminating-gateway",
          "api-gateway");

  /// Matches the errors of a Consul in which a feature is unknown or turned off.
  private static final Pattern FEATURE_ABSENT =
      Pattern.compile("invalid config entry kind|(Connect|peering) must be enabled");

  private final ConsulAgent consul;
  private final ConsulClient api;
  private final Findings found = new Findings();

  private MoveCheck(ConsulAgent consul) {
    this.consul = consul;
    this.api = consul.api();
  }

  /// @param excluded the prefixes of the keys that do not move
  /// @param forwardNetworks the node's `dns_forward_networks`
  static Findings run(
      ConsulAgent consul,
      AgentFiles files,
      Set<String> excluded,
      List<Network> forwardNetworks,
      Progress progress)
      throws IOException {
    var check = new MoveCheck(consul);
    ConsulAcls acls = ConsulAcls.requireFullView(consul);
    check.checkKeys(Keys.read(consul.api(), excluded, progress));
    check.checkCatalog();
    check.checkAccess(acls, files, progress);
    check.checkFeatures();
    check.checkHost(files);
    check.checkRecursors(AgentDns.read(consul, files).recursors(), forwardNetworks);
    return check.found;
  }

  private void addLoss(Loss.Kind kind, String description) {
    found.losses().add(kind.of(description));
  }

  private void count(Dataset data) {
    found.carried().add(data.kind() + ": " + data.inConsul().size() + ", with `consul import`");
    data.unsupported()
        .forEach((name, reason) ->
            addLoss(Loss.Kind.SKIPPED_ITEMS, data.kind() + " " + name + ": " + reason));
  }

  private void checkKeys(Keys keys) {
    count(keys);
    if (keys.inConsul().size() > KvStore.KEYS_MAX) {
      found
          .decisions()
          .add("there are more than " + KvStore.KEYS_MAX + " keys; import with --exclude PREFIX");
    }
    if (keys.inConsul().keySet().stream().anyMatch(key -> key.endsWith("core/keyring"))) {
      addLoss(
          Loss.Kind.VAULT,
          "Vault's storage: it needs locks; move it to another backend, and import with"
              + " --exclude for its path");
    }
    if (!keys.locked().isEmpty()) {
      addLoss(
          Loss.Kind.SESSIONS,
          "locks on "
              + Report.some(keys.locked())
              + "; keep Consul for their programs, or use etcd");
    }
  }

  private void checkCatalog() throws IOException {
    found
        .carried()
        .add(
            "service: "
                + entries(api.get("catalog/services")).size()
                + ", on "
                + consul.members().size()
                + " hosts with an agent");
    Queries queries = Queries.read(api);
    count(queries);
    if (!queries.withToken().isEmpty()) {
      found
          .decisions()
          .add(
              "the queries "
                  + Report.some(queries.withToken())
                  + " store a token, but will run with the caller's; let their HTTP clients read"
                  + " the services");
    }
    ExternalNodes external = ExternalNodes.read(api);
    count(external);
    if (external.nodes().values().stream()
        .flatMap(each -> each.checks().values().stream())
        .anyMatch(ExternalNode.Check::hasDefinition)) {
      found
          .decisions()
          .add(
              "external checks have definitions, and consul-esm needs locks; after the move, add"
                  + " run_external_checks=true to a node's metadata");
    }
    if (api.get("catalog/datacenters") instanceof List<?> all && all.size() > 1) {
      found
          .decisions()
          .add(
              "there are "
                  + all.size()
                  + " datacenters; move each to a cluster of its own, and connect them as regions"
                  + " before the first take-over");
    }
  }

  private void checkAccess(@Nullable ConsulAcls acls, AgentFiles files, Progress progress)
      throws IOException {
    if (acls == null) {
      found
          .decisions()
          .add(
              "Consul has no ACLs, so any client may still do everything, without a token or with"
                  + " an unknown one; to require tokens, change discovery.consul_api_anonymous");
      return;
    }
    count(Tokens.read(api, acls, progress));
    String dnsToken = files.setting("acl.tokens.dns");
    if (!consul.listeners("DNSAddrs").isEmpty()
        && !acls.readsWholeCatalog(dnsToken.isEmpty() ? consul.defaultToken() : dnsToken)) {
      addLoss(
          Loss.Kind.DNS_ACLS,
          "ACLs hide names from the agent's DNS, but a node's shows all services and nodes; keep"
              + " its port closed to clients that must not see them");
    }
    if (flag(consul.settings(), "ACLEnableKeyListPolicy")) {
      addLoss(
          Loss.Kind.KEY_LISTING,
          "enable_key_list_policy has no equivalent: a token can list the keys that it can"
              + " read");
    }
    List<String> methods = names("acl/auth-methods", "Name");
    if (!methods.isEmpty()) {
      addLoss(
          Loss.Kind.AUTH_METHODS,
          "the auth methods "
              + Report.some(methods)
              + ", as for Nomad's workload identities; give their clients static tokens");
    }
  }

  private void checkFeatures() throws IOException {
    List<String> sessions = names("session/list", "Node");
    if (!sessions.isEmpty()) {
      addLoss(
          Loss.Kind.SESSIONS,
          "sessions on " + Report.some(sessions) + "; keep Consul for their programs, or use etcd");
    }
    var mesh = new ArrayList<>(names("connect/intentions", "DestinationName"));
    for (String kind : MESH_ENTRIES) {
      mesh.addAll(names("config/" + kind, "Name"));
    }
    entries(api.get("catalog/services")).keySet().stream()
        .filter(name -> name.endsWith("-sidecar-proxy"))
        .forEach(mesh::add);
    if (!mesh.isEmpty()) {
      addLoss(
          Loss.Kind.MESH,
          "the service mesh, for "
              + Report.some(new TreeSet<>(mesh))
              + "; keep Consul, or let Envoy and gRPC use xDS");
    }
    List<String> peers = names("peerings", "Name");
    if (!peers.isEmpty()) {
      addLoss(
          Loss.Kind.PEERING,
          "cluster peering with " + Report.some(peers) + "; connect the clusters as regions");
    }
    if (Stream.concat(names("namespaces", "Name").stream(), names("partitions", "Name").stream())
        .anyMatch(name -> !name.equals("default"))) {
      addLoss(
          Loss.Kind.NAMESPACES,
          "namespaces or partitions; only the default ones move, so give the others clusters of"
              + " their own");
    }
    List<String> events = names("event/list", "Name");
    if (!events.isEmpty()) {
      addLoss(
          Loss.Kind.EVENTS,
          "the events " + Report.some(events) + "; write a key or a row, and watch that");
    }
  }

  /// Returns a field of each element of a list, or nothing if this Consul does not have the feature.
  private List<String> names(String path, String field) throws IOException {
    try {
      return objects(api.get(path)).stream().map(each -> text(each, field)).distinct().toList();
    } catch (ConsulException rejected) {
      String message = String.valueOf(rejected.getMessage());
      if (rejected.status() != HttpURLConnection.HTTP_NOT_FOUND
          && !FEATURE_ABSENT.matcher(message).find()) {
        addLoss(Loss.Kind.UNCHECKED, "a feature may be in use: " + message);
      }
      return List.of();
    }
  }

  private void checkHost(AgentFiles files) throws IOException {
    AgentState state = AgentState.ofConsul(consul, files);
    found
        .carried()
        .add(
            "on this host: %d instances and %d checks, with `consul take-over`"
                .formatted(state.instances().size(), state.states().size()));
    state.losses().forEach(each -> addLoss(Loss.Kind.DEFINITIONS, each));
    AgentHttps https = AgentHttps.read(consul, files, found.losses()::add);
    if (https != null) {
      found
          .carried()
          .add(
              "the HTTPS port"
                  + (https.clientCa() == null ? "" : ", which requires client certificates"));
    }
    SettingsCheck.run(consul, files, found);
    checkListeners();
    if (!files.ignoredFields().isEmpty()) {
      found
          .decisions()
          .add(
              "these fields of definitions will have no effect: "
                  + Report.some(files.ignoredFields())
                  + "; the definitions load without them, so you need not edit the files");
    }
    if (files.checks().values().stream().anyMatch(each -> each.probe() instanceof Probe.Script)) {
      found
          .decisions()
          .add("script checks will run as the node's user; make sure that it can run them");
    }
  }

  private void checkRecursors(List<String> recursors, List<Network> networks)
      throws SocketException {
    var dropped = new ArrayList<>(texts(consul.settings(), "DNSRecursors"));
    dropped.removeAll(recursors);
    if (!dropped.isEmpty()) {
      found
          .decisions()
          .add(
              "the agent has started with the recursors "
                  + Report.some(dropped)
                  + ", which its files do not list; if they are on its command line, add them to a"
                  + " file");
    }
    if (recursors.isEmpty()) {
      return;
    }
    String clients =
        networks.isEmpty()
            ? "on loopback"
            : "in "
                + String.join(", ", networks.stream().map(Network::toString).toList())
                + " and on loopback";
    found.carried().add("the recursors " + Report.some(recursors) + ", for DNS clients " + clients);
    Set<String> unlisted = dnsAddressesOutside(networks);
    if (!unlisted.isEmpty()) {
      addLoss(
          Loss.Kind.REMOTE_RECURSION,
          "recursors for the clients of the agent's DNS at "
              + String.join(", ", unlisted)
              + ", which would get REFUSED for other domains; list their networks in the node's"
              + " discovery.dns_forward_networks");
    }
  }

  /// A wildcard includes the interfaces that are down, such as a bridge without containers.
  private Set<String> dnsAddressesOutside(List<Network> networks) throws SocketException {
    var outside = new TreeSet<String>();
    for (String listener : consul.listeners("DNSAddrs")) {
      InetAddress bound = AgentDns.address(listener).getAddress();
      Set<InetAddress> served =
          bound.isAnyLocalAddress() ? HostAddresses.assigned() : Set.of(bound);
      for (InetAddress ip : served) {
        if (!ip.isLoopbackAddress() && networks.stream().noneMatch(each -> each.contains(ip))) {
          outside.add(Network.format(ip));
        }
      }
    }
    return outside;
  }

  private void checkListeners() {
    if (consul.listensOnUnixSocket()) {
      addLoss(
          Loss.Kind.UNIX_SOCKET, "the Unix socket of the HTTP API; point its clients at a port");
    }
    if (consul.clientPorts().stream().anyMatch(port -> port < PRIVILEGED_PORTS)) {
      addLoss(
          Loss.Kind.PRIVILEGED_PORT, "a port below 1024; give the node CAP_NET_BIND_SERVICE first");
    }
  }
}
