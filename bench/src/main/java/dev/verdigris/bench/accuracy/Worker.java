package dev.verdigris.bench.accuracy;

import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Keeps the row of a host's instance true, as a scheduler's worker would. It inspects the instance as
/// often as an agent runs a check, and cannot write while the agent is down.
final class Worker {
  static final String SCHEMA =
      """
      CREATE TABLE machines (
          host TEXT NOT NULL PRIMARY KEY, address TEXT NOT NULL, state TEXT NOT NULL);
      """;

  static final String CONFIG =
      """

      [[discovery.sql_services]]
      name = "machines"
      query = \"""
      SELECT '%1$s' AS service, '%1$s' AS id, host AS node, address, %2$d AS port
      FROM machines WHERE state = 'running'
      \"""
      """
          .formatted(Instance.SERVICE, Instance.PORT);

  private static final String UPSERT =
      "INSERT INTO machines VALUES (?, ?, ?) ON CONFLICT DO UPDATE SET state = excluded.state";
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final URI API = URI.create("https://127.0.0.1:8080");

  private final Host host;
  private final VerdigrisClient client;

  /// The state that the agent has acknowledged, or an empty string if that is unknown.
  private String published = "";

  private Worker(Host host) throws IOException {
    this.host = host;
    Path pki = Product.dataDirectory(host).resolve("pki");
    String token = Files.readString(pki.resolve("admin-token")).strip();
    // With its own TLS context, the client shares no idle connection with another host's.
    client = new VerdigrisClient(API, token).trusting(pki.resolve("ca.pem"));
  }

  /// Starts the worker of a host on which `init` or `join` has run. Its thread inherits the host's
  /// network namespace.
  static void start(Host host) throws IOException, InterruptedException {
    var worker = new Worker(host);
    host.namespace.call(() -> Thread.ofPlatform().daemon().start(worker::run));
  }

  private void run() {
    try {
      while (true) {
        String state = host.instance.works() ? "running" : "failed";
        if (host.isRunning() && !state.equals(published)) {
          publish(state);
        }
        Thread.sleep(INTERVAL);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void publish(String state) {
    try {
      client.transact(List.of(Statement.of(UPSERT, host.name(), host.address, state)), null);
      published = state;
    } catch (ClientException _) {
      published = ""; // It may have committed. The next inspection is the retry.
    }
  }
}
