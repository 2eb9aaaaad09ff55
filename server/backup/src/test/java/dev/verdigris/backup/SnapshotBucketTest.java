package dev.verdigris.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.verdigris.config.BackupConfig;
import dev.verdigris.config.BackupConfig.Addressing;
import dev.verdigris.config.BackupConfig.Credentials;
import dev.verdigris.model.ActorId;
import dev.verdigris.node.storage.BackupRejectedException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.utils.Md5Utils;

/// Tests the requests sent to an object store that rejects some of them.
class SnapshotBucketTest {
  private static final int FORBIDDEN = 403;
  private static final String ROLE_CREDENTIALS =
      """
      {"AccessKeyId": "role-key", "SecretAccessKey": "role-secret", "Token": "session",
       "Expiration": "2999-01-01T00:00:00Z"}
      """;

  @TempDir private Path home;
  private Path database = Path.of("");
  private HttpServer store;
  private SnapshotBucket bucket;
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final List<Boolean> partsWithChecksum = new CopyOnWriteArrayList<>();
  private volatile String authorization = "";
  private volatile Set<String> acceptedMethods = Set.of();

  @BeforeEach
  void start() throws IOException {
    database = home.resolve("state.db");
    TestNode.populate(database, new ActorId(0, 1), "INSERT INTO t VALUES (1, 'one')");
    store = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    store.createContext("/", this::respond);
    store.start();
    bucket = bucket("127.0.0.1", Addressing.PATH, Credentials.KEY);
  }

  private SnapshotBucket bucket(String host, Addressing addressing, Credentials credentials) {
    URI endpoint = URI.create("http://" + host + ":" + store.getAddress().getPort());
    return new SnapshotBucket(
        new BackupConfig.Bucket(
            endpoint,
            null,
            "us-east-1",
            "backups",
            "",
            "test-user",
            "secret",
            addressing,
            credentials));
  }

  @AfterEach
  void stop() {
    store.stop(0);
  }

  /// Responds to a request. Upload IDs are sequential numbers.
  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      byte[] content = exchange.getRequestBody().readAllBytes();
      if (exchange.getRequestURI().getPath().equals("/role")) {
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write(ROLE_CREDENTIALS.getBytes(UTF_8));
        return;
      }
      authorization = exchange.getRequestHeaders().getFirst("Authorization");
      if (exchange.getRequestMethod().equals("PUT")) {
        partsWithChecksum.add(
            Md5Utils.md5AsBase64(content)
                .equals(exchange.getRequestHeaders().getFirst("Content-MD5")));
      }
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

  @Test
  void partsCarryTheChecksumThatObjectLockRequires() throws IOException {
    acceptedMethods = Set.of("POST", "PUT");
    bucket.add(database, "state.db", () -> false);
    assertThat(partsWithChecksum).containsExactly(true);
  }

  @Test
  void listsOnlyTheSnapshotsOfThisDatabase() throws IOException {
    acceptedMethods = Set.of("GET");
    var owner = new BackupOwner("a", "0/", Map.of());
    assertThat(new SnapshotSeries(database, bucket, 1, () -> owner).latest()).isNull();
    assertThat(requests).singleElement().asString().contains("prefix=state-a-", "delimiter=/");
  }

  @Test
  void listsTheNamesOfAStoreThatDropsSlashesFromThePrefix() throws IOException {
    String listing =
        "<ListBucketResult><Contents><Key>a/b/eu-state.db</Key></Contents></ListBucketResult>";
    store.createContext(
        "/tidy",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(listing.getBytes(UTF_8));
          }
        });
    URI endpoint = URI.create("http://127.0.0.1:" + store.getAddress().getPort());
    var settings =
        new BackupConfig.Bucket(endpoint, null, "us-east-1", "tidy", "/a//b/eu-", "id", "secret");

    assertThat(new SnapshotBucket(settings).names("state", _ -> true)).containsExactly("state.db");
  }

  /// The SDK treats these system properties like the environment variables of the same names.
  @Test
  void settingsOfOtherAwsProgramsAreIgnored() throws IOException {
    acceptedMethods = Set.of("GET");
    listWith(
        bucket,
        Map.of(
            "aws.useDualstackEndpoint",
            "true",
            "aws.useFipsEndpoint",
            "true",
            "aws.accessKeyId",
            "other",
            "aws.secretAccessKey",
            "other"));
    assertThat(authorization).contains("Credential=test-user/");
  }

  @Test
  void roleCredentialsComeFromTheContainerEndpoint() throws IOException {
    acceptedMethods = Set.of("GET");
    listWith(
        bucket("127.0.0.1", Addressing.PATH, Credentials.ROLE),
        Map.of(
            "aws.containerCredentialsFullUri",
            "http://127.0.0.1:" + store.getAddress().getPort() + "/role",
            "aws.disableEc2Metadata",
            "true"));
    assertThat(authorization).contains("Credential=role-key/");
  }

  @Test
  void addressingSelectsWhereTheBucketNameAppears() throws IOException {
    assertThat(objectUrl(null, Addressing.VIRTUAL))
        .isEqualTo("https://backups.s3.eu-west-1.amazonaws.com/a.db");
    URI endpoint = URI.create("https://s3.example.com");
    assertThat(objectUrl(endpoint, Addressing.VIRTUAL))
        .isEqualTo("https://backups.s3.example.com/a.db");
    assertThat(objectUrl(endpoint, Addressing.PATH))
        .isEqualTo("https://s3.example.com/backups/a.db");
  }

  /// Computes an object's URL without sending a request.
  private static String objectUrl(@Nullable URI endpoint, Addressing addressing)
      throws IOException {
    var settings =
        new BackupConfig.Bucket(
            endpoint,
            null,
            "eu-west-1",
            "backups",
            "",
            "id",
            "secret",
            addressing,
            Credentials.KEY);
    try (var client = S3Clients.create(settings)) {
      return client.utilities().getUrl(request -> request.bucket("backups").key("a.db")).toString();
    }
  }

  private static void listWith(SnapshotBucket target, Map<String, String> properties)
      throws IOException {
    properties.forEach(System::setProperty);
    try {
      target.names("", _ -> true);
    } finally {
      properties.keySet().forEach(System::clearProperty);
    }
  }
}
