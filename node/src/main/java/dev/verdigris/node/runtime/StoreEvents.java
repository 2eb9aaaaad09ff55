package dev.verdigris.node.runtime;

import dev.verdigris.node.loop.Inbox;
import dev.verdigris.node.loop.LocalChangePublisher;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.Input;
import dev.verdigris.store.Commit;
import dev.verdigris.store.StoreListener;

/// Forwards the store's notifications to the publisher, the event loop and the reset handler.
record StoreEvents(LocalChangePublisher publisher, Inbox inbox, ActorResetHandler resets)
    implements StoreListener {
  @Override
  public void horizonRaised(GcHorizon added) {
    inbox.submit(new Input.HorizonRaised(added));
  }

  @Override
  public void committed(Commit commit) {
    publisher.committed(commit);
  }

  @Override
  public boolean wantsChanges() {
    return publisher.hasHadPeer();
  }

  @Override
  public void stopped(Throwable cause) {
    resets.storeStopped(cause);
  }
}
