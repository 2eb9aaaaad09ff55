package dev.verdigris.node.transport;

import dev.verdigris.model.NodeAddress;
import dev.verdigris.net.tls.IpText;
import dev.verdigris.node.lifecycle.NodeException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Converts between socket addresses and the plain address values of `core`.
public final class Addresses {
  private Addresses() {}

  /// @param address must be resolved
  public static NodeAddress of(InetSocketAddress address) {
    return NodeAddress.of(address.getAddress().getAddress(), address.getPort());
  }

  /// Selects the address to advertise for a node that listens on a wildcard address and has no
  /// external address configured. This is the host's only address that is neither loopback nor
  /// link-local. For an IPv6 wildcard, IPv6 addresses are preferred.
  ///
  /// @param hostAddresses all addresses of this host
  /// @throws NodeException if there is not exactly one candidate
  static InetAddress selectAdvertised(InetAddress wildcard, Set<InetAddress> hostAddresses)
      throws NodeException {
    List<InetAddress> routable =
        hostAddresses.stream()
            .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
            .toList();
    List<InetAddress> sameFamily =
        routable.stream().filter(address -> address.getClass() == wildcard.getClass()).toList();
    List<InetAddress> candidates =
        sameFamily.isEmpty() && wildcard instanceof Inet6Address ? routable : sameFamily;
    return switch (candidates.size()) {
      case 0 ->
          throw new NodeException(
              "gossip.bind_addr is a wildcard address, but this host has no address that peers can"
                  + " reach yet; start the node once the network is up, or set"
                  + " gossip.external_addr");
      case 1 -> candidates.getFirst();
      default ->
          throw new NodeException(
              "gossip.bind_addr is a wildcard address, and this host has several addresses; set"
                  + " gossip.external_addr to the one that peers can reach: "
                  + candidates.stream().map(IpText::of).collect(Collectors.joining(", ")));
    };
  }

  public static InetSocketAddress socket(NodeAddress address) {
    try {
      return new InetSocketAddress(InetAddress.getByAddress(address.ip()), address.port());
    } catch (UnknownHostException impossible) {
      throw new AssertionError("an IP address always has 4 or 16 bytes", impossible);
    }
  }
}
