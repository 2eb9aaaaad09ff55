package dev.verdigris.metrics;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class MetricsServerTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private final Metrics metrics = new Metrics("1");
  private final MetricsServer server;

  /// The snapshot source returns null, as it does for a stopping node.
  MetricsServerTest() throws IOException {
    server = new MetricsServer(ANY_PORT, null, metrics, () -> null);
  }

  @AfterEach
  void stop() {
    server.close();
    metrics.close();
  }

  private Socket connect() throws IOException {
    return new Socket(server.address().getAddress(), server.address().getPort());
  }

  private static String send(Socket socket, String request) throws IOException {
    socket.getOutputStream().write(request.getBytes(US_ASCII));
    return new String(socket.getInputStream().readAllBytes(), US_ASCII);
  }

  @Test
  void returns503WhileNodeIsStopping() throws IOException {
    try (Socket socket = connect()) {
      assertThat(send(socket, "GET /metrics HTTP/1.1\r\n\r\n"))
          .startsWith("HTTP/1.1 503")
          .endsWith("the node is stopping\n");
    }
  }

  @Test
  void rejectsMalformedRequest() throws IOException {
    try (Socket socket = connect()) {
      assertThat(send(socket, "what\r\n\r\n")).startsWith("HTTP/1.1 400");
    }
  }

  @Test
  void closesConnectionsBeyondLimitAndServesTheRest() throws IOException {
    var open = new ArrayList<Socket>();
    try {
      for (int i = 0; i < MetricsServer.CONNECTIONS_MAX; i++) {
        open.add(connect());
      }
      try (Socket oneMore = connect()) {
        assertThat(oneMore.getInputStream().read()).isEqualTo(-1);
      }
      assertThat(send(open.getFirst(), "GET /health HTTP/1.1\r\n\r\n")).endsWith("OK");
    } finally {
      for (Socket each : open) {
        each.close();
      }
    }
  }

  @Test
  void bindFailureReportsAddress() {
    assertThatThrownBy(() -> new MetricsServer(server.address(), null, metrics, () -> null))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("cannot listen for Prometheus on " + server.address());
  }
}
