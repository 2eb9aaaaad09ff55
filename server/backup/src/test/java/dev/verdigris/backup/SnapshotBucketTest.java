package dev.verdigris.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.verdigris.model.ActorId;
import dev.verdigris.node.storage.BackupRejectedException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the requests sent to an object store that rejects some of them.
class SnapshotBucketTest {
  private static final int FORBIDDEN = 403;

  @TempDir private Path home;
  private Path database = Path.of("");
  private HttpServer store;
  private SnapshotBucket bucket;
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private volatile Set<String> acceptedMethods = Set.of();

  @BeforeEach
  void start() throws IOException {
    database = home.resolve("state.db");
    TestNode.populate(database, new ActorId(0, 1), "INSERT INTO t VALUES (1, 'one')");
    store = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    store.createContext("/", this::respond);
    store.start();
    bucket =
        new SnapshotBucket(
            new SnapshotBucket.Bucket(
                URI.create("http://127.0.0.1:" + store.getAddress().getPort()),
                "us-east-1",
                "backups",
                "",
                "test-user",
                "secret"),
            null);
  }

  @AfterEach
  void stop() {
    store.stop(0);
  }

  /// Responds to a request. Upload IDs are sequential numbers.
  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      exchange.getRequestBody().readAllBytes();
      String method = exchange.getRequestMethod();
      requests.add(method + " " + exchange.getRequestURI().getQuery());
      byte[] body =
          ("<InitiateMultipartUploadResult><UploadId>"
                  + requests.stream().filter("POST uploads"::equals).count()
                  + "</UploadId></InitiateMultipartUploadResult>")
              .getBytes(UTF_8);
      boolean isAccepted = acceptedMethods.contains(method);
      exchange.sendResponseHeaders(isAccepted ? 200 : FORBIDDEN, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  @Test
  void rejectedUploadFailsBeforeDatabaseIsCopied() {
    var copied = new AtomicInteger(); // the stop condition is polled frequently during a copy
    assertThatThrownBy(() -> bucket.add(database, "state.db", () -> copied.incrementAndGet() < 0))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("403");
    assertThat(copied).hasValue(0);
  }

  @Test
  void failedAbortIsRetriedWithNextUpload() {
    acceptedMethods =
        Set.of("POST"); // the object store rejects both the part and the abort request
    assertThatThrownBy(() -> bucket.add(database, "state.db", () -> false))
        .isInstanceOf(IOException.class);
    acceptedMethods = Set.of("POST", "DELETE");
    requests.removeIf(request -> !request.startsWith("POST"));
    assertThatThrownBy(() -> bucket.add(database, "state.db", () -> true))
        .isInstanceOf(BackupRejectedException.class);
    assertThat(requests)
        .containsExactly("POST uploads", "POST uploads", "DELETE uploadId=1", "DELETE uploadId=2");
  }
}
