package dev.verdigris.cli.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.verdigris.agent.Agent;
import dev.verdigris.cli.Cli;
import dev.verdigris.config.AddressText;
import dev.verdigris.config.Config;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConsulCommandTest {
  private static final String SCHEMA =
      """
      CREATE TABLE consul_services (node TEXT NOT NULL, id TEXT NOT NULL, name TEXT,
          tags TEXT, meta TEXT, port INTEGER, address TEXT, updated_at INTEGER, source TEXT,
          PRIMARY KEY (node, id));
      CREATE TABLE consul_checks (node TEXT NOT NULL, id TEXT NOT NULL, service_id TEXT,
          service_name TEXT, name TEXT, status TEXT, output TEXT, updated_at INTEGER,
          source TEXT, PRIMARY KEY (node, id));
      """;
  private static final String NODE =
      """
      db = { path = '%1$s/state.db', schema_paths = ['%1$s/schema.sql'] }
      api = { bind_addr = '127.0.0.1:0', authorization = { bearer-token = 'T' } }
      gossip = { bind_addr = '127.0.0.1:0', plaintext = true }
      admin.uds_path = '%1$s/admin.sock'
      """;

  @TempDir private Path directory;

  @Test
  void syncWritesConsulServicesToTables() throws Exception {
    Files.writeString(directory.resolve("schema.sql"), SCHEMA);
    HttpServer consul = consul();
    try (Agent agent = Agent.start(Config.parse(NODE.formatted(directory), "test", Map.of()))) {
      String api = AddressText.of(agent.apiAddresses().getFirst());
      Path file = directory.resolve("config.toml");
      Files.writeString(
          file,
          NODE.formatted(directory)
              + "consul.node = 'n1'\n"
              + "consul.client.address = '127.0.0.1:"
              + consul.getAddress().getPort()
              + "'");
      var cli = new Cli();
      assertThat(cli.execute("-c", file.toString(), "--api-addr", api, "consul", "sync", "--once"))
          .as(cli.err())
          .isZero();
      cli.execute(
          "-c",
          file.toString(),
          "--api-addr",
          api,
          "query",
          "SELECT node, id, port FROM consul_services");
      assertThat(cli.out()).isEqualTo("n1|web-1|80\n");
    } finally {
      consul.stop(0);
    }
  }

  @Test
  void syncFailsWithoutConsulSection() throws Exception {
    Path file = directory.resolve("config.toml");
    Files.writeString(file, NODE.formatted(directory));
    var cli = new Cli();
    assertThat(cli.execute("-c", file.toString(), "consul", "sync")).isOne();
    assertThat(cli.err()).contains("no [consul.client] section");
  }

  private static HttpServer consul() throws Exception {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          byte[] body =
              (exchange.getRequestURI().getPath().endsWith("/services")
                      ? "{\"web-1\": {\"Service\": \"web\", \"Port\": 80}}"
                      : "{}")
                  .getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    return server;
  }
}
