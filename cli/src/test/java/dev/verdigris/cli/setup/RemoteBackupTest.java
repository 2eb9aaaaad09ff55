package dev.verdigris.cli.setup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.verdigris.cli.Cli;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.Replica;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs `init --restore` on a host that has only its `config.d`, against a local object store.
class RemoteBackupTest {
  private static final String LISTING =
      """
      <ListBucketResult>
      <Contents><Key>eu/state-a-20260502T120000Z.db</Key></Contents>
      <Contents><Key>eu/state-b-20260501T120000Z.db</Key></Contents>
      </ListBucketResult>
      """;

  @TempDir private Path host;
  private final Cli cli = new Cli();
  private HttpServer store;

  @BeforeEach
  void startStore() throws IOException {
    store = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    store.createContext("/", this::respond);
    store.start();
    Files.writeString(host.resolve("secret"), "hidden");
    Files.writeString(
        Files.createDirectory(host.resolve("config.d")).resolve("settings.toml"),
        """
        paths.relative_to = "file"
        db.ddl = "cluster"
        [backup.s3]
        endpoint = "http://127.0.0.1:%d"
        bucket = "new"
        prefix = "new/"
        access_key_id = "me"
        secret_access_key-file = "secret"
        """
            .formatted(store.getAddress().getPort()));
  }

  @AfterEach
  void stopStore() {
    store.stop(0);
  }

  @Test
  void restoresTheObjectAndRemovesTheDownload() throws IOException {
    Path lost = host.resolve("lost.db");
    Replica.open(ReplicaConfig.file(lost, new ActorId(1, 1)), new HybridClock(() -> 1L)).close();
    try (Connection connection = Connection.open(lost, OpenMode.READ_WRITE)) {
      connection.exec("CREATE TABLE t AS SELECT 'saved' AS x");
    }

    assertThat(init("s3://old/eu/a b.db")).as(cli.err()).isZero();

    try (Connection restored =
        Connection.open(host.resolve("data/state.db"), OpenMode.READ_WRITE)) {
      assertThat(restored.query("SELECT x FROM t").text()).isEqualTo("saved");
    }
    assertThat(host.resolve("data/state.db.downloading")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({
    "s3://, has no bucket",
    "s3://old/eu/, 'newest are: state-a-20260502T120000Z.db, state-b'",
    "s3://old/eu/absent.db, 404",
    "s3://old/eu/text.db, not a database"
  })
  void unusableAddressSetsNothingUp(String address, String message) {
    assertThat(init(address)).isNotZero();
    assertThat(cli.err()).contains(message);
    assertThat(host.resolve("config.toml")).doesNotExist();
    assertThat(host.resolve("data/state.db")).doesNotExist();
    assertThat(host.resolve("data/state.db.downloading")).doesNotExist();
  }

  @Test
  void reportsOnlyTheErrorsOfTheBackupSection() throws IOException {
    Files.delete(host.resolve("secret"));
    assertThat(init("s3://old/eu/a b.db")).isNotZero();
    assertThat(cli.err()).contains("specifies a secret file, but").doesNotContain("db.ddl");
  }

  private int init(String address) {
    String config = "--config=" + host.resolve("config.toml");
    return cli.execute(
        "init", config, "--no-start", "--advertise=127.0.0.1:1", "--restore", address);
  }

  private void respond(HttpExchange exchange) throws IOException {
    try (exchange) {
      byte[] body =
          switch (exchange.getRequestURI().getPath()) {
            case "/old", "/old/eu/text.db" -> LISTING.getBytes(UTF_8);
            case "/old/eu/a b.db" -> Files.readAllBytes(host.resolve("lost.db"));
            default -> new byte[0];
          };
      exchange.sendResponseHeaders(body.length == 0 ? 404 : 200, body.length);
      exchange.getResponseBody().write(body);
    }
  }
}
