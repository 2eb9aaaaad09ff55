package dev.verdigris.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.verdigris.client.Statement;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Checks the requests of a publisher against a server whose catalog is empty, and which rejects `Port`
/// together with `Ports`, as Consul 1.22 does.
class CatalogPublisherTest {
  private final List<String> registrations = new CopyOnWriteArrayList<>();

  @Test
  void registersHostAndInstanceWithTheHashOfEarlierReleases() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.createContext("/v1/", this::respond);
    server.start();
    try {
      var consul =
          new ConsulClient(
              "127.0.0.1:" + server.getAddress().getPort(), null, ConsulClient.Scope.NONE);
      new CatalogPublisher(consul, new OneInstance(), "a").publish();
    } finally {
      server.stop(0);
    }

    String host =
        "'Address':'10.0.0.1','TaggedAddresses':{},'NodeMeta':{'z':'1','verdigris-published':'a'}";
    assertThat(registrations).hasSize(2);
    assertThat(registrations.getFirst())
        .startsWith(
            "{'Node':'a-verdigris',"
                + host
                + ",'Service':{'Ports':[{'Port':80,'Default':true}]},'Check':{")
        .contains(
            "'CheckID':'verdigris:web'",
            "'Name':'Status in Verdigris'",
            "'ServiceID':'web'",
            "'Status':'passing'",
            "'Notes':'73490048-6f34-3578-8875-382834a788c4'");
    assertThat(registrations.getLast())
        .isEqualTo("{'Node':'a'," + host + ",'SkipNodeUpdate':true}");
  }

  private void respond(HttpExchange exchange) throws IOException {
    String body =
        new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)
            .replace('"', '\'');
    boolean isRejected = body.contains("'Port':80,'Ports'");
    if (!isRejected && exchange.getRequestURI().getPath().endsWith("/register")) {
      registrations.add(body);
    }
    exchange.sendResponseHeaders(isRejected ? 500 : 200, 0);
    exchange.getResponseBody().write("[]".getBytes(StandardCharsets.UTF_8));
    exchange.close();
  }

  private static final class OneInstance implements Rows {
    @Override
    public List<List<@Nullable Object>> query(Statement query) {
      var row =
          new ArrayList<@Nullable Object>(
              query.sql().contains("discovery_instances")
                  ? List.of(
                      "a",
                      "web",
                      "passing",
                      "{\"Port\":80,\"Ports\":[{\"Port\":80,\"Default\":true}]}")
                  : List.of("a", "10.0.0.1", "{}", "{\"z\":\"1\"}"));
      return List.of(row);
    }

    @Override
    public void transact(List<Statement> statements) {
      throw new AssertionError("a publisher only reads the tables");
    }
  }
}
