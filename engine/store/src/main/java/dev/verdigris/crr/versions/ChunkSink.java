package dev.verdigris.crr.versions;

import dev.verdigris.model.Changeset;
import java.util.Collection;

/// Takes what was read, in order.
@FunctionalInterface
public interface ChunkSink {
  void accept(Changeset changeset);

  /// How large the chunks of the next piece of a large transaction are to be, in bytes: each ends
  /// with the row that reaches it.
  default int chunkBytes() {
    return Chunks.TARGET_BYTES;
  }

  /// A sink that puts what is meant for this one into `piece`.
  default ChunkSink into(Collection<? super Changeset> piece) {
    int bytes = chunkBytes();
    return new ChunkSink() {
      @Override
      public void accept(Changeset changeset) {
        piece.add(changeset);
      }

      @Override
      public int chunkBytes() {
        return bytes;
      }
    };
  }
}
