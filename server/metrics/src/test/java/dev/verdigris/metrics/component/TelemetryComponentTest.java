package dev.verdigris.metrics.component;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.Metric;
import dev.verdigris.component.sockets.SocketBinder;
import dev.verdigris.component.sockets.SocketStore;
import dev.verdigris.config.Telemetry;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.runtime.NodeHooks;
import dev.verdigris.node.runtime.NodeSupervisor;
import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.node.settings.SchemaSettings;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.store.ReaperConfig;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the component on a real node, which the tests share.
@Timeout(120)
class TelemetryComponentTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final Telemetry OFF = new Telemetry(null, null);
  private static final Telemetry ON = new Telemetry(ANY_PORT, null);

  @TempDir private static Path directory;
  private static NodeSupervisor node;

  @SuppressWarnings("NullAway.Init") // each test calls start
  private TelemetryComponent component;

  @BeforeAll
  static void startNode() throws Exception {
    node =
        NodeSupervisor.start(
            new NodeSettings(
                StorageSettings.of(directory.resolve("state.db")),
                new SchemaSettings(List.of(), true, SchemaSettings.defaultDdl(List.of())),
                GossipSettings.of(ANY_PORT, List.of(), null),
                ReaperConfig.OFF),
            NodeHooks.NONE);
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  @AfterEach
  void stop() {
    component.stop();
    component.close();
  }

  @Test
  void occupiedAddressFailsTheReloadAndKeepsThePreviousEndpoint() throws Exception {
    start(ON, ON);
    try (var occupied = new ServerSocket(0, 1, ANY_PORT.getAddress())) {
      var next = new Telemetry((InetSocketAddress) occupied.getLocalSocketAddress(), null);
      assertThatThrownBy(() -> component.reload(next))
          .isInstanceOf(ReloadFailedException.class)
          .hasMessageContaining("the previous one remains in effect");
    }
    assertThat(scrape()).contains("\nverdigris_healthy 1");
  }

  @Test
  void missingCertificateFailsTheReloadAndOpensNoEndpoint() throws Exception {
    start(OFF, OFF);
    assertThatThrownBy(() -> component.reload(withMissingCertificate()))
        .isInstanceOf(ReloadFailedException.class)
        .hasMessageContaining("telemetry.prometheus.tls");
    assertThat(component.addresses()).isEmpty();
  }

  @Test
  void missingCertificatePreventsTheStart() {
    assertThatThrownBy(() -> start(withMissingCertificate(), withMissingCertificate()))
        .isInstanceOf(TlsException.class)
        .hasMessageContaining("missing.pem");
  }

  @Test
  void restartAsNewActorDoesNotBringBackPlainHttp() throws Exception {
    start(ON, withMissingCertificate());
    assertThat(scrape()).startsWith("HTTP/1.1 400").contains("requires TLS");
  }

  @Test
  void countersSurviveDisablingTheEndpoint() throws Exception {
    start(ON, ON);
    component.onHttpTransaction(1_000, true);
    component.onHttpTransaction(1_000, false);
    component.reload(OFF);
    assertThat(component.addresses()).isEmpty();
    component.onPostgresTransaction(1_000, true);
    component.onPostgresTransaction(1_000, false);
    component.onQuery(1_000, false);
    component.merged(1_000);
    component.reload(ON);

    assertThat(scrape())
        .contains(
            "\ncorro_agent_changes_processing_time_seconds_count{source=\"local\"} 2",
            "\ncorro_agent_changes_processing_time_seconds_count{source=\"remote\"} 1",
            "\ncorro_api_queries_processing_time_seconds_count{result=\"error\"} 1",
            "\ncorro_api_queries_processing_time_seconds_count{result=\"success\"} 0");
  }

  @Test
  void countsSessionsThatBeganBeforeMetricsWereEnabled() throws Exception {
    start(OFF, OFF);
    component.onPostgresLogin();
    component.onPostgresLogin();
    component.reload(ON);
    component.onPostgresLogout();

    assertThat(scrape()).containsPattern("\ncorro_api_active_streams\\{.*source=\"postgres\"} 1");
  }

  @Test
  void counterKeepsItsNameAndTypeWithOrWithoutTheSuffix() throws Exception {
    start(ON, ON);
    assertThat(scrape())
        .contains(
            "# TYPE corro_test counter\ncorro_test 7",
            "# TYPE verdigris_test_total counter\nverdigris_test_total 8");
  }

  /// On a virtual thread, a scrape allocates several times as much.
  @Test
  void scrapeIsFormattedOnAPlatformThread() throws Exception {
    start(ON, ON);
    assertThat(scrape()).contains("\nverdigris_test_is_virtual 0");
  }

  private static Telemetry withMissingCertificate() {
    Path missing = directory.resolve("missing.pem");
    return new Telemetry(ANY_PORT, null, new KeyFiles(missing, missing));
  }

  /// The server, which implements the context, depends on this module.
  private void start(Telemetry initial, Telemetry latest) throws Exception {
    InvocationHandler server =
        (_, method, _) ->
            switch (method.getName()) {
              case "node" -> node.current();
              case "sockets" -> new SocketBinder(SocketStore.NONE);
              case "version" -> "1";
              case "latestConfig" -> latest;
              case "componentMetrics" ->
                  List.of(
                      Metric.counter("corro_test", "A counter.", () -> 7),
                      Metric.counter("verdigris_test_total", "A counter.", () -> 8),
                      Metric.gauge(
                          "verdigris_test_is_virtual",
                          "A gauge.",
                          () -> Thread.currentThread().isVirtual() ? 1 : 0));
              default -> null;
            };
    var context =
        (ComponentContext)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ComponentContext.class}, server);
    component = TelemetryComponent.create(context, initial);
    component.start();
  }

  private String scrape() throws IOException {
    try (var socket =
        new Socket(ANY_PORT.getAddress(), component.addresses().getFirst().getPort())) {
      socket
          .getOutputStream()
          .write("GET /metrics HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
