package dev.verdigris.crr.versions;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.CausalContext;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Seq;
import dev.verdigris.model.Timestamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A remote version that has been received completely. A large version may exceed the heap, so it
/// stays in the [ChunkBuffer] and is read in slices, as often as needed.
///
/// @param slices the changes in sequence order. A row is never split across slices
/// @param isOneSlice whether there is a single slice, which is then in memory
public record CompleteVersion(
    ActorId actor,
    DbVersion number,
    Seq lastSeq,
    Timestamp timestamp,
    @Nullable CausalContext context,
    Iterable<List<Change>> slices,
    boolean isOneSlice) {
  /// The stored size of the chunks that form one slice. Narrow rows need 20 times as much as
  /// objects.
  static final int SLICE_BYTES = 128 * 1024;

  public static CompleteVersion of(Changeset.Full changeset) {
    return new CompleteVersion(
        changeset.actor(),
        changeset.version(),
        changeset.lastSeq(),
        changeset.timestamp(),
        changeset.context(),
        List.of(changeset.changes()),
        true);
  }

  /// Returns a version that is valid as long as its chunks stay in the buffer.
  ///
  /// @param more further chunks that are not in the buffer
  public static CompleteVersion of(
      ChunkBuffer buffer, long site, ActorId actor, DbVersion number, List<Changeset.Full> more) {
    var stored = new Stored(buffer, site, actor, number);
    ChunkBuffer.Page first = stored.page(Seq.ZERO);
    var chunks = new ArrayList<>(first.chunks());
    chunks.addAll(more);
    Changeset.Full firstSlice = Chunks.join(chunks);
    if (first.next() == null) {
      return of(firstSlice);
    }
    Seq buffered = Objects.requireNonNull(buffer.lastSeq(site, number));
    Seq last = buffered.isAfter(firstSlice.lastSeq()) ? firstSlice.lastSeq() : buffered;
    return new CompleteVersion(
        actor,
        number,
        last,
        firstSlice.timestamp(),
        firstSlice.context(),
        () -> new Slices(stored, more, last),
        false);
  }

  private record Stored(ChunkBuffer buffer, long site, ActorId actor, DbVersion number) {
    ChunkBuffer.Page page(Seq from) {
      return buffer.page(site, actor, number, ChunkBuffer.ALL, from, SLICE_BYTES);
    }
  }

  private static final class Slices implements Iterator<List<Change>> {
    private final Stored stored;

    /// Later changes are omitted, as in [Chunks#join].
    private final Seq lastSeq;

    /// Changes that have been read but not returned. Chunks overlap, so an unread chunk may contain
    /// earlier changes.
    private final List<Change> readAhead = new ArrayList<>();

    private @Nullable Seq unread = Seq.ZERO;

    Slices(Stored stored, List<Changeset.Full> more, Seq lastSeq) {
      this.stored = stored;
      this.lastSeq = lastSeq;
      more.forEach(chunk -> readAhead.addAll(chunk.changes()));
    }

    @Override
    public boolean hasNext() {
      return unread != null;
    }

    @Override
    public List<Change> next() {
      if (unread == null) {
        throw new NoSuchElementException();
      }
      ChunkBuffer.Page page = stored.page(unread);
      page.chunks().forEach(chunk -> readAhead.addAll(chunk.changes()));
      readAhead.removeIf(change -> change.seq().isAfter(lastSeq));
      readAhead.sort(Comparator.comparing(Change::seq));
      unread = page.next();
      int end = unread == null ? readAhead.size() : endBefore(unread);
      List<Change> ready = readAhead.subList(0, end);
      List<Change> slice = List.copyOf(ready);
      ready.clear();
      return slice;
    }

    /// Returns the end of the changes before `position`, excluding the last row, which may continue
    /// there.
    private int endBefore(Seq position) {
      int end = readAhead.size();
      while (end > 0 && !position.isAfter(readAhead.get(end - 1).seq())) {
        end--;
      }
      int last = end - 1;
      while (end > 0 && readAhead.get(end - 1).isOfSameRow(readAhead.get(last))) {
        end--;
      }
      return end;
    }
  }
}
