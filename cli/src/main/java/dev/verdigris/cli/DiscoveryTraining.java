package dev.verdigris.cli;

import dev.verdigris.cli.nodes.Polling;
import dev.verdigris.cli.nodes.Ports;
import dev.verdigris.cli.nodes.ServiceResolver;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/// The discovery workload of [AotTrainingCommand]: an instance on one node changes its status, while
/// a blocking query and DNS queries follow it on the other.
final class DiscoveryTraining {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private DiscoveryTraining() {}

  static void run(Ports owner, Ports watcher, int changes)
      throws IOException, InterruptedException {
    String service = "s" + owner.consulApi();
    String lookup = "GET /v1/health/service/" + service + "?passing&stale&wait=1s&index=";
    var dns = new ServiceResolver(new InetSocketAddress(LOOPBACK, watcher.dns()), service);
    try (var reports = new Connection(owner.consulApi());
        var watch = new Connection(watcher.consulApi())) {
      reports.send(
          "PUT /v1/agent/service/register",
          """
          {"Name":"%s","Port":1,"Tags":["t"],"Meta":{"k":"v"},"Check":{"TTL":"1h","Status":"passing"}}\
          """
              .formatted(service));
      reports.receive();
      if (!Polling.until(() -> !dns.ports().isEmpty(), POLL_INTERVAL, TIMEOUT)) {
        throw new IOException("the instance has not reached the other node");
      }
      for (int i = 0; i < changes; i++) {
        watch.send(lookup + watch.index, "");
        reports.send(
            "PUT /v1/agent/check/" + (i % 2 == 0 ? "fail" : "pass") + "/service:" + service, "");
        watch.receive();
        reports.receive();
        var _ = dns.ports();
        var _ = dns.addressCount();
      }
    }
  }

  /// A minimal HTTP client. The JDK's would add its classes to the cache that every node maps.
  private static final class Connection implements AutoCloseable {
    private final Socket socket;
    private final BufferedReader in;

    /// The `X-Consul-Index` of the last response.
    private String index = "0";

    Connection(int port) throws IOException {
      socket = new Socket(LOOPBACK, port);
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
    }

    void send(String request, String body) throws IOException {
      String head = " HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + body.length();
      socket
          .getOutputStream()
          .write((request + head + "\r\n\r\n" + body).getBytes(StandardCharsets.US_ASCII));
    }

    void receive() throws IOException {
      long length = 0;
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        String[] header = line.split(": ", 2);
        if (line.isEmpty()) {
          var _ = in.skip(length);
          return;
        } else if (header[0].equalsIgnoreCase("Content-Length")) {
          length = Long.parseLong(header[1]);
        } else if (header[0].equalsIgnoreCase("X-Consul-Index")) {
          index = header[1];
        }
      }
      throw new EOFException();
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }
}
