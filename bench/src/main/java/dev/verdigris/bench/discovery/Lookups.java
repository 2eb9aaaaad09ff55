package dev.verdigris.bench.discovery;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.HttpConnection;
import dev.verdigris.bench.harness.Row;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/// Looks up services in turn at one agent, with a fixed number of requests in progress, and verifies
/// every response.
final class Lookups {
  /// The number of requests in progress.
  static final int CONCURRENCY = 16;

  /// @param cpuMicros the CPU time of the server per request
  record Sample(double perSecond, double cpuMicros) {}

  private final Agent agent;
  private final List<Service> services;
  private final byte[][] queries;
  private final byte[][] requests;

  /// For each service, the checksum of the last HTTP response that was verified; -1 before the first.
  private final long[] verified;

  private int next;

  /// @param services at most 65,536, because a DNS message ID identifies the service
  Lookups(Agent agent, List<Service> services) {
    this(agent, services, "");
  }

  /// @param parameters further ones for HTTP requests, each after an `&`
  Lookups(Agent agent, List<Service> services, String parameters) {
    this.agent = agent;
    this.services = List.copyOf(services);
    queries = new byte[services.size()][];
    requests = new byte[services.size()][];
    verified = new long[services.size()];
    Arrays.setAll(queries, i -> DnsConnection.query(i, services.get(i).name()));
    Arrays.setAll(
        requests,
        i -> HttpConnection.request("GET", services.get(i).healthPath() + parameters, ""));
    Arrays.fill(verified, -1);
  }

  /// Sends A queries over UDP.
  Sample dns(Duration duration) throws IOException {
    try (var connection = new DnsConnection(agent.dns())) {
      return run(
          duration,
          _ -> connection.send(queries[nextService()]),
          _ -> {
            Service service = services.get(connection.receive());
            int[] addresses = connection.addresses();
            if (!service.hasAddresses(addresses)) {
              throw new IOException(
                  "wrong DNS answer for " + service + ": " + Arrays.toString(addresses));
            }
          });
    }
  }

  /// Requests `/v1/health/service`.
  Sample http(Duration duration) throws IOException {
    try (var connections = new Connections(agent.http(), CONCURRENCY)) {
      var pending = new int[CONCURRENCY];
      return run(
          duration,
          slot -> {
            pending[slot] = nextService();
            connections.get(slot).send(requests[pending[slot]]);
          },
          slot -> receive(connections.get(slot), pending[slot]));
    }
  }

  private void receive(HttpConnection connection, int service) throws IOException {
    connection.receive();
    long checksum = connection.checksum();
    if (checksum != verified[service] && !services.get(service).isListedIn(connection.text())) {
      throw new IOException("wrong answer for " + services.get(service) + ": " + connection.text());
    }
    verified[service] = checksum;
  }

  private int nextService() {
    next = (next + 1) % services.size();
    return next;
  }

  private Sample run(Duration duration, ClosedLoop.Step send, ClosedLoop.Step receive)
      throws IOException {
    double cpu = agent.cpuSeconds();
    ClosedLoop loop = ClosedLoop.run(duration, CONCURRENCY, send, receive);
    return new Sample(loop.perSecond(), (agent.cpuSeconds() - cpu) * 1e6 / loop.requests());
  }

  /// Compares two agents' throughput and CPU time.
  static List<Row> rows(Turns<Sample> turns, String requests, Row.Target target) {
    return List.of(
        turns.row(requests + ", per s", Sample::perSecond, target),
        turns.row("  server CPU each, us", Sample::cpuMicros, null));
  }
}
