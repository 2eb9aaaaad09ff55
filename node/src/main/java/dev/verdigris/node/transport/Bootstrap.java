package dev.verdigris.node.transport;

import dev.verdigris.model.NodeAddress;
import dev.verdigris.node.settings.BootstrapPeer;
import dev.verdigris.protocol.Input;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Turns the configured bootstrap peers into addresses. Blocks on resolvers, so it runs on a
/// virtual thread.
///
/// Differs from upstream: an entry that does not resolve leaves the others as they are, where
/// upstream gives up the whole list.
public final class Bootstrap {
  /// Addresses taken from all entries together; what is beyond is left out with a warning.
  static final int ADDRESSES_MAX = 1_024;

  private static final System.Logger LOG = System.getLogger(Bootstrap.class.getName());

  private final InetSocketAddress self;
  private volatile List<String> peers;

  /// @param peers each as [BootstrapPeer] reads it
  /// @param self our own address, which is left out, as are addresses of the other IP family
  public Bootstrap(List<String> peers, InetSocketAddress self) {
    this.peers = peers;
    this.self = self;
  }

  /// Asks others from now on.
  public void use(List<String> others) {
    peers = others;
  }

  /// What resolves now, each address once, and of every other peer why it gives none. One that
  /// gives only our own address is in neither.
  public Input.BootstrapResolved resolve() {
    var found = new LinkedHashSet<NodeAddress>();
    var unresolved = new TreeMap<String, String>();
    for (String peer : peers) {
      try {
        List<InetSocketAddress> all = resolve(BootstrapPeer.parse(peer));
        List<InetSocketAddress> ours =
            all.stream().filter(address -> isOfOurFamily(address.getAddress())).toList();
        if (ours.isEmpty()) {
          unresolved.put(
              peer, "gives no " + family() + " address, as ours is (" + Addresses.of(self) + ")");
        }
        ours.stream()
            .filter(address -> !address.equals(self))
            .forEach(address -> found.add(Addresses.of(address)));
      } catch (UnknownHostException unknown) {
        unresolved.put(peer, "does not resolve (" + unknown.getMessage() + ")");
      } catch (IllegalArgumentException malformed) {
        unresolved.put(peer, "makes no sense (" + malformed.getMessage() + ")");
      }
    }
    if (found.size() > ADDRESSES_MAX) {
      LOG.log(
          System.Logger.Level.WARNING,
          "bootstrap peers resolve to too many addresses found={0,number,#}" + " used={1,number,#}",
          found.size(),
          ADDRESSES_MAX);
    }
    return new Input.BootstrapResolved(found.stream().limit(ADDRESSES_MAX).toList(), unresolved);
  }

  private List<InetSocketAddress> resolve(BootstrapPeer peer) throws UnknownHostException {
    if (!peer.isService()) {
      return addresses(peer.host(), peer.port(), peer.resolver());
    }
    var addresses = new ArrayList<InetSocketAddress>();
    UnknownHostException unknown = null;
    for (DnsQuery.Place place : DnsQuery.places(peer.host(), peer.resolver())) {
      try {
        addresses.addAll(addresses(place.host(), place.port(), peer.resolver()));
      } catch (UnknownHostException one) {
        unknown = one;
      }
    }
    if (addresses.isEmpty() && unknown != null) {
      throw unknown;
    }
    return addresses;
  }

  private List<InetSocketAddress> addresses(
      String host, int port, @Nullable InetSocketAddress resolver) throws UnknownHostException {
    List<InetAddress> ips =
        resolver == null || isLiteral(host)
            ? List.of(InetAddress.getAllByName(host))
            : DnsQuery.addresses(host, resolver, self.getAddress());
    return ips.stream().map(ip -> new InetSocketAddress(ip, port)).toList();
  }

  private boolean isOfOurFamily(InetAddress ip) {
    return ip.getClass() == self.getAddress().getClass();
  }

  private String family() {
    return self.getAddress() instanceof Inet4Address ? "IPv4" : "IPv6";
  }

  private static boolean isLiteral(String host) {
    try {
      InetAddress.ofLiteral(host);
      return true;
    } catch (IllegalArgumentException _) {
      return false;
    }
  }
}
