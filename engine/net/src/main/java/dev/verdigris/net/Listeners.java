package dev.verdigris.net;

import dev.verdigris.net.tls.IpText;
import io.netty.channel.Channel;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The UDP sockets of a server: one, or one per local address if the bind address is the wildcard.
///
/// A single wildcard socket cannot report which address a packet arrived at. Its response would
/// leave from the address that the kernel prefers, and a peer that dialed another address would
/// drop it. See `docs/design/transport.md`.
///
/// A background thread detects added and removed addresses. Thread-safe.
@SuppressWarnings("FutureReturnValueIgnored") // a failure to close a socket needs no action
public final class Listeners {
  /// How often the host's addresses are polled, and so how long a new address may be unreachable.
  static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  /// Further addresses get no socket, and a warning is logged.
  static final int SOCKETS_MAX = 256;

  private static final String GOSSIP_KEY = "gossip.bind_addr";

  private static final System.Logger LOG = System.getLogger(Listeners.class.getName());

  /// Opens a socket and installs its handlers.
  public interface Binder {
    Channel bind(InetSocketAddress address) throws IOException, InterruptedException;

    /// Closes the socket of an address that the host no longer has.
    default void unbind(InetSocketAddress address, Channel socket) {
      socket.close();
    }
  }

  /// Lists the addresses of this host.
  public interface Host {
    Set<InetAddress> addresses() throws SocketException;
  }

  private final String key;
  private final InetSocketAddress address;
  private final Binder binder;
  private final Host host;
  private final Map<InetAddress, Channel> open = new HashMap<>();
  private boolean started;
  private boolean warnedOfLimit;
  private @Nullable Thread poller;

  private Listeners(String key, InetSocketAddress address, Binder binder, Host host) {
    this.key = key;
    this.address = address;
    this.binder = binder;
    this.host = host;
  }

  /// Opens the sockets of the gossip transport.
  ///
  /// @param host polled if `address` is the wildcard address
  /// @throws IOException if the port is in use or the address is not local
  static Listeners open(InetSocketAddress address, Binder binder, Host host)
      throws IOException, InterruptedException {
    if (!address.getAddress().isAnyLocalAddress()) {
      Channel only = binder.bind(address);
      var listeners =
          new Listeners(GOSSIP_KEY, (InetSocketAddress) only.localAddress(), binder, host);
      listeners.open.put(address.getAddress(), only);
      return listeners;
    }
    Listeners listeners = onEachAddress(GOSSIP_KEY, withFreePort(address), binder, host);
    if (listeners.isEmpty()) {
      listeners.close(Duration.ZERO);
      throw new IOException("cannot bind UDP " + address + ": this host has no address");
    }
    return listeners;
  }

  /// Keeps a socket open on each address of `host`. One that cannot be bound is tried at each poll.
  ///
  /// @param key the configuration key of `wildcard`, for the log
  /// @param wildcard with a port other than 0
  public static Listeners onEachAddress(
      String key, InetSocketAddress wildcard, Binder binder, Host host)
      throws InterruptedException {
    var listeners = new Listeners(key, wildcard, binder, host);
    listeners.refresh();
    listeners.started = true;
    listeners.poller = Thread.ofVirtual().name("addresses").start(listeners::pollAddresses);
    return listeners;
  }

  /// Fails if the port is in use on any address. For port 0, chooses a free one.
  private static InetSocketAddress withFreePort(InetSocketAddress address) throws IOException {
    try (var probe = new DatagramSocket(address)) {
      return new InetSocketAddress(address.getAddress(), probe.getLocalPort());
    } catch (SocketException inUse) {
      throw new IOException(
          "cannot bind UDP " + address + ": " + FailureReason.of(inUse) + "; check " + GOSSIP_KEY,
          inUse);
    }
  }

  /// Returns the configured address with the port that was actually bound.
  InetSocketAddress address() {
    return address;
  }

  /// Returns the socket that listens at `local`, or null if there is none.
  synchronized @Nullable Channel socketAt(InetAddress local) {
    return open.get(local);
  }

  private synchronized boolean isEmpty() {
    return open.isEmpty();
  }

  /// Applies `action` to each open socket.
  synchronized void forEach(Consumer<Channel> action) {
    open.values().forEach(action);
  }

  /// Opens and closes sockets until there is one for each current address of the host.
  synchronized void refresh() throws InterruptedException {
    Set<InetAddress> present = present();
    open.entrySet()
        .removeIf(each -> {
          boolean gone = !present.contains(each.getKey());
          if (gone) {
            binder.unbind(new InetSocketAddress(each.getKey(), address.getPort()), each.getValue());
            LOG.log(
                Level.INFO,
                "closed the socket of a removed address key={0} address={1}",
                key,
                IpText.of(each.getKey()));
          }
          return gone;
        });
    for (InetAddress each : present) {
      if (!open.containsKey(each)) {
        add(each);
      }
    }
  }

  private void add(InetAddress each) throws InterruptedException {
    try {
      open.put(each, binder.bind(new InetSocketAddress(each, address.getPort())));
      LOG.log(
          started ? Level.INFO : Level.DEBUG,
          "listening on a new address key={0} address={1}",
          key,
          IpText.of(each));
    } catch (IOException notYet) { // for example during IPv6 duplicate address detection
      LOG.log(
          Level.DEBUG,
          "cannot listen on a new address yet key={0} address={1} reason={2}",
          key,
          IpText.of(each),
          FailureReason.of(notYet));
    }
  }

  private Set<InetAddress> present() {
    Set<InetAddress> all;
    try {
      all = host.addresses();
    } catch (SocketException unknown) {
      LOG.log(
          Level.WARNING,
          "cannot list the addresses of this host reason={0}",
          FailureReason.of(unknown));
      return Set.copyOf(open.keySet());
    }
    if (all.size() <= SOCKETS_MAX) {
      return all;
    }
    if (!warnedOfLimit) {
      warnedOfLimit = true;
      LOG.log(
          Level.WARNING,
          "too many local addresses to listen on all addresses={0,number,#} limit={1}; set"
              + " {2} to the address that is used",
          all.size(),
          SOCKETS_MAX,
          key);
    }
    var selected = new LinkedHashSet<InetAddress>(open.keySet());
    selected.retainAll(all);
    all.stream().takeWhile(_ -> selected.size() < SOCKETS_MAX).forEach(selected::add);
    return selected;
  }

  private void pollAddresses() {
    try {
      while (true) {
        Thread.sleep(POLL_INTERVAL);
        refresh();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // closed
    }
  }

  /// Closes all sockets. Blocks for at most `timeout`.
  public void close(Duration timeout) throws InterruptedException {
    if (poller != null) {
      poller.interrupt();
      poller.join();
    }
    List<Channel> all;
    synchronized (this) {
      all = new ArrayList<>(open.values());
      open.clear();
    }
    long end = System.nanoTime() + timeout.toNanos();
    for (Channel each : all) {
      each.close();
    }
    for (Channel each : all) {
      each.closeFuture().await(Math.max(0, end - System.nanoTime()) / 1_000_000);
    }
  }
}
