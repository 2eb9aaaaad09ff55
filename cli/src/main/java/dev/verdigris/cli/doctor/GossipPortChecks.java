package dev.verdigris.cli.doctor;

import dev.verdigris.admin.HostReply;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import jdk.net.ExtendedSocketOptions;

/// Finds the running members whose gossip port this host cannot reach over TCP. Gossip itself uses UDP, so
/// nothing else shows that before their agent restarts.
final class GossipPortChecks {
  /// A larger cluster is sampled.
  private static final int TESTED_MAX = 512;

  /// Long enough for one lost packet.
  private static final Duration TIMEOUT = Duration.ofMillis(2_500);

  private GossipPortChecks() {}

  static List<Finding> examine(List<HostReply> hosts) {
    return examine(hosts, GossipPortChecks::responds);
  }

  /// @param responds tests a gossip address, and may block
  static List<Finding> examine(List<HostReply> hosts, Predicate<String> responds) {
    var running = new ArrayList<>(hosts);
    running.removeIf(host ->
        host.isSelf() || !host.agent().equals("alive") || host.state().equals("unreachable"));
    Collections.shuffle(running);
    List<HostReply> tested = running.stream().limit(TESTED_MAX).toList();
    List<CompletableFuture<Boolean>> results;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      results =
          tested.stream()
              .map(host ->
                  CompletableFuture.supplyAsync(() -> responds.test(host.address()), threads))
              .toList();
    }
    var blocked = new ArrayList<String>();
    for (int i = 0; i < tested.size(); i++) {
      if (!results.get(i).join()) {
        blocked.add(new HostNames(List.of(tested.get(i))).at(tested.get(i).address()));
      }
    }
    Collections.sort(blocked);
    return blocked.isEmpty() ? List.of() : List.of(finding(blocked));
  }

  private static Finding finding(List<String> blocked) {
    return Finding.fault(
        "TCP connections from this host get no response at the gossip port of "
            + Finding.count(blocked.size(), "running member", "running members")
            + ": "
            + Finding.some(blocked),
        "allow TCP as well as UDP to the gossip port; otherwise such a host leaves all routes"
            + " whenever its agent restarts");
  }

  /// A refusal counts, as in the agent's own test of a host.
  static boolean responds(String address) {
    int colon = address.lastIndexOf(':');
    InetAddress ip = InetAddress.ofLiteral(address.substring(0, colon));
    try (var socket = new Socket(Proxy.NO_PROXY)) {
      // Linux then resets the connection before the peer accepts it, so the peer logs nothing.
      if (socket.supportedOptions().contains(ExtendedSocketOptions.TCP_QUICKACK)) {
        socket.setOption(ExtendedSocketOptions.TCP_QUICKACK, false);
        socket.setSoLinger(true, 0);
      }
      int port = Integer.parseInt(address.substring(colon + 1));
      socket.connect(new InetSocketAddress(ip, port), (int) TIMEOUT.toMillis());
      return true;
    } catch (ConnectException _) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
