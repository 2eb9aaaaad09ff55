package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.versionvector.VersionVectorView;
import java.util.SortedMap;
import java.util.TreeMap;

/// The local [SyncState] and its digest, recomputed only after the version vector changes.
public final class CachedSyncState {
  private final VersionVectorView view;
  private long revision = -1;
  private SyncState state = new SyncState(new TreeMap<>());
  private long digest;

  public CachedSyncState(VersionVectorView view) {
    this.view = view;
  }

  public SyncState state() {
    refresh();
    return state;
  }

  public long digest() {
    refresh();
    return digest;
  }

  public ActorVersions get(ActorId actor) {
    return view.get(actor);
  }

  private void refresh() {
    if (revision != view.revision()) {
      revision = view.revision();
      // An actor without versions must not make equal replicas appear different.
      SortedMap<ActorId, ActorVersions> versionsByActor = view.snapshot();
      versionsByActor.values().removeIf(actorVersions -> actorVersions.head().value() == 0);
      state = new SyncState(versionsByActor);
      digest = state.digest();
    }
  }
}
