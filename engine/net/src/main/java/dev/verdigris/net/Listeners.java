package dev.verdigris.net;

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

/// The sockets on which peers dial us: one, or if we listen on all addresses, one for each.
///
/// A single socket for all of them could not say at which one a packet has come. Its answer would
/// leave from the address that the kernel prefers, and a peer that has dialled another one drops
/// it. See `docs/adr/0035-a-socket-for-each-address.md`.
///
/// Addresses that come and go are noticed by a thread of its own. Any thread may call.
@SuppressWarnings("FutureReturnValueIgnored") // that a socket cannot be closed changes nothing
final class Listeners {
  /// How often the addresses are looked at. Bounds how long a new one is not answered at.
  static final Duration PERIOD = Duration.ofSeconds(5);

  /// More are left out, and the log says so.
  static final int SOCKETS_MAX = 256;

  private static final System.Logger LOG = System.getLogger(Listeners.class.getName());

  /// Opens a socket and what listens on it.
  interface Binder {
    Channel bind(InetSocketAddress address) throws IOException, InterruptedException;
  }

  /// The addresses of this host.
  interface Host {
    Set<InetAddress> addresses() throws SocketException;
  }

  private final InetSocketAddress address;
  private final Binder binder;
  private final Host host;
  private final Map<InetAddress, Channel> open = new HashMap<>();
  private boolean started;
  private boolean toldOfTooMany;
  private @Nullable Thread watch;

  private Listeners(InetSocketAddress address, Binder binder, Host host) {
    this.address = address;
    this.binder = binder;
    this.host = host;
  }

  /// @param host looked at now and then if `address` stands for all of its addresses
  /// @throws IOException if the port is taken or the address is not ours
  static Listeners open(InetSocketAddress address, Binder binder, Host host)
      throws IOException, InterruptedException {
    if (!address.getAddress().isAnyLocalAddress()) {
      Channel only = binder.bind(address);
      var listeners = new Listeners((InetSocketAddress) only.localAddress(), binder, host);
      listeners.open.put(address.getAddress(), only);
      return listeners;
    }
    var listeners = new Listeners(withFreePort(address), binder, host);
    listeners.look();
    if (listeners.open.isEmpty()) {
      throw new IOException("cannot bind UDP " + address + ": this host has no address");
    }
    listeners.started = true;
    listeners.watch = Thread.ofVirtual().name("addresses").start(listeners::watch);
    return listeners;
  }

  /// Fails if anyone has the port at any address, and finds one if any will do.
  private static InetSocketAddress withFreePort(InetSocketAddress address) throws IOException {
    try (var probe = new DatagramSocket(address)) {
      return new InetSocketAddress(address.getAddress(), probe.getLocalPort());
    } catch (SocketException taken) {
      throw new IOException("cannot bind UDP " + address + ": " + taken.getMessage(), taken);
    }
  }

  /// As asked for, with the real port.
  InetSocketAddress address() {
    return address;
  }

  /// Does something to each socket that is open.
  synchronized void forEach(Consumer<Channel> action) {
    open.values().forEach(action);
  }

  /// Opens and closes sockets until there is one for each address that the host has now.
  synchronized void look() throws InterruptedException {
    Set<InetAddress> present = present();
    open.entrySet()
        .removeIf(
            each -> {
              boolean gone = !present.contains(each.getKey());
              if (gone) {
                each.getValue().close();
                LOG.log(
                    Level.INFO,
                    "an address of this host has gone, and with it the socket for"
                        + " peers address={0}",
                    each.getKey().getHostAddress());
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
          "peers can dial us address={0}",
          each.getHostAddress());
    } catch (IOException notYet) { // as while IPv6 looks for a twin of a new address
      LOG.log(
          Level.DEBUG,
          "peers cannot dial us yet address={0} reason={1}",
          each.getHostAddress(),
          notYet.getMessage());
    }
  }

  private Set<InetAddress> present() {
    Set<InetAddress> all;
    try {
      all = host.addresses();
    } catch (SocketException unknown) {
      LOG.log(
          Level.WARNING,
          "the addresses of this host cannot be looked at: {0}",
          unknown.getMessage());
      return Set.copyOf(open.keySet());
    }
    if (all.size() <= SOCKETS_MAX) {
      return all;
    }
    if (!toldOfTooMany) {
      toldOfTooMany = true;
      LOG.log(
          Level.WARNING,
          "peers can dial us at only {1} of this host''s {0,number,#}"
              + " addresses: name the one they dial in gossip.bind_addr",
          all.size(),
          SOCKETS_MAX);
    }
    var some = new LinkedHashSet<InetAddress>(open.keySet());
    some.retainAll(all);
    all.stream().takeWhile(_ -> some.size() < SOCKETS_MAX).forEach(some::add);
    return some;
  }

  private void watch() {
    try {
      while (true) {
        Thread.sleep(PERIOD);
        look();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // closed
    }
  }

  /// Blocks for at most `patience`.
  void close(Duration patience) throws InterruptedException {
    if (watch != null) {
      watch.interrupt();
      watch.join();
    }
    List<Channel> all;
    synchronized (this) {
      all = new ArrayList<>(open.values());
      open.clear();
    }
    long end = System.nanoTime() + patience.toNanos();
    for (Channel each : all) {
      each.close();
    }
    for (Channel each : all) {
      each.closeFuture().await(Math.max(0, end - System.nanoTime()) / 1_000_000);
    }
  }
}
