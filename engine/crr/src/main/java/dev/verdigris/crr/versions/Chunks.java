package dev.verdigris.crr.versions;

import dev.verdigris.crr.types.ChunkSink;
import dev.verdigris.model.CausalContext;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.wire.ChangesetCodec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/// Splits transactions into chunks of a size suited to the network. A row is never split.
public final class Chunks {
  /// A chunk ends with the row that reaches this size.
  static final int TARGET_BYTES = ChunkSink.DEFAULT_CHUNK_BYTES;

  private Chunks() {}

  /// Splits a changeset into chunks that together cover its sequence numbers.
  public static List<Changeset.Full> split(Changeset.Full changeset) {
    var chunks = new ArrayList<Changeset.Full>();
    var changes = new ArrayList<Change>();
    Seq first = changeset.seqs().first();
    int bytes = 0;
    for (Change change : changeset.changes()) {
      if (bytes >= TARGET_BYTES && !change.seq().equals(changes.getLast().seq())) {
        Seq last = changes.getLast().seq();
        chunks.add(chunk(changeset, changes, new SeqRange(first, last)));
        first = last.next();
        changes.clear();
        bytes = 0;
      }
      changes.add(change);
      bytes += ChangesetCodec.sizeOf(change);
    }
    chunks.add(chunk(changeset, changes, new SeqRange(first, changeset.seqs().last())));
    return chunks;
  }

  private static Changeset.Full chunk(
      Changeset.Full changeset, List<Change> changes, SeqRange seqs) {
    return new Changeset.Full(
        changeset.actor(),
        changeset.version(),
        changes,
        seqs,
        changeset.lastSeq(),
        changeset.timestamp(),
        changeset.context());
  }

  /// Joins each version whose chunks are all adjacent in the batch, so that it can bypass the
  /// buffer. Other changesets are unchanged.
  public static List<Changeset> joinCompleteVersions(List<Changeset> batch) {
    var joined = new ArrayList<Changeset>(batch.size());
    var chunks = new ArrayList<Changeset.Full>();
    for (Changeset next : batch) {
      if (!chunks.isEmpty() && !follows(next, chunks.getLast())) {
        joined.addAll(chunks);
        chunks.clear();
      }
      if (next instanceof Changeset.Full chunk
          && !chunk.coversWholeTransaction()
          && (!chunks.isEmpty() || chunk.seqs().first().value() == 0)) {
        chunks.add(chunk);
        if (chunk.seqs().last().equals(chunk.lastSeq())) {
          joined.add(join(chunks));
          chunks.clear();
        }
      } else {
        joined.add(next);
      }
    }
    joined.addAll(chunks);
    return joined;
  }

  private static boolean follows(Changeset next, Changeset.Full previous) {
    return next instanceof Changeset.Full chunk
        && chunk.actor().equals(previous.actor())
        && chunk.version().equals(previous.version())
        && chunk.lastSeq().equals(previous.lastSeq())
        && chunk.seqs().first().equals(previous.seqs().last().next());
  }

  /// Joins the chunks of a version in sequence order.
  public static Changeset.Full join(List<Changeset.Full> chunks) {
    Changeset.Full any = chunks.getFirst();
    // The lowest last sequence number wins: on its sender, later versions have overwritten the
    // rest. The version log could not list those changes, so this node would never pass them on.
    Seq last =
        chunks.stream().map(Changeset.Full::lastSeq).min(Comparator.naturalOrder()).orElseThrow();
    // The sort must be stable: overlapping chunks may hold different remaining changes of one row.
    List<Change> changes =
        chunks.stream()
            .flatMap(chunk -> chunk.changes().stream())
            .filter(change -> !change.seq().isAfter(last))
            .sorted(Comparator.comparing(Change::seq))
            .toList();
    CausalContext context =
        chunks.stream()
            .map(Changeset.Full::context)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    return new Changeset.Full(
        any.actor(), any.version(), changes, SeqRange.upTo(last), last, any.timestamp(), context);
  }
}
