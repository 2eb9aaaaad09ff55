package dev.verdigris.crr.types;

import dev.verdigris.model.Changeset;
import java.util.Collection;

/// Receives changesets in the order in which they are read.
@FunctionalInterface
public interface ChunkSink {
  /// The default chunk size. A chunk ends with the row that reaches it.
  int DEFAULT_CHUNK_BYTES = 8 * 1024;

  void accept(Changeset changeset);

  /// Returns the target chunk size in bytes for the next page of a large transaction. A chunk ends
  /// with the row that reaches it.
  default int chunkBytes() {
    return DEFAULT_CHUNK_BYTES;
  }

  /// Returns false to omit a changeset from its page. Called on the reader's thread, inside its
  /// transaction, so it must not block.
  default boolean wants(Changeset changeset) {
    return true;
  }

  /// Called when a page has been read, before its changesets are passed to [#accept].
  default void beginPage() {}

  /// Returns a sink with the same chunk size that collects the wanted changesets in `page`.
  default ChunkSink into(Collection<? super Changeset> page) {
    int bytes = chunkBytes();
    return new ChunkSink() {
      @Override
      public void accept(Changeset changeset) {
        if (ChunkSink.this.wants(changeset)) {
          page.add(changeset);
        }
      }

      @Override
      public int chunkBytes() {
        return bytes;
      }
    };
  }
}
