package dev.verdigris.discovery.checks;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.healthprotocol.ProbePlan.Outcome;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NetworkProbesTest {
  /// The URL's host does not exist, so only the instance's address can have answered.
  @ParameterizedTest
  @CsvSource({
    "200, , PASSED",
    "429, , PASSED",
    "503, , FAILED",
    "403, , INCONCLUSIVE",
    "404, , INCONCLUSIVE",
    "0, , FAILED",
    "302, /moved, PASSED",
    "302, http://localhost:PORT/moved, INCONCLUSIVE"
  })
  void peerCheckGoesOnlyToTheInstanceAndClassifiesItsResponse(
      int status, String location, Outcome expected) throws Exception {
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    String port = Integer.toString(server.getAddress().getPort());
    server.createContext("/moved", exchange -> exchange.sendResponseHeaders(200, -1));
    server.createContext(
        "/",
        exchange -> {
          if (location != null) {
            exchange.getResponseHeaders().set("Location", location.replace("PORT", port));
          }
          if (status != 0) {
            exchange.sendResponseHeaders(status, -1);
          }
        });
    server.start();
    var check =
        Definitions.check(
            Map.of(
                "ID",
                "c",
                "HTTP",
                "http://web.invalid:" + port,
                "Interval",
                "1s",
                "Timeout",
                status == 0 ? "2s" : "1m"));
    try (var probes = new NetworkProbes(List.of())) {
      var outcome = new CompletableFuture<Outcome>();

      probes.runPeerCheck((Probe.Periodic) check.probe(), "127.0.0.1", true, outcome::complete);

      assertThat(outcome.get()).isEqualTo(expected);
    } finally {
      server.stop(0);
    }
  }
}
