package dev.verdigris.node.transport;

import dev.verdigris.model.NodeAddress;
import dev.verdigris.node.lifecycle.NodeException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Between the addresses of `core`, which are plain values, and those of sockets.
public final class Addresses {
  private Addresses() {}

  /// @param address resolved
  public static NodeAddress of(InetSocketAddress address) {
    return NodeAddress.of(address.getAddress().getAddress(), address.getPort());
  }

  /// The address that peers are told of a node that listens on all and was given none to tell:
  /// the one they can mean. Of an IPv6 wildcard the IPv6 address, if there is any.
  ///
  /// @param all of this host
  /// @throws NodeException if there are several, or none
  static InetAddress told(InetAddress wildcard, Set<InetAddress> all) throws NodeException {
    List<InetAddress> outside =
        all.stream()
            .filter(each -> !each.isLoopbackAddress() && !each.isLinkLocalAddress())
            .toList();
    List<InetAddress> alike =
        outside.stream().filter(each -> each.getClass() == wildcard.getClass()).toList();
    List<InetAddress> candidates =
        alike.isEmpty() && wildcard instanceof Inet6Address ? outside : alike;
    return switch (candidates.size()) {
      case 0 ->
          throw new NodeException(
              "gossip.bind_addr stands for every address of this"
                  + " host, which has none yet that peers reach: start the node once the network"
                  + " is up, or set gossip.external_addr");
      case 1 -> candidates.getFirst();
      default ->
          throw new NodeException(
              "gossip.bind_addr stands for every address of this"
                  + " host, and peers must be told one: set gossip.external_addr to that which"
                  + " they reach, of "
                  + candidates.stream()
                      .map(InetAddress::getHostAddress)
                      .collect(Collectors.joining(", ")));
    };
  }

  public static InetSocketAddress socket(NodeAddress address) {
    try {
      return new InetSocketAddress(InetAddress.getByAddress(address.ip()), address.port());
    } catch (UnknownHostException impossible) {
      throw new AssertionError("4 or 16 bytes are an address", impossible);
    }
  }
}
