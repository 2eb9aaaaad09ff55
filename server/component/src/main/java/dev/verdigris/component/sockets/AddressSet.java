package dev.verdigris.component.sockets;

import dev.verdigris.net.FailureReason;
import dev.verdigris.net.HostAddresses;
import dev.verdigris.net.tls.IpText;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.node.status.ProblemCode;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The addresses of one listener. An address that this host does not have, such as that of a container
/// bridge during boot, is a problem of the node until it appears and is bound. Thread-safe.
public final class AddressSet implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger("dev.verdigris.agent.AddressSet");

  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  /// Starts to serve at one address. It may be called on a virtual thread.
  @FunctionalInterface
  public interface Opener {
    /// @throws IOException with a message for the operator
    Open open(InetSocketAddress address) throws IOException;
  }

  /// What serves at one address.
  ///
  /// @param address with its actual port
  /// @param close returns when the address is free
  public record Open(InetSocketAddress address, Runnable close) {}

  /// A configured address, which either is open or has a problem. Written under the set's lock.
  private static final class Slot {
    final InetSocketAddress configured;
    volatile @Nullable Open open;
    volatile @Nullable NodeProblem problem;

    Slot(InetSocketAddress configured) {
      this.configured = configured;
    }

    void close() {
      Open current = open;
      open = null;
      if (current != null) {
        current.close().run();
      }
    }
  }

  private final String listener;
  private final Opener opener;
  private final Consumer<AddressSet> onClose;
  private volatile List<Slot> slots = List.of();
  private boolean isRetrying; // guarded by this

  AddressSet(String listener, Opener opener, Consumer<AddressSet> onClose) {
    this.listener = listener;
    this.opener = opener;
    this.onClose = onClose;
  }

  /// Listens on exactly these addresses. Those that stay are not interrupted.
  ///
  /// @throws IOException if an address of this host cannot be bound; the previous ones then apply
  public synchronized void update(List<InetSocketAddress> addresses) throws IOException {
    var removed = new ArrayList<>(slots);
    var added = new ArrayList<Slot>();
    var next = new ArrayList<Slot>();
    for (InetSocketAddress address : addresses) {
      Slot slot =
          removed.stream()
              .filter(each -> each.configured.equals(address))
              .findFirst()
              .orElseGet(() -> new Slot(address));
      if (!removed.remove(slot)) {
        added.add(slot);
      }
      next.add(slot);
    }
    removed.forEach(Slot::close); // first, because a wildcard address conflicts with the others
    try {
      for (Slot slot : added) {
        open(slot);
      }
      slots = List.copyOf(next);
    } catch (IOException failure) {
      added.forEach(Slot::close);
      removed.forEach(this::tryToOpen);
      throw failure;
    } finally {
      if (!isRetrying && !problems().isEmpty()) {
        isRetrying = true;
        Thread.ofVirtual().name("listener-retry").start(this::retryUntilOpen);
      }
    }
  }

  /// Returns the bound addresses, with their actual ports, in the configured order.
  public List<InetSocketAddress> bound() {
    return slots.stream().flatMap(slot -> Stream.ofNullable(slot.open)).map(Open::address).toList();
  }

  @Override
  public synchronized void close() {
    slots.forEach(Slot::close);
    slots = List.of();
    onClose.accept(this);
  }

  List<NodeProblem> problems() {
    return slots.stream().flatMap(slot -> Stream.ofNullable(slot.problem)).toList();
  }

  private void open(Slot slot) throws IOException {
    InetAddress host = slot.configured.getAddress();
    if (host.isAnyLocalAddress() || HostAddresses.isBindable(host)) {
      slot.open = opener.open(slot.configured);
      slot.problem = null;
    } else {
      report(
          slot,
          "this host does not have the address %s, so %s waits to listen on its port %d; create the"
                  .formatted(IpText.of(host), listener, slot.configured.getPort())
              + " interface, or correct the configuration");
    }
  }

  private void tryToOpen(Slot slot) {
    try {
      open(slot);
      if (slot.problem == null) {
        LOG.log(Level.INFO, "listening listener={0} address={1}", listener, slot.configured);
      }
    } catch (IOException failure) {
      report(slot, FailureReason.of(failure));
    }
  }

  private static void report(Slot slot, String message) {
    NodeProblem previous = slot.problem;
    if (previous == null || !previous.message().equals(message)) {
      Instant since = previous == null ? Instant.now() : previous.since();
      slot.problem = new NodeProblem(ProblemCode.ADDRESS_UNAVAILABLE, since, message);
      LOG.log(Level.WARNING, "cannot listen yet, will retry reason={0}", message);
    }
  }

  private void retryUntilOpen() {
    try {
      do {
        Thread.sleep(RETRY_INTERVAL);
      } while (retry());
    } catch (InterruptedException _) {
      // No code interrupts this thread.
    }
  }

  /// Returns whether an address is still not open.
  private synchronized boolean retry() {
    slots.stream().filter(slot -> slot.problem != null).forEach(this::tryToOpen);
    isRetrying = !problems().isEmpty();
    return isRetrying;
  }
}
