package dev.verdigris.discovery.dns;

import dev.verdigris.component.sockets.AddressSet;
import dev.verdigris.listener.ListeningChannels;
import dev.verdigris.net.HostAddresses;
import dev.verdigris.net.Listeners;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioDatagramChannel;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Opens the UDP sockets of a DNS address. Thread-safe.
///
/// A resolver discards a response from another address than it has queried, so a wildcard address
/// gets a socket for each address of the host. The wildcard socket stays open beside them: the first
/// container of a new network must not be refused until the next poll finds its bridge.
final class UdpSockets implements Listeners.Binder {
  /// Clients use these addresses although no interface lists them: that of the host's name on Debian,
  /// and that of systemd-resolved, which stays in `resolv.conf` when another server replaces it.
  private static final List<InetAddress> LOOPBACK_ALIASES =
      List.of(InetAddress.ofLiteral("127.0.1.1"), InetAddress.ofLiteral("127.0.0.53"));

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  private final ListeningChannels channels;
  private final Supplier<Bootstrap> bootstraps;

  /// @param bootstraps creates the options and the handler of one socket
  UdpSockets(ListeningChannels channels, Supplier<Bootstrap> bootstraps) {
    this.channels = channels;
    this.bootstraps = bootstraps;
  }

  AddressSet.Open open(InetSocketAddress address) throws IOException {
    DatagramChannel socket = DatagramChannel.open();
    ListeningChannels.Bound main = register(socket, address);
    var bound = new InetSocketAddress(address.getAddress(), main.address().getPort());
    if (!address.getAddress().isAnyLocalAddress()) {
      return new AddressSet.Open(bound, main::close);
    }
    try {
      // Set only after the bind, which must fail if the port is in use, even by another node.
      socket.setOption(StandardSocketOptions.SO_REUSEPORT, true);
      Listeners others =
          Listeners.onEachAddress("discovery.dns_addr", bound, this, UdpSockets::hostAddresses);
      return new AddressSet.Open(bound, () -> close(others, main));
    } catch (IOException failure) {
      main.close();
      throw failure;
    } catch (InterruptedException _) {
      main.close();
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  @Override
  public Channel bind(InetSocketAddress address) throws IOException {
    // The store would take a failed bind for a conflict, and release the port's other kept sockets.
    if (!HostAddresses.isBindable(address.getAddress())) {
      throw new IOException("the address is not available");
    }
    DatagramChannel socket = DatagramChannel.open();
    socket.setOption(StandardSocketOptions.SO_REUSEPORT, true);
    return register(socket, address).channel();
  }

  @Override
  public void unbind(InetSocketAddress address, Channel socket) {
    var _ = socket.close().awaitUninterruptibly();
    channels.store().releaseUnusedAt(address);
  }

  private ListeningChannels.Bound register(DatagramChannel socket, InetSocketAddress address)
      throws IOException {
    return channels.open(bootstraps.get(), socket, NioDatagramChannel::new, address);
  }

  private static Set<InetAddress> hostAddresses() throws SocketException {
    var all = new LinkedHashSet<>(LOOPBACK_ALIASES);
    all.addAll(HostAddresses.assigned());
    return all;
  }

  private static void close(Listeners others, ListeningChannels.Bound main) {
    try {
      others.close(CLOSE_TIMEOUT);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      main.close();
    }
  }
}
