package dev.verdigris.discovery.xds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.TextFormat;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.LimitedCatalogs;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.regions.TestRegions;
import io.envoyproxy.envoy.config.cluster.v3.Cluster;
import io.envoyproxy.envoy.config.core.v3.HealthStatus;
import io.envoyproxy.envoy.config.endpoint.v3.ClusterLoadAssignment;
import io.envoyproxy.envoy.config.endpoint.v3.LbEndpoint;
import io.envoyproxy.envoy.config.endpoint.v3.LocalityLbEndpoints;
import io.envoyproxy.envoy.config.listener.v3.Listener;
import io.envoyproxy.envoy.config.route.v3.RouteConfiguration;
import io.envoyproxy.envoy.extensions.filters.http.router.v3.Router;
import io.envoyproxy.envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.grpc.ManagedChannel;
import io.grpc.Status.Code;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class XdsServerTest {
  private static final Cluster CDS = Cluster.getDefaultInstance();
  private static final ClusterLoadAssignment EDS = ClusterLoadAssignment.getDefaultInstance();
  private static final Listener LDS = Listener.getDefaultInstance();
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final MemoryCatalog catalog = LimitedCatalogs.create(Node.of("a", "10.0.0.1"));
  private final XdsStats stats = new XdsStats();
  private XdsServer server;
  private ManagedChannel channel;

  @BeforeEach
  void start() throws IOException {
    catalog.edit(edit ->
        edit.putNode(catalog.localNode())
            .putNode(Node.of("b", "10.0.0.2"))
            .putNode(new Node("far", "far", "10.9.0.1", "dc2", Map.of(), Map.of())));
    catalog.setRoundTrips(Map.of("b", 1_000_000L));
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    var config = new XdsConfig(address, false, true, false, null);
    server = new XdsServer(address, catalog, config, null, new XdsLimits(3, 3, 4, 6), stats);
    channel =
        NettyChannelBuilder.forAddress(server.address())
            .proxyDetector(_ -> null)
            .flowControlWindow(65_535)
            .usePlaintext()
            .build();
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.close();
  }

  @Test
  void rejectsStreamsUntilTheNodeHasCaughtUp() throws Exception {
    assertThat(new AdsClient(channel).subscribe(CDS).awaitEnd().getCode())
        .isEqualTo(Code.UNAVAILABLE);
    assertThat(stats.responses).hasValue(0);

    assertThat(connect().subscribe(CDS).next(CDS)).isEmpty();
  }

  @Test
  void grpcListenerRoutesToAClusterThatUsesEds() throws Exception {
    AdsClient client = connect();

    Listener listener = client.subscribe(LDS, "web").next(LDS).getFirst();

    var manager = listener.getApiListener().getApiListener().unpack(HttpConnectionManager.class);
    assertThat(listener.getName()).isEqualTo("web");
    assertThat(manager.getRouteConfig())
        .isEqualTo(
            TextFormat.parse(
                """
                name: "web"
                virtual_hosts {
                  name: "web" domains: "*" routes { match { prefix: "" } route { cluster: "web" } }
                }
                """,
                RouteConfiguration.class));
    assertThat(manager.getHttpFilters(0).getTypedConfig().is(Router.class)).isTrue();
    assertThat(client.subscribe(CDS, "web").next(CDS))
        .containsExactly(
            TextFormat.parse(
                """
                name: "web" type: EDS
                eds_cluster_config { eds_config { ads {} resource_api_version: V3 } }
                """,
                Cluster.class));
    assertThat(endpoints(client.subscribe(EDS, "web"))).containsExactly("web:");
  }

  @Test
  void wildcardGetsEveryClusterButNoListenerAndKeepsAnEmptiedCluster() throws Exception {
    register("a", Service.of("web", "Web", "", 80));
    AdsClient client = connect();
    assertThat(client.subscribe(CDS).next(CDS)).map(Cluster::getName).containsExactly("web");
    assertThat(client.subscribe(LDS).next(LDS)).isEmpty();
    assertThat(stats.resources).hasValue(0);

    catalog.edit(
        edit -> edit.removeService("a", "web").putService("a", Service.of("db", "db", "", 1)));

    assertThat(client.next(CDS)).map(Cluster::getName).containsExactly("db", "web");
  }

  @Test
  void newClusterIsFollowedByEndpointsThatTheClientAlreadyHas() throws Exception {
    register("a", Service.of("web", "web", "", 80));
    AdsClient client = connect();
    client.subscribe(EDS, "web").next(EDS);

    client.subscribe(CDS).next(CDS);

    assertThat(endpoints(client)).containsExactly("web: p0 w1 [10.0.0.1:80*1]");
  }

  @Test
  void pushesOnlyTheSubscribedEndpointsThatChanged() throws Exception {
    register("a", Service.of("web", "web", "", 80));
    register("b", Service.of("web", "web", "", 80));
    AdsClient client = connect();
    assertThat(endpoints(client.subscribe(EDS, "db", "web")))
        .containsExactly("db:", "web: p0 w2 [10.0.0.1:80*1, 10.0.0.2:80*1]");

    register("a", Service.of("other", "other", "", 80));
    register("a", Service.of("db", "db", "db.example.com", 80));
    setStatus("a", "web", Status.CRITICAL);
    assertThat(endpoints(client)).containsExactly("web: p0 w1 [10.0.0.2:80*1]");

    assertThat(endpoints(client.subscribe(EDS, "db", "other")))
        .containsExactly("other: p0 w1 [10.0.0.1:80*1]");
    assertThat(stats.resources).hasValue(2);
    client.cancel();
    await().atMost(TIMEOUT).until(() -> stats.resources.get() + stats.streams.get() == 0);
  }

  @Test
  void sendsNothingForAnAckANackAnUnsubscriptionOrAnUnknownType() throws Exception {
    AdsClient client = connect();
    DiscoveryResponse first = client.subscribe(CDS, "web").next();

    client.send(
        AdsClient.request(CDS, "web")
            .setVersionInfo(first.getVersionInfo())
            .setResponseNonce(first.getNonce()));
    client.send(
        AdsClient.request(CDS, "web")
            .setResponseNonce(first.getNonce())
            .setErrorDetail(com.google.rpc.Status.newBuilder().setCode(3).setMessage("bad\nline")));
    client.subscribe(CDS).subscribe(RouteConfiguration.getDefaultInstance(), "web");

    assertThat(client.subscribe(LDS, "web").next(LDS)).hasSize(1);
    assertThat(stats.nacks).hasValue(1);
    DiscoveryResponse again = client.subscribe(CDS, "web").next();
    assertThat(again.getVersionInfo()).isEqualTo(first.getVersionInfo()).isNotEmpty();
    assertThat(again.getNonce()).isNotEqualTo(first.getNonce());
  }

  @Test
  void groupsByTierAndWeightAndLeavesOutWhatClientsReject() throws Exception {
    catalog.setRoundTrips(Map.of("b", 120_000_000L));
    register("a", Service.of("1", "web", "", 1).withWeights(new Service.Weights(5, 1)));
    register("a", Service.of("2", "web", "fd00::1", 2).withWeights(new Service.Weights(5, 1)));
    register("a", Service.of("3", "web", "", 3).withWeights(new Service.Weights(5, 2)));
    register("a", Service.of("4-zero", "web", "", 4).withWeights(new Service.Weights(5, 0)));
    register("a", Service.of("5-duplicate", "web", "10.0.0.1", 1));
    register("a", Service.of("6-no-port", "web", "", 0));
    register("a", Service.of("7-host", "web", "web.example.com", 7));
    register("b", Service.of("8", "web", "", 8));
    setStatus("a", "3", Status.WARNING);
    setStatus("a", "4-zero", Status.WARNING);

    assertThat(endpoints(connect().subscribe(EDS, "web")))
        .containsExactly(
            "web: p0 w2 [10.0.0.1:3*2] p0 w10 [10.0.0.1:1*5, fd00:0:0:0:0:0:0:1:2*5]"
                + " p1 w1 [10.0.0.2:8*1]");
  }

  @Test
  void qualifiedNameSelectsATagOrADatacenter() throws Exception {
    register("a", Service.of("web", "web", "", 80, "v1.2"));
    register("b", Service.of("web", "web", "", 80));
    register("far", Service.of("web", "web", "", 80));

    assertThat(endpoints(connect().subscribe(EDS, "V1.2.web.service", "web.service.dc2")))
        .containsExactly(
            "V1.2.web.service: p0 w1 [10.0.0.1:80*1]", "web.service.dc2: p0 w1 [10.9.0.1:80*1]");
  }

  @Test
  void serviceThatFailsOpenKeepsItsCriticalInstances() throws Exception {
    register("a", Service.of("web", "web", "", 80).withMeta(Map.of("fail_open", "true")));
    setStatus("a", "web", Status.CRITICAL);

    assertThat(endpoints(connect().subscribe(EDS, "web")))
        .containsExactly("web: p0 w1 [10.0.0.1:80*1]");
  }

  @Test
  void clientThatDoesNotReadGetsTheLatestStateInsteadOfEveryChange() throws Exception {
    int count = 5_000; // more than the flow control window
    catalog.edit(edit -> {
      for (int i = 1; i <= count; i++) {
        edit.putService("a", Service.of("web" + i, "web", "", i));
      }
    });
    AdsClient slow = connect().subscribe(EDS, "web");
    await().atMost(TIMEOUT).until(() -> stats.responses.get() == 1);
    ManagedChannel second =
        NettyChannelBuilder.forAddress(server.address())
            .proxyDetector(_ -> null)
            .usePlaintext()
            .build();
    try {
      var fast = new AdsClient(second).subscribe(EDS, "web");
      fast.next();
      for (int i = 1; i <= 5; i++) {
        setStatus("a", "web" + i, Status.CRITICAL);
        fast.next();
      }
    } finally {
      second.shutdownNow();
    }

    int received = 1;
    while (slow.next(EDS).getFirst().getEndpoints(0).getLbEndpointsCount() != count - 5) {
      received++;
    }
    assertThat(received).isLessThanOrEqualTo(3);
  }

  @Test
  void endsAStreamThatExceedsALimitAndReleasesItsResources() throws Exception {
    assertThat(connect().subscribe(EDS, "1", "2", "3", "4", "5").awaitEnd().getDescription())
        .contains("limit of 4 xDS endpoint lists");
    AdsClient greedy = connect().subscribe(EDS, "1", "2", "3", "4").subscribe(CDS, "1", "2", "3");
    assertThat(greedy.awaitEnd().getDescription()).contains("limit of 6 xDS subscriptions");
    assertThat(connect().subscribe(EDS, "x".repeat(513)).awaitEnd().getCode())
        .isEqualTo(Code.INVALID_ARGUMENT);

    for (int i = 0; i < 3; i++) {
      assertThat(connect().subscribe(EDS, "a", "b").next(EDS)).hasSize(2);
    }
    assertThat(connect().awaitEnd().getDescription()).contains("limit of 3 xDS streams");
  }

  @Test
  void servesHundredsOfStreamsOnOneConnection() throws Exception {
    catalog.markReady();
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    var config = new XdsConfig(address, false, true, false, null);
    try (var large = new XdsServer(address, catalog, config, null, XdsLimits.DEFAULT, stats)) {
      ManagedChannel shared =
          NettyChannelBuilder.forAddress(large.address())
              .proxyDetector(_ -> null)
              .usePlaintext()
              .build();
      try {
        for (int i = 0; i < 300; i++) {
          assertThat(new AdsClient(shared).subscribe(EDS, "web" + i).next(EDS)).hasSize(1);
        }
      } finally {
        shared.shutdownNow();
      }
    }
  }

  @Test
  void closesConnectionsBeyondTheLimit() throws IOException {
    var sockets = new ArrayList<Socket>();
    try {
      for (int i = 0; i < 4; i++) {
        var socket = new Socket(server.address().getAddress(), server.address().getPort());
        sockets.add(socket);
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        // An accepted connection starts with the server's HTTP/2 settings.
        assertThat(socket.getInputStream().read() >= 0).isEqualTo(i < 3);
      }
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }

  @Test
  void nodeChangesItsTierOnlyWhenItIsClearlyOutsideIt() {
    var tiers = new StableTiers(catalog);
    var seen = new ArrayList<String>();
    for (long millis : new long[] {1, 7, 9, 5, 4}) {
      catalog.setRoundTrips(Map.of("b", millis * 1_000_000));
      seen.add(tiers.update() + " " + tiers.of("b"));
    }

    assertThat(seen).containsExactly("false 0", "false 0", "true 1", "false 1", "true 0");
  }

  @Test
  void serviceWithFailoverGetsOtherRegionsAtLowerPriorities() throws Exception {
    register("a", TestRegions.withFailover(Service.of("web", "web", "", 80)));
    Catalog eu = TestRegions.region("eu", "10.5.0.1", Service.of("web", "web", "", 80));
    Catalog asia = TestRegions.region("asia", "10.6.0.1", Service.of("web", "web", "", 80));
    Catalog sameAddress = TestRegions.region("us", "10.0.0.1", Service.of("web", "web", "", 80));
    catalog.setRegions(List.of(sameAddress, eu, asia), Set.of());
    AdsClient client = connect();
    assertThat(endpoints(client.subscribe(EDS, "web")))
        .containsExactly("web: p0 w1 [10.0.0.1:80*1] p1 w1 [10.5.0.1:80*1] p2 w1 [10.6.0.1:80*1]");

    catalog.setRegions(List.of(asia), Set.of("web"));

    assertThat(endpoints(client))
        .containsExactly("web: p0 w1 [10.0.0.1:80*1] p1 w1 [10.6.0.1:80*1]");
  }

  @Test
  void nameWithARegionGetsItsInstancesWhenTheRegionAppears() throws Exception {
    AdsClient client = connect();
    assertThat(endpoints(client.subscribe(EDS, "web.service.eu")))
        .containsExactly("web.service.eu:");

    Catalog eu = TestRegions.region("eu", "10.5.0.1", Service.of("web", "web", "", 80));
    catalog.setRegions(List.of(eu), Set.of());

    assertThat(endpoints(client)).containsExactly("web.service.eu: p0 w1 [10.5.0.1:80*1]");
  }

  private AdsClient connect() {
    catalog.markReady();
    return new AdsClient(channel);
  }

  private void register(String node, Service service) {
    catalog.edit(edit -> edit.putService(node, service));
  }

  private void setStatus(String node, String id, Status status) {
    catalog.edit(edit -> edit.putCheck(node, Check.of("service:" + id, id, status)));
  }

  /// Describes each assignment of the next response by its localities: priority, weight, and each
  /// endpoint with its own weight.
  private static List<String> endpoints(AdsClient client) throws Exception {
    var descriptions = new ArrayList<String>();
    for (ClusterLoadAssignment assignment : client.next(EDS)) {
      assertThat(assignment.getEndpointsList())
          .map(LocalityLbEndpoints::getLocality)
          .doesNotHaveDuplicates();
      var text = new StringBuilder(assignment.getClusterName() + ":");
      for (LocalityLbEndpoints group : assignment.getEndpointsList()) {
        text.append(" p" + group.getPriority() + " w" + group.getLoadBalancingWeight().getValue());
        text.append(" " + group.getLbEndpointsList().stream().map(XdsServerTest::text).toList());
      }
      descriptions.add(text.toString());
    }
    return descriptions;
  }

  private static String text(LbEndpoint endpoint) {
    assertThat(endpoint.getHealthStatus()).isEqualTo(HealthStatus.HEALTHY);
    var socket = endpoint.getEndpoint().getAddress().getSocketAddress();
    return "%s:%d*%d"
        .formatted(
            socket.getAddress(),
            socket.getPortValue(),
            endpoint.getLoadBalancingWeight().getValue());
  }

  @Test
  void withholdsAnOmittedServiceAndTheListOfClustersUntilTheyAreComplete() throws Exception {
    LimitedCatalogs.overflow(catalog, "web");
    AdsClient client = connect().subscribe(CDS).subscribe(EDS, "web", "db");
    assertThat(client.next(EDS))
        .extracting(ClusterLoadAssignment::getClusterName)
        .containsExactly("db");

    catalog.reload(() -> {});

    assertThat(client.next(CDS)).isEmpty();
  }
}
