package dev.verdigris.crr.versions;

import dev.verdigris.model.Changeset;
import java.util.Collection;

/// Receives changesets in the order in which they are read.
@FunctionalInterface
public interface ChunkSink {
  void accept(Changeset changeset);

  /// Returns the target chunk size in bytes for the next page of a large transaction. A chunk ends
  /// with the row that reaches it.
  default int chunkBytes() {
    return Chunks.TARGET_BYTES;
  }

  /// Returns a sink with the same chunk size that collects changesets in `page`.
  default ChunkSink into(Collection<? super Changeset> page) {
    int bytes = chunkBytes();
    return new ChunkSink() {
      @Override
      public void accept(Changeset changeset) {
        page.add(changeset);
      }

      @Override
      public int chunkBytes() {
        return bytes;
      }
    };
  }
}
