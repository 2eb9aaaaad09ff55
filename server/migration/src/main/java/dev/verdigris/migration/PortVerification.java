package dev.verdigris.migration;

import dev.verdigris.config.AddressText;
import dev.verdigris.config.ConsulConfig;
import dev.verdigris.consul.ConsulClient;
import dev.verdigris.consul.component.ConsulSetup;
import dev.verdigris.discovery.dns.Network;
import dev.verdigris.net.FailureReason;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// Verifies that the node serves each address that the agent has served.
///
/// ACLs, client certificates and firewalls decide what this command can get from an address. So it
/// finds the most demanding test that the agent passes there, and requires the same of the node. It
/// sends no token.
final class PortVerification {
  private static final Duration WAIT_MAX = Duration.ofSeconds(10);
  private static final int CONCURRENT_TESTS_MAX = 32;
  private static final int CONNECT_TIMEOUT_MILLIS = 5_000;

  interface Test {
    void run() throws IOException;

    default Optional<String> failure() {
      try {
        run();
        return Optional.empty();
      } catch (IOException failure) {
        return Optional.of(FailureReason.of(failure));
      }
    }
  }

  /// @param tests the most demanding one first
  record Endpoint(String protocol, InetSocketAddress address, List<Test> tests) {
    String name() {
      return protocol + " at " + addressText();
    }

    String addressText() {
      String ip = Network.format(address.getAddress());
      return (ip.contains(":") ? "[" + ip + "]" : ip) + ":" + address.getPort();
    }

    Endpoint withoutFailingTests() {
      return new Endpoint(
          protocol, address, tests.stream().dropWhile(each -> each.failure().isPresent()).toList());
    }

    Optional<String> failure() {
      return tests.getFirst().failure().map(reason -> name() + ": " + reason);
    }
  }

  private final HostMove move;
  private final List<Endpoint> endpoints;

  private PortVerification(HostMove move, List<Endpoint> endpoints) {
    this.move = move;
    this.endpoints = endpoints;
  }

  /// Tests the running agent.
  ///
  /// @param https null if the node will not serve HTTPS
  static PortVerification prepare(HostMove move, ConsulAgent agent, @Nullable AgentHttps https)
      throws IOException, TlsException {
    var all = new ArrayList<Endpoint>();
    agent.reachableAt("HTTPAddrs").forEach(each -> all.add(http(agent, each, null)));
    if (https != null) {
      // The certificate need not name the address, and the request has no secret.
      SSLContext tls = ConsulSetup.tls(new ConsulConfig.Tls(null, https.files(), null, true));
      agent.reachableAt("HTTPSAddrs").forEach(each -> all.add(http(agent, each, tls)));
    }
    String name = agent.name() + ".node." + AgentDns.read(agent, move.files()).domain();
    int type = agent.address().contains(":") ? Type.AAAA : Type.A;
    for (InetSocketAddress each : agent.reachableAt("DNSAddrs")) {
      all.add(dns("DNS over UDP", each, DnsEndpoint.udp(each), name, type));
      all.add(dns("DNS over TCP", each, DnsEndpoint.tcp(each), name, type));
    }
    var served = new ArrayList<Endpoint>();
    for (Endpoint each : concurrently(all, Endpoint::withoutFailingTests)) {
      if (each.tests.isEmpty()) {
        move.report().line("Cannot verify " + each.name() + ": the agent does not respond there.");
      } else {
        served.add(each);
      }
    }
    return new PortVerification(move, served);
  }

  private static Endpoint http(
      ConsulAgent agent, InetSocketAddress address, @Nullable SSLContext tls) {
    var api = new ConsulClient(AddressText.of(address), tls, ConsulClient.Scope.NONE);
    Test showsHost =
        () -> {
          if (api.get("catalog/node/" + ConsulClient.encode(agent.name())) == null) {
            throw new IOException("the catalog does not show the node " + agent.name());
          }
        };
    Test connects =
        () -> {
          try (var socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address, CONNECT_TIMEOUT_MILLIS);
          }
        };
    return new Endpoint(
        tls == null ? "HTTP" : "HTTPS",
        address,
        List.of(showsHost, () -> api.get("status/leader"), connects));
  }

  private static Endpoint dns(
      String protocol, InetSocketAddress address, DnsEndpoint client, String name, int type) {
    Test showsHost =
        () -> {
          Message response = client.ask(name, type);
          if (response.getSection(Section.ANSWER).isEmpty()) {
            throw new IOException(
                name + " gets " + Rcode.string(response.getRcode()) + " without a record");
          }
        };
    return new Endpoint(protocol, address, List.of(showsHost, () -> client.ask(name, type)));
  }

  private static <T> List<T> concurrently(List<Endpoint> all, Function<Endpoint, T> action) {
    return all.stream().gather(Gatherers.mapConcurrent(CONCURRENT_TESTS_MAX, action)).toList();
  }

  /// Tests the node, prints the result, and returns whether it has passed everywhere.
  boolean verify() throws IOException, InterruptedException {
    var failures = new ArrayList<String>();
    boolean hasPassed =
        move.await(
            WAIT_MAX,
            () -> {
              failures.clear();
              concurrently(endpoints, Endpoint::failure)
                  .forEach(each -> each.ifPresent(failures::add));
              return failures.isEmpty();
            });
    failures.forEach(each -> move.report().line("failed: " + each));
    if (hasPassed && !endpoints.isEmpty()) {
      move.report().line("Verified " + summary(endpoints) + ".");
    }
    return hasPassed;
  }

  /// Lists every protocol, with its first few addresses.
  static String summary(List<Endpoint> endpoints) {
    var addresses = new LinkedHashMap<String, List<String>>();
    for (Endpoint each : endpoints) {
      addresses.computeIfAbsent(each.protocol(), _ -> new ArrayList<>()).add(each.addressText());
    }
    return addresses.entrySet().stream()
        .map(each -> each.getKey() + " at " + Report.some(each.getValue()))
        .collect(Collectors.joining("; "));
  }
}
