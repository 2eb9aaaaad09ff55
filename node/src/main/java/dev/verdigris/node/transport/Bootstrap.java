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
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Resolves the configured bootstrap peers to addresses. DNS queries block, so this runs on a
/// virtual thread.
///
/// An entry that does not resolve has no effect on the others. Corrosion discards the whole list in
/// that case.
public final class Bootstrap {
  /// The maximum number of addresses from all entries together. Further ones are ignored with a
  /// warning.
  static final int ADDRESSES_MAX = 1_024;

  private static final System.Logger LOG = System.getLogger(Bootstrap.class.getName());

  private final InetSocketAddress self;
  private List<String> configured; // guarded by this, like the next two fields
  private Set<String> retired = Set.of();
  private List<String> substitutes = List.of();

  /// @param peers entries in the syntax of [BootstrapPeer]
  /// @param self this node's address, which is excluded, as are addresses of the other IP family
  public Bootstrap(List<String> peers, InetSocketAddress self) {
    this.configured = peers;
    this.self = self;
  }

  /// Replaces the list of bootstrap peers.
  public synchronized void setPeers(List<String> newPeers) {
    configured = newPeers;
  }

  /// Skips the entries in `gone`, and uses `others` if that leaves none.
  ///
  /// @return whether the effective peers have changed
  public synchronized boolean retire(Set<String> gone, List<String> others) {
    List<String> before = peers();
    retired = gone;
    substitutes = others;
    return !before.equals(peers());
  }

  private synchronized List<String> peers() {
    List<String> remaining = configured.stream().filter(peer -> !retired.contains(peer)).toList();
    return remaining.isEmpty() && !configured.isEmpty() ? substitutes : remaining;
  }

  /// Returns the distinct addresses that the entries currently resolve to, and the reason for each
  /// entry that yields none. An entry that resolves only to this node's address is omitted from
  /// both.
  public Input.BootstrapResolved resolve() {
    var found = new LinkedHashSet<NodeAddress>();
    var unresolved = new TreeMap<String, String>();
    for (String peer : peers()) {
      try {
        List<InetSocketAddress> resolved = resolve(BootstrapPeer.parse(peer));
        List<InetSocketAddress> sameFamily =
            resolved.stream().filter(address -> isSameFamily(address.getAddress())).toList();
        if (sameFamily.isEmpty()) {
          unresolved.put(
              peer,
              "has no "
                  + family()
                  + " address, which is required to match this node's address "
                  + Addresses.of(self));
        }
        sameFamily.stream()
            .filter(address -> !isSelf(address))
            .forEach(address -> found.add(Addresses.of(address)));
      } catch (UnknownHostException unknown) {
        unresolved.put(peer, "does not resolve (" + unknown.getMessage() + ")");
      } catch (IllegalArgumentException malformed) {
        unresolved.put(peer, "is malformed (" + malformed.getMessage() + ")");
      }
    }
    if (found.size() > ADDRESSES_MAX) {
      LOG.log(
          System.Logger.Level.WARNING,
          "bootstrap peers resolve to too many addresses; ignoring the excess found={0,number,#}"
              + " used={1,number,#}",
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
    for (DnsQuery.SrvTarget target : DnsQuery.srvTargets(peer.host(), peer.resolver())) {
      try {
        addresses.addAll(addresses(target.host(), target.port(), peer.resolver()));
      } catch (UnknownHostException failure) {
        unknown = failure;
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

  /// Debian resolves a host's own name to 127.0.1.1, where a new cluster would wait for a peer.
  private boolean isSelf(InetSocketAddress address) {
    return address.equals(self)
        || (address.equals(new InetSocketAddress("127.0.1.1", self.getPort()))
            && !self.getAddress().isLoopbackAddress());
  }

  private boolean isSameFamily(InetAddress ip) {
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
