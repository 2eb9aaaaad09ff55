package dev.verdigris.metrics;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.component.sockets.SocketBinder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class MetricsServerTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private final Metrics metrics = new Metrics("1");
  private final MetricsServer server;

  /// Null is the snapshot of a stopping node.
  private volatile MetricsSnapshot.Source source = () -> null;

  MetricsServerTest() throws IOException {
    server =
        new MetricsServer(
            ANY_PORT, null, metrics, () -> source.take(), SocketBinder.withoutStore());
  }

  @AfterEach
  void stop() {
    server.close();
    metrics.close();
  }

  private Socket connect() throws IOException {
    return new Socket(
        server.addresses().getFirst().getAddress(), server.addresses().getFirst().getPort());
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
  void failedCollectionReturns500WithoutItsCause() throws IOException {
    source =
        () -> {
          throw new IllegalStateException("a secret path");
        };
    try (Socket socket = connect()) {
      assertThat(send(socket, "GET /metrics HTTP/1.1\r\n\r\n"))
          .startsWith("HTTP/1.1 500")
          .endsWith("\r\n\r\ninternal error\n");
    }
  }

  @Test
  void healthRespondsWhileAScrapeIsBlocked() throws Exception {
    var isCollecting = new CountDownLatch(1);
    var mayFinish = new CountDownLatch(1);
    source =
        () -> {
          isCollecting.countDown();
          mayFinish.await();
          return null;
        };
    try (Socket scrape = connect();
        Socket health = connect()) {
      scrape.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(US_ASCII));
      isCollecting.await();
      assertThat(send(health, "GET /health HTTP/1.1\r\n\r\n")).endsWith("OK");
    } finally {
      mayFinish.countDown();
    }
  }

  @ParameterizedTest
  @CsvSource({"POST /metrics, 0, 405", "DELETE /health, 0, 405", "GET /metrics, 5000, 413"})
  void rejectsWritesAndLargeBodies(String line, int length, int status) throws IOException {
    try (Socket socket = connect()) {
      assertThat(
              send(
                  socket,
                  line
                      + " HTTP/1.1\r\nConnection: close\r\nContent-Length: "
                      + length
                      + "\r\n\r\n"))
          .startsWith("HTTP/1.1 " + status);
    }
  }

  @Test
  void headHasTheLengthButNoBody() throws IOException {
    try (Socket socket = connect()) {
      assertThat(send(socket, "HEAD /health HTTP/1.1\r\n\r\n"))
          .contains("content-length: 2\r\n")
          .endsWith("\r\n\r\n");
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
    assertThatThrownBy(() ->
            new MetricsServer(
                server.addresses().getFirst(),
                null,
                metrics,
                () -> null,
                SocketBinder.withoutStore()))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("cannot listen for Prometheus on " + server.addresses().getFirst());
  }
}
