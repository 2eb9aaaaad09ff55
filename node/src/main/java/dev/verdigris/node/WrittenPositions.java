package dev.verdigris.node;

import dev.verdigris.model.Position;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.store.Commit;
import dev.verdigris.store.LocalResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The positions of the application's writes: the latest one of each actor that the node has run as. Thread-safe.
final class WrittenPositions {
  /// By [Position#endOfEpoch], oldest first. Beyond [Position#TOKENS_MAX], the oldest is dropped.
  private final SequencedMap<Position, Position> latest = new LinkedHashMap<>();

  private volatile boolean hasUnchangedWrite;

  /// Records the position of a transaction, and returns its value.
  <T extends @Nullable Object> T record(NodeContext actor, LocalResult<T> result) {
    Commit commit = result.commit();
    if (commit != null) {
      add(actor.positions().of(commit));
    } else {
      hasUnchangedWrite = true;
    }
    return result.value();
  }

  private synchronized void add(Position position) {
    latest.merge(
        position.endOfEpoch(),
        position,
        (one, other) -> one.version() > other.version() ? one : other);
    if (latest.size() > Position.TOKENS_MAX) {
      latest.pollFirstEntry();
    }
  }

  /// Returns whether a transaction has changed nothing, so that no position covers what it found.
  boolean hasUnchangedWrite() {
    return hasUnchangedWrite;
  }

  synchronized List<Position> all() {
    return List.copyOf(latest.values());
  }
}
