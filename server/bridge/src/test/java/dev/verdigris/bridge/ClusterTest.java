package dev.verdigris.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import dev.verdigris.bridge.BridgeConfig.Api;
import dev.verdigris.node.status.ProblemCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterTest {
  @ParameterizedTest
  @ValueSource(ints = {302, 307})
  void reportsRedirectWithoutFollowingIt(int status) throws IOException {
    var paths = new CopyOnWriteArrayList<String>();
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            String path = exchange.getRequestURI().getPath();
            paths.add(path);
            exchange.getResponseHeaders().set("location", "/elsewhere");
            exchange.sendResponseHeaders(path.equals("/elsewhere") ? 200 : status, -1);
          }
        });
    server.start();
    try {
      var url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
      var cluster = new Cluster(new Api(url, "token", null));

      assertThatThrownBy(cluster::sendHeartbeat).hasMessageContaining("redirect (" + status + ")");
      assertThatThrownBy(cluster::probe).hasMessageContaining("redirect (" + status + ")");
      assertThat(paths).containsExactly(GatewayMonitor.HEARTBEAT_PATH, "/v1/health");
    } finally {
      server.stop(0);
    }
  }

  @Test
  void staleNodeIsBehindAlthoughItKnowsOfNoMissingVersion(@TempDir Path directory)
      throws Exception {
    try (var node = new TestNode(directory)) {
      node.context.catchUp().awaitReady();
      assertThat(node.cluster().probe().isBehind()).isFalse();
      node.context.problems().raise(ProblemCode.STALE, "comparing keys");
      assertThat(node.cluster().probe().isBehind()).isTrue();
    }
  }
}
