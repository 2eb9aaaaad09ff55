package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.versionvector.VersionVectorView;
import java.util.SortedMap;
import java.util.TreeMap;

/// Our own [SyncState] and its digest, computed anew only after the books have moved.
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
      // An actor of which nothing is held must not make equal replicas look different.
      SortedMap<ActorId, ActorVersions> books = view.books();
      books.values().removeIf(book -> book.head().value() == 0);
      state = new SyncState(books);
      digest = state.digest();
    }
  }
}
