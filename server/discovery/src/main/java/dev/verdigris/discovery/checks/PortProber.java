package dev.verdigris.discovery.checks;

import dev.verdigris.healthprotocol.HealthProtocol;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import jdk.net.ExtendedSocketOptions;

/// Tests whether a port of another node's instance is open, and decides which addresses peers may use.
/// Each attempt has its own virtual thread. Thread-safe.
final class PortProber {
  /// As many as the protocol starts within one timeout. Only hanging name lookups reach this limit,
  /// at which an attempt is skipped.
  private static final int ATTEMPTS_MAX = 2_048;

  enum Result {
    ACCEPTED,
    REFUSED,
    /// The attempt timed out, a router reported the host as unreachable, or there is no address to try.
    UNANSWERED
  }

  private final Semaphore slots = new Semaphore(ATTEMPTS_MAX);

  /// Returns false if a host is known not to be probed. The addresses of a name are checked again
  /// when it is resolved.
  static boolean mayProbe(String host, boolean isOwnerOnLoopback) {
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
    return literal != null
        ? isAllowed(literal, isOwnerOnLoopback)
        : !isOwnerOnLoopback || host.equalsIgnoreCase("localhost");
  }

  /// A link-local or loopback address means something else on each host, such as a cloud's metadata
  /// service, and the wildcard address leads to loopback. A cluster on loopback is a trial on one
  /// machine, whose instances often have invented addresses, so its probes stay on that machine.
  private static boolean isAllowed(InetAddress address, boolean isOwnerOnLoopback) {
    if (address.isLinkLocalAddress()
        || address.isAnyLocalAddress()
        || address.isMulticastAddress()) {
      return false;
    }
    return address.isLoopbackAddress()
        ? isOwnerOnLoopback
        : !isOwnerOnLoopback || isOfThisMachine(address);
  }

  private static boolean isOfThisMachine(InetAddress address) {
    try {
      return NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException _) {
      return false;
    }
  }

  /// @param onResult is called on another thread
  void probe(InetSocketAddress endpoint, boolean isOwnerOnLoopback, Consumer<Result> onResult) {
    if (slots.tryAcquire()) {

      Thread.ofVirtual()
          .name("peer-probe")
          .start(() -> {
            try {
              onResult.accept(connect(endpoint, isOwnerOnLoopback));
            } finally {
              slots.release();
            }
          });
    }
  }

  /// Returns the addresses of a host that may be probed, which is none if its name cannot be resolved.
  /// Blocks for a name.
  static List<InetAddress> resolve(String host, boolean isOwnerOnLoopback) {
    try {
      InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
      List<InetAddress> all =
          literal == null ? NameResolver.resolve(host).join() : List.of(literal);
      return all.stream().filter(each -> isAllowed(each, isOwnerOnLoopback)).toList();
    } catch (CompletionException _) {
      return List.of();
    }
  }

  /// Tries the addresses of a name in order, each for its share of the timeout.
  private static Result connect(InetSocketAddress endpoint, boolean isOwnerOnLoopback) {
    Result failure = Result.UNANSWERED;
    List<InetAddress> addresses = resolve(endpoint.getHostString(), isOwnerOnLoopback);
    for (InetAddress each : addresses) {
      int timeoutMillis = (int) HealthProtocol.PROBE_TIMEOUT.toMillis() / addresses.size();
      try (var socket = new Socket(Proxy.NO_PROXY)) {
        hideFromServer(socket);
        socket.connect(new InetSocketAddress(each, endpoint.getPort()), Math.max(1, timeoutMillis));
        return Result.ACCEPTED;
      } catch (ConnectException _) {
        failure = Result.REFUSED;
      } catch (IOException _) {
        // The next address may work.
      }
    }
    return failure;
  }

  /// Makes Linux delay the last packet of the handshake, and send a reset in its place. The server then
  /// never accepts the connection, and so neither logs nor counts it.
  private static void hideFromServer(Socket socket) throws IOException {
    if (socket.supportedOptions().contains(ExtendedSocketOptions.TCP_QUICKACK)) {
      socket.setOption(ExtendedSocketOptions.TCP_QUICKACK, false);
      socket.setSoLinger(true, 0);
    }
  }
}
