package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.verdigris.client.Statement;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConsulConfig;
import dev.verdigris.consul.ConsulClient;
import dev.verdigris.consul.component.ConsulRows;
import dev.verdigris.consul.component.ConsulSetup;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles.Existing;
import dev.verdigris.net.tls.KeyFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConsulTest {
  private static final Map<String, String> RESPONSES =
      Map.of(
          "/v1/agent/services",
              """
              {"web-1": {"ID": "web-1", "Service": "web", "Tags": ["a"], "Port": 80,
                  "Meta": {"app_id": "7"}, "Address": "10.0.0.1"}}\
              """,
          "/v1/agent/checks",
              """
              {"up": {"CheckID": "up", "Name": "is up", "Status": "passing",
                  "Output": "ok", "ServiceID": "web-1", "ServiceName": "web"}}\
              """);
  private static final String SCHEMA =
      """
      CREATE TABLE consul_services (node TEXT NOT NULL, id TEXT NOT NULL, name TEXT,
          tags TEXT, meta TEXT, port INTEGER, address TEXT, updated_at INTEGER, source TEXT,
          app_id INTEGER AS (CAST(meta ->> 'app_id' AS INTEGER)), PRIMARY KEY (node, id));
      CREATE TABLE consul_checks (node TEXT NOT NULL, id TEXT NOT NULL, service_id TEXT,
          service_name TEXT, name TEXT, status TEXT, output TEXT, updated_at INTEGER,
          source TEXT, PRIMARY KEY (node, id));
      """;

  private static final String NODE =
      """
      db = { path = '%1$s/state.db', schema_paths = ['%1$s/schema.sql'] }
      api.bind_addr = '127.0.0.1:0'
      gossip = { bind_addr = '127.0.0.1:0', plaintext = true }
      admin.uds_path = '%1$s/admin.sock'
      """;
  private static final String CONSUL =
      """
      [consul]
      node = 'n1'
      [consul.client]
      address = '127.0.0.1:%2$d'
      tls.ca_file = '%1$s/ca.pem'
      tls.cert_file = '%1$s/client.pem'
      tls.key_file = '%1$s/client.key'
      """;

  @TempDir private Path directory;

  @Test
  void importsServicesAndChecksFromConfiguredConsul() throws Exception {
    HttpsServer consul = startMockConsul();
    write(NODE + CONSUL, consul);
    try (Agent agent = Agent.start(Config.load(file("node.toml"), Map.of()))) {
      var rows = new ConsulRows(agent.store());
      awaitCheck(rows);
      assertThat(
              rows.query(Statement.of("SELECT node, id, tags, app_id FROM" + " consul_services")))
          .containsExactly(List.of("n1", "web-1", "[\"a\"]", 7L));
      assertThat(head(agent)).isOne();
    } finally {
      consul.stop(0);
    }
  }

  @Test
  void reloadStartsConsulSync() throws Exception {
    HttpsServer consul = startMockConsul();
    write(NODE, consul);
    try (Agent agent = Agent.start(Config.load(file("node.toml"), Map.of()))) {
      write(NODE + CONSUL, consul);
      agent.reload();
      awaitCheck(new ConsulRows(agent.store()));
    } finally {
      consul.stop(0);
    }
  }

  private void write(String config, HttpsServer consul) throws IOException {
    Files.writeString(file("schema.sql"), SCHEMA);
    Files.writeString(
        file("node.toml"), config.formatted(directory, consul.getAddress().getPort()));
  }

  private static void awaitCheck(ConsulRows rows) {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> !rows.query(Statement.of("SELECT 1 FROM consul_checks")).isEmpty());
  }

  private void createCertificates() throws Exception {
    CertificateAuthority authority = CertificateAuthority.create(Instant.now());
    authority.credentials().save(file("ca.pem"), file("ca.key"), Existing.FAIL);
    authority
        .issueServer(
            List.of(InetAddress.ofLiteral("127.0.0.1")),
            List.of("server.dc1.consul"),
            Instant.now())
        .save(file("server.pem"), file("server.key"), Existing.FAIL);
    authority
        .issueClient(Instant.now())
        .save(file("client.pem"), file("client.key"), Existing.FAIL);
  }

  @Test
  void verifiesTheAgentForItsServerName() throws Exception {
    HttpsServer server = startMockConsul();
    try {
      assertThat(services(server, "ca.pem", "server.dc1.consul", false)).isNotNull();
      assertThat(services(server, "client.pem", "other.dc1.consul", true)).isNotNull();
      assertThatThrownBy(() -> services(server, "ca.pem", "other.dc1.consul", false))
          .hasMessageContaining("not valid for the name");
      assertThatThrownBy(() -> services(server, "client.pem", "server.dc1.consul", false))
          .hasMessageContaining("PKIX");
    } finally {
      server.stop(0);
    }
  }

  private @Nullable Object services(HttpsServer server, String ca, String name, boolean isInsecure)
      throws Exception {
    var tls =
        new ConsulConfig.Tls(
            file(ca), new KeyFiles(file("client.pem"), file("client.key")), name, isInsecure);
    return new ConsulClient(
            "127.0.0.1:" + server.getAddress().getPort(),
            ConsulSetup.tls(tls),
            ConsulClient.Scope.NONE)
        .get("agent/services");
  }

  private Path file(String name) {
    return directory.resolve(name);
  }

  /// Starts a mock Consul agent that requires a client certificate.
  private HttpsServer startMockConsul() throws Exception {
    createCertificates();
    SSLContext tls =
        Objects.requireNonNull(
            ConsulSetup.tls(
                new ConsulConfig.Tls(
                    file("ca.pem"), new KeyFiles(file("server.pem"), file("server.key")))));
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(tls) {
          @Override
          public void configure(HttpsParameters parameters) {
            SSLParameters strict = tls.getDefaultSSLParameters();
            strict.setNeedClientAuth(true);
            parameters.setSSLParameters(strict);
          }
        });
    RESPONSES.forEach((path, response) ->
        server.createContext(
            path,
            exchange -> {
              byte[] body = response.getBytes(StandardCharsets.UTF_8);
              exchange.sendResponseHeaders(200, body.length);
              exchange.getResponseBody().write(body);
              exchange.close();
            }));
    server.start();
    return server;
  }

  /// Returns the last version that the node has written.
  private static long head(Agent agent) {
    return agent
        .store()
        .versionVector()
        .getOrDefault(agent.actor(), ActorVersions.EMPTY)
        .head()
        .value();
  }
}
