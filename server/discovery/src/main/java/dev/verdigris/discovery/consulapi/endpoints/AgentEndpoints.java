package dev.verdigris.discovery.consulapi.endpoints;

import dev.verdigris.access.Access;
import dev.verdigris.access.Resource;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.consulapi.http.ApiException;
import dev.verdigris.discovery.consulapi.http.Reply;
import dev.verdigris.discovery.consulapi.http.Request;
import dev.verdigris.discovery.consulapi.http.Response;
import dev.verdigris.discovery.consulapi.http.Route;
import dev.verdigris.discovery.consulapi.json.JsonType;
import dev.verdigris.discovery.consulapi.json.ObjectType;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.NodeLiveness;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The reads of `/v1/agent` and `/v1/status`, which describe this node.
record AgentEndpoints(Catalog catalog, CatalogReader reader, Endpoints.Agent agent) {
  /// The release of Consul whose API this is. Programs such as Nomad enable features by it.
  private static final String API_VERSION = "1.17.0";

  /// The codes of Serf's member states.
  private static final int ALIVE = 1;

  private static final int LEFT = 3;
  private static final int FAILED = 4;

  private record Member(Node node, int port, int status, Map<String, String> tags) {}

  private static final ObjectType<Member> MEMBER =
      new ObjectType<Member>()
          .string("Name", each -> each.node().name())
          .string("Addr", each -> each.node().address())
          .integer("Port", Member::port)
          .field("Tags", ConsulJson.STRING_MAP, Member::tags)
          .integer("Status", Member::status)
          // Typed clients require the versions of Serf's protocols. These are Consul's values.
          .integer("ProtocolMin", _ -> 1)
          .integer("ProtocolMax", _ -> 5)
          .integer("ProtocolCur", _ -> 2)
          .integer("DelegateMin", _ -> 2)
          .integer("DelegateMax", _ -> 5)
          .integer("DelegateCur", _ -> 4);

  List<Route> routes() {
    return List.of(
        new Route("GET", "status/leader", Route.Permission.NONE, this::leader),
        new Route("GET", "status/peers", Route.Permission.NONE, this::peers),
        Route.get("agent/self", this::self),
        Route.get("agent/version", _ -> version()),
        new Route("PUT", "agent/reload", Route.Permission.AGENT, this::reload),
        Route.get("agent/members", this::members),
        Route.get("agent/services", this::services),
        Route.get("agent/checks", this::checks),
        Route.get("agent/service/", this::service),
        Route.get("agent/health/service/id/", this::healthById),
        Route.get("agent/health/service/name/", this::healthByName));
  }

  private Reply leader(Request request) {
    reader.datacenter(request);
    return Response.json(JsonType.STRING, catalog.isReady() ? ownAddress() : "");
  }

  private Reply peers(Request request) {
    reader.datacenter(request);
    return Response.json(ConsulJson.STRINGS, catalog.isReady() ? List.of(ownAddress()) : List.of());
  }

  private String ownAddress() {
    return PrometheusEndpoint.hostAndPort(catalog.localNode().address(), agent.gossipPort());
  }

  private Reply self(Request request) {
    request.caller().require(Access.READ, Resource.AGENT, localName());
    var config =
        new ObjectType<Node>()
            .string("Datacenter", Node::datacenter)
            .string("NodeName", Node::name)
            .string("NodeID", Node::id)
            .field("Server", JsonType.BOOLEAN, _ -> false)
            .string("PrimaryDatacenter", Node::datacenter)
            .string("Revision", _ -> revision())
            .string("Version", _ -> API_VERSION)
            .string("VerdigrisVersion", _ -> agent.version());
    List<InetSocketAddress> dns = agent.dnsAddresses();
    // Nomad reads from these where DNS is, and that there is no service mesh.
    var debug =
        config
            .field("ConnectEnabled", JsonType.BOOLEAN, _ -> false)
            .field("ACLsEnabled", JsonType.BOOLEAN, _ -> false)
            .integer("DNSPort", _ -> dns.isEmpty() ? -1 : dns.getFirst().getPort())
            .field(
                "DNSAddrs",
                ConsulJson.STRINGS,
                _ ->
                    dns.stream()
                        .map(each -> "udp://" + NetUtil.toSocketAddressString(each))
                        .toList())
            .integer("GRPCPort", _ -> -1)
            .integer("GRPCTLSPort", _ -> -1)
            .string("AdvertiseAddrLAN", Node::address);
    var self =
        new ObjectType<Node>()
            .field("Config", config, node -> node)
            .field("DebugConfig", debug, node -> node)
            .field("Member", MEMBER, node -> member(node, ALIVE))
            .field("Meta", ConsulJson.STRING_MAP, Node::meta)
            .field("Stats", JsonType.mapOf(ConsulJson.STRING_MAP), _ -> stats());
    return Response.json(self, catalog.localNode());
  }

  private String revision() {
    return "verdigris-" + agent.version();
  }

  private Reply version() {
    var version =
        new ObjectType<String>()
            .string("SHA", _ -> revision())
            .string("BuildDate", _ -> Instant.EPOCH.toString())
            .string("HumanVersion", _ -> API_VERSION)
            .string("FIPS", _ -> "")
            .string("VerdigrisVersion", own -> own);
    return Response.json(version, agent.version());
  }

  private Reply reload(Request request) {
    request.caller().require(Access.WRITE, Resource.AGENT, localName());
    return new Reply.Write(() -> {
      List<String> errors = agent.reload();
      return errors.isEmpty() ? Response.OK : Response.text(500, String.join("\n", errors));
    });
  }

  /// Returns the sections that `consul info` prints.
  private Map<String, Map<String, String>> stats() {
    var counts = new TreeMap<String, String>();
    counts.put("checks", Long.toString(localChecks().count()));
    counts.put("services", Long.toString(localInstances().count()));
    return new TreeMap<>(
        Map.of(
            "agent",
            counts,
            "build",
            new TreeMap<>(Map.of("version", API_VERSION, "revision", revision()))));
  }

  private Reply members(Request request) {
    String segment = request.text("segment");
    if (!segment.isEmpty() && !segment.equals("_all")) {
      throw Request.invalid("segment", "_all, because there are no network segments", segment);
    }
    boolean isAllDatacenters = request.flag("wan");
    Selector<Member> selector = Selector.parse(request, MEMBER);
    String datacenter = catalog.localNode().datacenter();
    return read(() -> {
      Set<String> left = agent.leftNodes();
      return Response.json(
          JsonType.listOf(MEMBER),
          catalog.nodes().stream()
              .filter(each -> each.liveness() != NodeLiveness.EXTERNAL)
              .filter(each -> Visibility.ofNode(request, each.name()))
              .filter(
                  each -> isAllDatacenters || each.node().datacenter().equalsIgnoreCase(datacenter))
              .map(each -> member(each.node(), status(each, left)))
              .filter(selector.start())
              .toList());
    });
  }

  private static int status(NodeView node, Set<String> left) {
    if (node.liveness() == NodeLiveness.ALIVE) {
      return ALIVE;
    }
    return left.contains(node.name()) ? LEFT : FAILED;
  }

  /// The catalog has no gossip ports or revisions, so only this node's are known.
  private Member member(Node node, int status) {
    var tags = new TreeMap<>(Map.of("role", "node", "dc", node.datacenter(), "id", node.id()));
    boolean isLocal = node.name().equals(localName());
    // Without these tags, `consul members` prints the version "< 0.3" and no protocol.
    tags.put("vsn", "2");
    tags.put("build", API_VERSION + (isLocal ? ":" + revision() : ""));
    tags.put("segment", "");
    return new Member(node, isLocal ? agent.gossipPort() : 0, status, tags);
  }

  private Reply services(Request request) {
    Selector<Instance> selector = Selector.parse(request, ConsulJson.AGENT_SERVICE);
    return read(() ->
        Response.json(
            JsonType.mapOf(ConsulJson.AGENT_SERVICE),
            CatalogEndpoints.byId(
                localInstances()
                    .filter(each -> Visibility.ofService(request, each))
                    .filter(selector.start())
                    .toList())));
  }

  private Reply checks(Request request) {
    Selector<CheckEntry> selector = Selector.parse(request, ConsulJson.CHECK);
    return read(() -> {
      var byId = new TreeMap<String, CheckEntry>();
      localChecks()
          .filter(each -> Visibility.ofLocalCheck(request, each))
          .filter(selector.start())
          .forEach(each -> byId.put(each.check().id(), each));
      return Response.json(JsonType.mapOf(ConsulJson.CHECK), byId);
    });
  }

  private static boolean isOwnCheck(CheckEntry entry) {
    Instance instance = entry.instance();
    return !entry.check().id().equals(Check.LIVENESS_ID)
        && !entry.check().isMirrored()
        && (instance == null || !instance.isFromSql());
  }

  /// This endpoint blocks on a hash of its content, not on an index.
  private Reply service(Request request) {
    String id = request.argument("a service ID");
    String known = request.text("hash");
    Duration timeout = request.timeout();
    Reply.Read read =
        read(() -> {
          Instance instance = localInstance(request, id);
          String hash = contentHash(instance);
          return Response.json(ConsulJson.AGENT_SERVICE.string("ContentHash", _ -> hash), instance)
              .withHeader("X-Consul-ContentHash", hash);
        });
    return new Reply.Blocking(
        listener -> catalog.watch(new Topic.OfNode(localName()), listener),
        () -> {
          Instance current = catalog.instance(localName(), id);
          return known.isEmpty()
              || current == null
              || !Visibility.ofService(request, current)
              || !contentHash(current).equals(known);
        },
        timeout,
        read);
  }

  private static String contentHash(Instance instance) {
    byte[] json = Response.json(ConsulJson.AGENT_SERVICE, instance).body();
    return Long.toHexString(UUID.nameUUIDFromBytes(json).getLeastSignificantBits());
  }

  private Reply healthById(Request request) {
    String id = request.argument("a service ID");
    return health(
        request,
        () -> List.of(localInstance(request, id)),
        found -> Response.json(instanceHealth(), found.getFirst()));
  }

  private Reply healthByName(Request request) {
    String name = request.argument("a service name");
    request.caller().require(Access.READ, Resource.SERVICE, name);
    return health(
        request,
        () ->
            localInstances().filter(each -> each.service().name().equalsIgnoreCase(name)).toList(),
        found -> Response.json(JsonType.listOf(instanceHealth()), found));
  }

  /// Replies with a status code that a load balancer can use as a health check.
  private Reply health(
      Request request,
      Supplier<List<Instance>> instances,
      Function<List<Instance>, Response> json) {
    boolean isText = request.text("format").equals("text") || request.acceptsText();
    String name = request.argument();
    return read(() -> {
      List<Instance> found = instances.get();
      Status worst =
          found.stream()
              .map(Instance::status)
              .reduce(Status::worst)
              .orElseThrow(() -> new ApiException(404, "this node has no service named " + name));
      int code =
          switch (worst) {
            case PASSING -> 200;
            case WARNING -> 429;
            case CRITICAL -> 503;
          };
      boolean isInMaintenance = found.stream().anyMatch(Instance::isInMaintenance);
      return isText
          ? Response.text(code, isInMaintenance ? "maintenance" : worst.label())
          : json.apply(found).withStatus(code);
    });
  }

  private Reply.Read read(Supplier<Response> render) {
    reader.requireReady();
    return new Reply.Read(render);
  }

  private Instance localInstance(Request request, String id) {
    Instance instance = catalog.instance(localName(), id);
    if (instance == null || !isRegistered(instance)) {
      throw new ApiException(404, "unknown service ID on this node: " + id);
    }
    request.caller().require(Access.READ, Resource.SERVICE, instance.service().name());
    return instance;
  }

  private Stream<Instance> localInstances() {
    return catalog.instancesOn(localName()).stream().filter(this::isRegistered);
  }

  /// The catalog also has mirrored instances under this node's name. A client that found its own among
  /// them would not register it.
  private boolean isRegistered(Instance instance) {
    return !instance.isFromSql() && agent.isRegistered(instance.service().id());
  }

  private Stream<CheckEntry> localChecks() {
    return Stream.ofNullable(catalog.node(localName()))
        .flatMap(node -> CheckEntry.allOn(node, catalog))
        .filter(AgentEndpoints::isOwnCheck)
        .map(this::withLatestOutput);
  }

  private ObjectType<Instance> instanceHealth() {
    return new ObjectType<Instance>()
        .string("AggregatedStatus", ConsulJson::aggregatedStatus)
        .field("Service", ConsulJson.AGENT_SERVICE, each -> each)
        .field(
            "Checks",
            JsonType.listOf(ConsulJson.CHECK),
            each ->
                CheckEntry.affecting(each).stream()
                    .filter(AgentEndpoints::isOwnCheck)
                    .map(this::withLatestOutput)
                    .toList());
  }

  private CheckEntry withLatestOutput(CheckEntry entry) {
    Check check = entry.check();
    String output = Objects.requireNonNullElse(agent.latestOutput(check.id()), check.output());
    return new CheckEntry(
        entry.node(),
        entry.instance(),
        check.withState(check.status(), output, check.changedAtMillis()));
  }

  private String localName() {
    return catalog.localNode().name();
  }
}
