package dev.verdigris.crr.versions;

import dev.verdigris.model.ActorId;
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

/// A version of another node of which all is here. A large one stays in the [ChunkBuffer] and is
/// read slice by slice, as often as needed: it may be larger than the heap.
///
/// @param slices its changes in the order of their positions; no row is cut in two
/// @param isOneSlice then that is in memory
public record WholeVersion(
    ActorId actor,
    DbVersion number,
    Seq lastSeq,
    Timestamp timestamp,
    Iterable<List<Change>> slices,
    boolean isOneSlice) {
  /// Of stored chunks, from which one slice is made. As objects, narrow rows take 20 times that.
  static final int SLICE_BYTES = 128 * 1024;

  public static WholeVersion of(Changeset.Full whole) {
    return new WholeVersion(
        whole.actor(),
        whole.version(),
        whole.lastSeq(),
        whole.timestamp(),
        List.of(whole.changes()),
        true);
  }

  /// Good for as long as the buffer has its chunks.
  ///
  /// @param more chunks of it that are not in the buffer
  public static WholeVersion of(
      ChunkBuffer buffer, long site, ActorId actor, DbVersion number, List<Changeset.Full> more) {
    var stored = new Stored(buffer, site, actor, number);
    ChunkBuffer.Page first = stored.page(Seq.ZERO);
    var chunks = new ArrayList<>(first.chunks());
    chunks.addAll(more);
    Changeset.Full begun = Chunks.join(chunks);
    if (first.next() == null) {
      return of(begun);
    }
    Seq last = Objects.requireNonNull(buffer.lastSeq(site, number));
    return new WholeVersion(
        actor,
        number,
        last.isAfter(begun.lastSeq()) ? begun.lastSeq() : last,
        begun.timestamp(),
        () -> new Slices(stored, more),
        false);
  }

  private record Stored(ChunkBuffer buffer, long site, ActorId actor, DbVersion number) {
    ChunkBuffer.Page page(Seq from) {
      return buffer.page(site, actor, number, ChunkBuffer.ALL, from, SLICE_BYTES);
    }
  }

  private static final class Slices implements Iterator<List<Change>> {
    private final Stored stored;

    /// Read, and in no slice yet: chunks overlap, so an unread one may have earlier changes.
    private final List<Change> ahead = new ArrayList<>();

    private @Nullable Seq unread = Seq.ZERO;

    Slices(Stored stored, List<Changeset.Full> more) {
      this.stored = stored;
      more.forEach(chunk -> ahead.addAll(chunk.changes()));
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
      page.chunks().forEach(chunk -> ahead.addAll(chunk.changes()));
      ahead.sort(Comparator.comparing(Change::seq));
      unread = page.next();
      int end = unread == null ? ahead.size() : endBefore(unread);
      List<Change> ready = ahead.subList(0, end);
      List<Change> slice = List.copyOf(ready);
      ready.clear();
      return slice;
    }

    /// Leaves the last row as well, which may go on at that position.
    private int endBefore(Seq position) {
      int end = ahead.size();
      while (end > 0 && !position.isAfter(ahead.get(end - 1).seq())) {
        end--;
      }
      int last = end - 1;
      while (end > 0 && ahead.get(end - 1).isOfSameRow(ahead.get(last))) {
        end--;
      }
      return end;
    }
  }
}
