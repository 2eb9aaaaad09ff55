package dev.verdigris.crr.versions;

import dev.verdigris.crr.types.ChunkSink;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.wire.ChangesetCodec;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Groups the rows of one version into chunks that cover consecutive sequence numbers.
final class ChunkBuilder {
  private final ActorId actor;
  private final DbVersion version;
  private final VersionLog.Header header;
  private final ChunkSink sink;
  private final int chunkBytes;
  private final @Nullable LaterWrites later;
  private final List<Change> changes = new ArrayList<>();
  private Seq first;
  private int bytes;
  private int emittedBytes;

  /// @param later supplies the dependencies of the chunks; null if they have none
  ChunkBuilder(
      ActorId actor,
      DbVersion version,
      VersionLog.Header header,
      Seq first,
      ChunkSink sink,
      @Nullable LaterWrites later) {
    this.actor = actor;
    this.version = version;
    this.header = header;
    this.first = first;
    this.sink = sink;
    this.later = later;
    chunkBytes = sink.chunkBytes();
  }

  /// Adds a row's remaining changes, if any. Rows with the same sequence number stay in one chunk.
  void add(List<Change> row) {
    if (row.isEmpty()) {
      return;
    }
    if (bytes >= chunkBytes && row.getFirst().seq().isAfter(changes.getLast().seq())) {
      emit(changes.getLast().seq());
    }
    for (Change change : row) {
      bytes += ChangesetCodec.sizeOf(change);
    }
    changes.addAll(row);
  }

  @Nullable LaterWrites laterWrites() {
    return later;
  }

  /// Returns the encoded size of everything added so far.
  int totalBytes() {
    return emittedBytes + bytes;
  }

  boolean isEmpty() {
    return emittedBytes == 0 && changes.isEmpty();
  }

  /// Returns the first sequence number that no emitted chunk covers.
  Seq next() {
    return first;
  }

  /// Emits the pending changes.
  void flush() {
    if (!changes.isEmpty()) {
      emit(changes.getLast().seq());
    }
  }

  /// Emits the final chunk, which covers the sequence numbers up to `last`.
  void finish(Seq last) {
    if (!first.isAfter(last)) {
      emit(last);
    }
  }

  private void emit(Seq last) {
    sink.accept(
        new Changeset.Full(
            actor,
            version,
            changes,
            new SeqRange(first, last),
            header.last(),
            header.timestamp(),
            header.context(),
            later == null ? Dependencies.NONE : later.dependenciesUpTo(last)));
    emittedBytes += bytes;
    changes.clear();
    bytes = 0;
    first = last.next();
  }
}
