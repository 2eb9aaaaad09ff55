package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.store.Commit;
import dev.verdigris.time.HybridClock;
import java.util.List;
import java.util.SortedMap;

/// Observes a simulation without affecting it. The default methods do nothing.
interface SimObserver {
  /// Called when a process has handled its start.
  default void started(SimProcess process, HybridClock clock) {}

  /// Called before the process of a host ends.
  default void ending(SimHost host) {}

  /// Called before a process handles an input.
  default void onInput(SimHost host, Input input) {}

  /// Called before a process performs an effect.
  default void onEffect(SimHost host, Effect effect) {}

  /// Called with the whole of a local transaction, before [#committed].
  default void produced(SimHost host, Commit commit, List<Changeset.Full> chunks) {}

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
