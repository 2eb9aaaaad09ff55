package dev.verdigris.net;

import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds the addresses at which peers can reach this host. Thread-safe.
public final class HostAddresses {
  private HostAddresses() {}

  /// Returns the addresses of all interfaces that are up. IPv6 link-local addresses are omitted,
  /// because they need an interface name, which differs between hosts.
  ///
  /// @throws SocketException if the operating system cannot list the interfaces
  public static Set<InetAddress> current() throws SocketException {
    return ofInterfaces(HostAddresses::isUp);
  }

  /// Like [#current], but includes the interfaces that are down, such as a bridge without containers.
  public static Set<InetAddress> assigned() throws SocketException {
    return ofInterfaces(_ -> true);
  }

  private static Set<InetAddress> ofInterfaces(Predicate<NetworkInterface> filter)
      throws SocketException {
    var found = new LinkedHashSet<InetAddress>();
    for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
      if (filter.test(each)) {
        each.inetAddresses()
            .filter(HostAddresses::canBeAdvertised)
            .map(HostAddresses::withoutInterface)
            .forEach(found::add);
      }
    }
    return found;
  }

  /// Like [#current], but also returns `extra` if a socket can be bound to it although no interface
  /// lists it. That is the case with a route of type `local`, and for all of 127.0.0.0/8.
  static Set<InetAddress> currentIncluding(@Nullable InetAddress extra) throws SocketException {
    Set<InetAddress> found = current();
    if (extra != null && !found.contains(extra) && isBindable(extra)) {
      found.add(extra);
    }
    return found;
  }

  /// Returns whether a socket on this host can listen on `address`.
  public static boolean isBindable(InetAddress address) {
    try (var _ = new DatagramSocket(new InetSocketAddress(address, 0))) {
      return true;
    } catch (SocketException _) {
      return false;
    }
  }

  /// Returns the MTU of the interface that has `address`. For an address that no interface lists,
  /// such as a wildcard, it is the largest of any interface except loopback.
  static OptionalInt linkMtu(InetAddress address) {
    try {
      var own = NetworkInterface.getByInetAddress(address);
      if (own != null || address.isLoopbackAddress()) {
        return own == null ? OptionalInt.empty() : OptionalInt.of(own.getMTU());
      }
      var sizes = IntStream.builder();
      for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
        if (!each.isLoopback()) {
          sizes.add(each.getMTU());
        }
      }
      return sizes.build().max();
    } catch (SocketException _) {
      return OptionalInt.empty(); // path MTU discovery finds the size, only more slowly
    }
  }

  private static boolean isUp(NetworkInterface each) {
    try {
      return each.isUp();
    } catch (SocketException _) {
      return false; // the interface was removed after it was listed
    }
  }

  private static boolean canBeAdvertised(InetAddress address) {
    return address.getAddress().length == 4 || !address.isLinkLocalAddress();
  }

  private static InetAddress withoutInterface(InetAddress address) {
    try {
      return InetAddress.getByAddress(address.getAddress());
    } catch (UnknownHostException impossible) {
      throw new AssertionError("an address has 4 or 16 bytes", impossible);
    }
  }
}
