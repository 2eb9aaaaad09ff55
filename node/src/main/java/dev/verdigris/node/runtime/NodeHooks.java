package dev.verdigris.node.runtime;

import dev.verdigris.net.PacketFilter;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.NodeException;
import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.node.settings.NodeSettings;
import java.io.IOException;
import java.util.Optional;

/// Lets the host of a node tie its own services to the lifetime of each actor.
///
/// The methods are called for the first actor on the thread that starts the node, and for each
/// later actor on the supervisor thread. Whatever a hook adds to `resources` is closed in reverse
/// order when the actor ends, or when the rest of its start fails. An exception from a hook fails
/// the start.
public interface NodeHooks {
  NodeHooks NONE = (_, _) -> {};

  /// Called when storage and the transport are open, before the event loop starts. This is the
  /// place to add a [MergeListener] that must see every merge. Protocol queries would block here.
  ///
  /// @param resources closed after the event loop has stopped
  default void prepare(NodeContext node, ShutdownStack resources)
      throws NodeException, IOException, TlsException, InterruptedException {}

  /// Called when the actor is running.
  ///
  /// @param resources closed while the actor is still fully usable, before it leaves the cluster
  void start(NodeContext node, ShutdownStack resources)
      throws NodeException, IOException, TlsException, InterruptedException;

  /// Called when an actor ends although only its database may have some writes, after the resources of
  /// [#start] are closed and before those of [#prepare] are. That includes every restart as a new actor.
  default void onUnconfirmedWrites(String description) {}

  /// Returns a filter for the packets from peers, with which a test injects network faults.
  default Optional<PacketFilter> packetFilter() {
    return Optional.empty();
  }

  /// Returns the settings for the next actor. Called after the previous actor has been closed.
  ///
  /// @param initial the settings that the node was started with
  default NodeSettings settingsForRestart(NodeSettings initial) {
    return initial;
  }
}
