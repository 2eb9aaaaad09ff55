package dev.verdigris.node.runtime;

import dev.verdigris.fork.Reissuer;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.VersionRange;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.loop.Inbox;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Need;
import dev.verdigris.store.Replication;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Executes an [Effect.Reissue] on a thread of its own. It merges one version at a time, so that
/// other writes interleave and memory use stays bounded.
record ReissueTask(Effect.Reissue effect, Replication store, Inbox inbox) implements Runnable {
  private static final System.Logger LOG = System.getLogger("verdigris.cluster");

  @Override
  public void run() {
    try {
      inbox.submit(new Input.Reissued(true, reissue()));
    } catch (RuntimeException failure) {
      LOG.log(
          Level.WARNING,
          "cannot reissue the transactions of a forked actor; will retry reason={0}",
          FailureReason.of(failure));
      inbox.submit(new Input.Reissued(false, null));
    }
  }

  /// Returns the last chunk of the new versions, or null if there is none.
  private Changeset.@Nullable Full reissue() {
    var reissuer = new Reissuer(effect.newActor(), this::merge);
    store.read(effect.contested(), reissuer::add);
    DbVersion head = reissuer.finish();
    List<Long> markers = store.missingMarkers(effect.forked(), effect.allContested());
    if (!markers.isEmpty()) {
      DirectMerge.run(store, inbox, reissuer.markers(markers));
    }
    if (head.value() == 0) {
      return null;
    }
    LOG.log(
        Level.INFO,
        "reissued the transactions of a forked actor actor={0} new_actor={1} versions={2}",
        effect.forked(),
        effect.newActor(),
        head);
    var lastChunk = new AtomicReference<Changeset.@Nullable Full>();
    store.read(
        List.of(new Need.Whole(effect.newActor(), VersionRange.single(head))),
        changeset -> lastChunk.set(changeset instanceof Changeset.Full chunk ? chunk : null));
    return lastChunk.get();
  }

  private void merge(Changeset.Full version) {
    DirectMerge.run(store, inbox, new Effect.Apply(List.of(version)));
  }
}
