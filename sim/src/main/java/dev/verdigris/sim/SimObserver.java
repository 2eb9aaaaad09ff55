package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.store.Commit;
import java.util.SortedMap;

/// Observes a simulation without affecting it. The default methods do nothing.
interface SimObserver {
  SimObserver NONE = new SimObserver() {};

  /// Called when a local transaction has committed.
  default void committed(SimHost host, Commit commit) {}

  /// Called when a batch of remote changes has committed.
  default void applied(SimHost host, SortedMap<ActorId, ActorVersions> updated) {}

  /// Called when a message is sent. The destination may be down.
  default void sent(SimHost from, int to, Message message) {}

  /// Called when a message arrives at a process.
  default void received(SimHost at, Message message) {}

  default void sent(SimHost from, SyncMessage message) {}

  default void onEvent(SimHost host, Event event) {}
}
