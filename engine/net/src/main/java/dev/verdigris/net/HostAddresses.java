package dev.verdigris.net;

import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The addresses of this host at which peers can dial it. Any thread.
public final class HostAddresses {
  private HostAddresses() {}

  /// Those of all interfaces that are up, now. Link-local ones of IPv6 are left out: they mean
  /// nothing without the name of an interface, which differs from host to host.
  ///
  /// @throws SocketException if the system does not tell
  public static Set<InetAddress> now() throws SocketException {
    var found = new LinkedHashSet<InetAddress>();
    for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
      if (isUp(each)) {
        each.inetAddresses()
            .filter(HostAddresses::canBeTold)
            .map(HostAddresses::withoutInterface)
            .forEach(found::add);
      }
    }
    return found;
  }

  /// As [#now], and `another` if we can listen there although no interface names it: so it is
  /// with a route of the type `local`, and for all of 127.0.0.0/8.
  static Set<InetAddress> nowAnd(@Nullable InetAddress another) throws SocketException {
    Set<InetAddress> found = now();
    if (another != null && !found.contains(another) && isOurs(another)) {
      found.add(another);
    }
    return found;
  }

  private static boolean isOurs(InetAddress address) {
    try (var _ = new DatagramSocket(new InetSocketAddress(address, 0))) {
      return true;
    } catch (SocketException _) {
      return false;
    }
  }

  private static boolean isUp(NetworkInterface each) {
    try {
      return each.isUp();
    } catch (SocketException _) {
      return false; // it has gone since it was listed
    }
  }

  private static boolean canBeTold(InetAddress address) {
    return address.getAddress().length == 4 || !address.isLinkLocalAddress();
  }

  private static InetAddress withoutInterface(InetAddress address) {
    try {
      return InetAddress.getByAddress(address.getAddress());
    } catch (UnknownHostException impossible) {
      throw new AssertionError("4 or 16 bytes are an address", impossible);
    }
  }
}
