package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.versionvector.VersionVectorView;

/// The local [SyncState] and its digest, which is recomputed only after the version vector changes.
public final class CachedSyncState {
  private final VersionVectorView view;
  private long revision = -1;
  private long digest;

  public CachedSyncState(VersionVectorView view) {
    this.view = view;
  }

  public SyncState state() {
    return new SyncState(view.snapshot());
  }

  public ActorRecords records() {
    return view.records();
  }

  /// Returns whether there are too many actors to visit all of them in each sync.
  boolean isLarge(SyncConfig.Sizes sizes) {
    return records().size() > sizes.wholeStateActorsMax();
  }

  /// Returns [SyncState#digest], which visits all actors.
  public long digest() {
    if (revision != view.revision()) {
      revision = view.revision();
      digest = state().digest();
    }
    return digest;
  }

  /// Returns [SyncMessage.Start#recordsHash].
  long recordsHash() {
    return records().digest().hash() | 1;
  }

  public ActorVersions get(ActorId actor) {
    return view.get(actor);
  }
}
