package dev.verdigris.cli.service;

import dev.verdigris.component.sockets.SocketStore;
import dev.verdigris.concurrent.TaskThread;
import java.io.File;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/// Keeps listening sockets in systemd's file descriptor store, which passes them to the next process as
/// specified in sd_listen_fds(3). Thread-safe.
///
/// Java cannot create a channel for a descriptor. So a new channel is bound to any free port, and its
/// descriptor is then made to refer to the kept socket.
final class DescriptorStore implements SocketStore {
  private static final System.Logger LOG = System.getLogger(DescriptorStore.class.getName());
  private static final int FIRST_PASSED_DESCRIPTOR = 3;

  /// systemd closes a released socket asynchronously, and its port is in use until then.
  private static final Duration RELEASE_WAIT_MAX = Duration.ofSeconds(2);

  private static final Duration RELEASE_POLL_INTERVAL = Duration.ofMillis(10);

  /// A socket is released when this many polls in a row have found it unused.
  private static final int UNUSED_POLLS_MAX = 4;

  /// This process's own descriptor of a socket, which outlives the channels.
  ///
  /// @param channel the last channel that has used the socket; null if it was inherited
  /// @param unusedPolls how often it was found unused since then
  private record Kept(int descriptor, @Nullable NetworkChannel channel, int unusedPolls) {
    Kept(int descriptor, @Nullable NetworkChannel channel) {
      this(descriptor, channel, 0);
    }

    Kept polled() {
      return isUnused() ? new Kept(descriptor, channel, unusedPolls + 1) : this;
    }

    boolean isUnused() {
      return channel == null || !channel.isOpen();
    }
  }

  private final ObjIntConsumer<String> notify;
  private final RuntimeMarkers markers;

  /// The sockets by their names in the store, such as `udp-8600-127.0.0.1`.
  private final Map<String, Kept> sockets = new HashMap<>();

  /// Until this time, systemd may still have a socket that was released.
  private long releaseDeadlineNanos = System.nanoTime();

  /// @param notify sends a notification with a descriptor, or with [HostCalls#NONE]
  DescriptorStore(
      Map<String, String> environment, ObjIntConsumer<String> notify, RuntimeMarkers markers) {
    this.markers = markers;
    this.notify = notify;
    if (String.valueOf(ProcessHandle.current().pid()).equals(environment.get("LISTEN_PID"))) {
      String[] names = environment.getOrDefault("LISTEN_FDNAMES", "").split(":", -1);
      for (int i = 0; i < names.length; i++) {
        if (names[i].startsWith("udp-") || names[i].startsWith("tcp-")) {
          sockets.put(names[i], new Kept(FIRST_PASSED_DESCRIPTOR + i, null));
          markers.create(names[i]);
        }
      }
    }
  }

  @Override
  public synchronized InetSocketAddress bind(NetworkChannel channel, InetSocketAddress address)
      throws IOException {
    if (address.getPort() == 0) {
      return SocketStore.NONE.bind(channel, address);
    }
    String prefix =
        (channel instanceof DatagramChannel ? "udp-" : "tcp-") + address.getPort() + "-";
    String name = prefix + hostPart(address);
    Kept kept = sockets.get(name);
    if (kept != null && kept.isUnused()) {
      InetSocketAddress bound = adopt(channel, address, kept.descriptor());
      sockets.put(name, new Kept(kept.descriptor(), channel));
      return bound;
    }
    InetSocketAddress bound;
    try {
      bound = SocketStore.NONE.bind(channel, address);
    } catch (BindException _) {
      // A kept socket is in the way if the configuration has changed to or from a wildcard address.
      var _ = releaseUnused((each, _) -> each.startsWith(prefix));
      bound = bindAfterRelease(channel, address);
    }
    keep(name, channel);
    return bound;
  }

  @Override
  public synchronized void releaseUnused() {
    var _ = releaseUnused((_, _) -> true);
  }

  @Override
  public synchronized void releaseUnusedAt(InetSocketAddress address) {
    String suffix = "-" + address.getPort() + "-" + hostPart(address);
    var _ = releaseUnused((name, _) -> name.endsWith(suffix));
  }

  /// A name in the store cannot contain a colon.
  private static String hostPart(InetSocketAddress address) {
    return address.getAddress().getHostAddress().replace(':', '_');
  }

  /// Starts a thread that releases each socket that stays unused for about `holdMax`, as when a start
  /// or a restart as a new actor waits for the disk.
  void limitHoldTo(Duration holdMax) {
    Duration interval = holdMax.dividedBy(UNUSED_POLLS_MAX);
    var thread = new TaskThread(Thread.ofPlatform().daemon().name("kept-sockets"));
    var _ = thread.repeat(interval, interval, this::poll);
  }

  private void poll() {
    if (releaseExpired()) {
      LOG.log(
          Level.WARNING, "released the kept sockets; clients are refused until the node serves");
    }
  }

  private synchronized boolean releaseExpired() {
    sockets.replaceAll((_, kept) -> kept.polled());
    return releaseUnused((_, kept) -> kept.unusedPolls() >= UNUSED_POLLS_MAX);
  }

  private boolean releaseUnused(BiPredicate<String, Kept> filter) {
    var unused = new HashMap<>(sockets);
    unused
        .entrySet()
        .removeIf(
            each -> !each.getValue().isUnused() || !filter.test(each.getKey(), each.getValue()));
    unused.forEach((name, kept) -> {
      notify.accept("FDSTOREREMOVE=1\nFDNAME=" + name, HostCalls.NONE);
      HostCalls.close(kept.descriptor());
      sockets.remove(name);
      markers.delete(name);
      releaseDeadlineNanos = System.nanoTime() + RELEASE_WAIT_MAX.toNanos();
    });
    return !unused.isEmpty();
  }

  private void keep(String name, NetworkChannel channel) throws IOException {
    int copy = HostCalls.duplicate(descriptorOf(channel));
    if (copy != HostCalls.NONE) { // Without /proc, the socket works but is not kept.
      sockets.put(name, new Kept(copy, channel));
      markers.create(name);
      notify.accept("FDSTORE=1\nFDNAME=" + name, copy);
    }
  }

  private static InetSocketAddress adopt(
      NetworkChannel channel, InetSocketAddress address, int kept) throws IOException {
    InetSocketAddress placeholder =
        SocketStore.NONE.bind(channel, new InetSocketAddress(address.getAddress(), 0));
    int own = descriptorOf(channel);
    if (HostCalls.addressFamily(own) != HostCalls.addressFamily(kept)
        || !HostCalls.duplicateTo(kept, own)) {
      throw new IOException(
          "the socket that systemd has kept cannot be used, as after IPv6 was turned on or off");
    }
    return new InetSocketAddress(placeholder.getAddress(), address.getPort());
  }

  private InetSocketAddress bindAfterRelease(NetworkChannel channel, InetSocketAddress address)
      throws IOException {
    while (true) {
      try {
        return SocketStore.NONE.bind(channel, address);
      } catch (BindException conflict) {
        if (System.nanoTime() - releaseDeadlineNanos > 0) {
          throw conflict;
        }
        LockSupport.parkNanos(RELEASE_POLL_INTERVAL.toNanos());
      }
    }
  }

  /// Returns the descriptor of a bound channel, which Java does not reveal, or [HostCalls#NONE].
  private static int descriptorOf(NetworkChannel channel) throws IOException {
    for (String entry :
        Objects.requireNonNullElse(new File("/proc/self/fd").list(), new String[0])) {
      int descriptor = Integer.parseInt(entry);
      boolean hasSameKind =
          channel instanceof DatagramChannel
              ? HostCalls.isDatagramSocket(descriptor)
              : HostCalls.isListeningSocket(descriptor);
      if (hasSameKind && channel.getLocalAddress().equals(HostCalls.localAddress(descriptor))) {
        return descriptor;
      }
    }
    return HostCalls.NONE;
  }
}
