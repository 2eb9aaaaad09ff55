package dev.verdigris.component.sockets;

import dev.verdigris.node.status.NodeProblem;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Creates the [AddressSet]s of one actor's listeners, and collects their problems. Thread-safe.
public final class SocketBinder {
  private final SocketStore store;
  private final FreezeDetector pauses = new FreezeDetector();
  private final List<AddressSet> sets = new CopyOnWriteArrayList<>();

  public SocketBinder(SocketStore store) {
    this.store = store;
  }

  /// Returns a binder whose sockets close with their listeners.
  public static SocketBinder withoutStore() {
    return new SocketBinder(SocketStore.NONE);
  }

  public SocketStore store() {
    return store;
  }

  public FreezeDetector pauses() {
    return pauses;
  }

  /// Listens on each address, now or as soon as this host has it.
  ///
  /// @param listener the listener's name in messages, such as `DNS`
  /// @throws IOException if an address of this host cannot be bound; none is left open
  public AddressSet listen(
      String listener, List<InetSocketAddress> addresses, AddressSet.Opener opener)
      throws IOException {
    var set = new AddressSet(listener, opener, sets::remove);
    set.update(addresses);
    sets.add(set);
    return set;
  }

  /// Returns a problem for each address that a listener waits for. Does not block.
  public List<NodeProblem> problems() {
    return sets.stream().flatMap(set -> set.problems().stream()).toList();
  }
}
