package dev.verdigris.cli.consul;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.entries;
import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.objects;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.texts;

import dev.verdigris.consul.ConsulException;
import dev.verdigris.consul.ConsulHttp;
import dev.verdigris.discovery.definition.Probe;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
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

  private final ConsulAgent consul;
  private final ConsulHttp api;
  private final Findings found = new Findings();

  private MoveCheck(ConsulAgent consul) {
    this.consul = consul;
    this.api = consul.api();
  }

  static Findings run(ConsulAgent consul, AgentFiles files, Progress progress) throws IOException {
    var check = new MoveCheck(consul);
    ConsulAcls acls = ConsulAcls.requireFullView(consul);
    check.checkKeys(Keys.read(consul.api(), Set.of(), progress));
    check.checkCatalog();
    check.checkAccess(acls, progress);
    check.checkFeatures();
    check.checkHost(files);
    return check.found;
  }

  private void count(Dataset data) {
    found.carried().add(data.kind() + ": " + data.inConsul().size() + ", with `consul import`");
    data.unsupported()
        .forEach(
            (name, reason) -> found.unsupported().add(data.kind() + " " + name + ": " + reason));
  }

  private void checkKeys(Keys keys) {
    count(keys);
    if (keys.inConsul().size() > Keys.KEYS_MAX) {
      found
          .decisions()
          .add("there are more than " + Keys.KEYS_MAX + " keys; import with --exclude PREFIX");
    }
    if (keys.inConsul().keySet().stream().anyMatch(key -> key.endsWith("core/keyring"))) {
      found
          .unsupported()
          .add(
              "Vault's storage: it needs locks; move it to another backend, and import with"
                  + " --exclude for its path");
    }
    if (!keys.locked().isEmpty()) {
      found
          .unsupported()
          .add(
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
        .anyMatch(each -> !entries(at(each, "Definition")).isEmpty())) {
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

  private void checkAccess(@Nullable ConsulAcls acls, Progress progress) throws IOException {
    if (acls == null) {
      found
          .decisions()
          .add(
              "Consul has no ACLs, so any client without a token may still do everything; one that"
                  + " sends an unknown token is rejected");
      return;
    }
    count(Tokens.read(api, acls, progress));
    found
        .decisions()
        .add(
            "DNS has no token, and will show all services; keep its port closed to clients that"
                + " must not see them");
    if (flag(consul.settings(), "ACLEnableKeyListPolicy")) {
      found
          .decisions()
          .add(
              "enable_key_list_policy has no equivalent: a token can list the keys that it can"
                  + " read");
    }
    List<String> methods = names("acl/auth-methods", "Name");
    if (!methods.isEmpty()) {
      found
          .unsupported()
          .add(
              "the auth methods "
                  + Report.some(methods)
                  + ", as for Nomad's workload identities; give their clients static tokens");
    }
  }

  private void checkFeatures() throws IOException {
    List<String> sessions = names("session/list", "Node");
    if (!sessions.isEmpty()) {
      found
          .unsupported()
          .add(
              "sessions on "
                  + Report.some(sessions)
                  + "; keep Consul for their programs, or use etcd");
    }
    var mesh = new ArrayList<>(names("connect/intentions", "DestinationName"));
    for (String kind : MESH_ENTRIES) {
      mesh.addAll(names("config/" + kind, "Name"));
    }
    entries(api.get("catalog/services")).keySet().stream()
        .filter(name -> name.endsWith("-sidecar-proxy"))
        .forEach(mesh::add);
    if (!mesh.isEmpty()) {
      found
          .unsupported()
          .add(
              "the service mesh, for "
                  + Report.some(new TreeSet<>(mesh))
                  + "; keep Consul, or let Envoy and gRPC use xDS");
    }
    List<String> peers = names("peerings", "Name");
    if (!peers.isEmpty()) {
      found
          .unsupported()
          .add("cluster peering with " + Report.some(peers) + "; connect the clusters as regions");
    }
    if (Stream.concat(names("namespaces", "Name").stream(), names("partitions", "Name").stream())
        .anyMatch(name -> !name.equals("default"))) {
      found
          .unsupported()
          .add(
              "namespaces or partitions; only the default ones move, so give the others clusters of"
                  + " their own");
    }
    List<String> events = names("event/list", "Name");
    if (!events.isEmpty()) {
      found
          .unsupported()
          .add("the events " + Report.some(events) + "; write a key or a row, and watch that");
    }
  }

  /// Returns a field of each element of a list, or nothing if this Consul does not have the feature.
  private List<String> names(String path, String field) throws IOException {
    try {
      return objects(api.get(path)).stream().map(each -> text(each, field)).distinct().toList();
    } catch (ConsulException rejected) {
      if (rejected.status() == HttpURLConnection.HTTP_FORBIDDEN) {
        found.decisions().add("the token cannot read /v1/" + path + ", so that was not checked");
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
    found.unsupported().addAll(state.losses());
    found.unsupported().addAll(lossesOfHost(consul));
    if (!files.ignoredFields().isEmpty()) {
      found
          .decisions()
          .add(
              "these fields of definitions will have no effect: "
                  + Report.some(files.ignoredFields()));
    }
    if (files.checks().values().stream().anyMatch(each -> each.probe() instanceof Probe.Script)) {
      found
          .decisions()
          .add("script checks will run as the node's user; make sure that it can run them");
    }
    if (!Set.of("*").containsAll(entries(consul.settings().get("DNSServiceTTL")).keySet())) {
      found
          .decisions()
          .add(
              "DNS has one TTL, which will be that of service_ttl \"*\"; for another one, use a"
                  + " prepared query");
    }
    if (!texts(consul.settings(), "DNSRecursors").isEmpty()) {
      found
          .decisions()
          .add(
              "recursors will resolve only the host names of instances; send only Consul's domain"
                  + " to this port");
    }
  }

  /// Returns what the clients of this host's agent would lose by a take-over.
  static List<String> lossesOfHost(ConsulAgent consul) {
    var losses = new ArrayList<String>();
    Map<String, @Nullable Object> settings = consul.settings();
    if (!objects(settings.get("Watches")).isEmpty()) {
      losses.add(
          "the agent's watches; run each as a `consul watch` process, which works with a node");
    }
    if (!consul.listeners("HTTPSAddrs").isEmpty()) {
      losses.add(
          "the HTTPS port is not taken over; afterwards, set [discovery.consul_api_tls] and restart"
              + " the node");
    }
    if (texts(settings, "HTTPAddrs").stream().anyMatch(each -> each.startsWith("unix:"))) {
      losses.add("the Unix socket of the HTTP API; point its clients at a port");
    }
    if (!texts(settings, "AllowWriteHTTPFrom").isEmpty()) {
      losses.add("http_config.allow_write_http_from; limit writes with tokens or a firewall");
    }
    if (!texts(settings, "HTTPBlockEndpoints").isEmpty()) {
      losses.add("http_config.block_endpoints; limit access with policies");
    }
    if (!entries(settings.get("HTTPResponseHeaders")).isEmpty()) {
      losses.add("http_config.response_headers; add them in a proxy");
    }
    if (flag(settings, "EnableAgentTLSForChecks")) {
      losses.add(
          "enable_agent_tls_for_checks; use a script check for a service that needs the agent's"
              + " certificate or CA");
    }
    if (!text(settings, "DNSAltDomain").isEmpty()) {
      losses.add("alt_domain; use one domain");
    }
    if (number(settings, "DNSPort") > 0 && number(settings, "DNSPort") < PRIVILEGED_PORTS) {
      losses.add("DNS on a privileged port; give the node CAP_NET_BIND_SERVICE first");
    }
    return losses;
  }
}
