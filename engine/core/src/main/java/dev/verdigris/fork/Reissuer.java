package dev.verdigris.fork;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Turns the surviving changes of contested versions into versions of a new actor. Values, column
/// versions, causal lengths and timestamps stay the same, so a change wins and loses against the
/// same writes as before. Confined to one thread.
public final class Reissuer {
  /// A transaction above this size becomes several versions. Each version is stored in one piece,
  /// because a crash would otherwise leave a partial version that no node can complete.
  static final long VERSION_BYTES_MAX = 8 << 20;

  private final ActorId actor;
  private final Consumer<Changeset.Full> out;
  private final List<Change> changes = new ArrayList<>();
  private Changeset.@Nullable Full source;
  private long bytes;
  private DbVersion head = DbVersion.ZERO;

  /// @param actor an unused ID that is greater than that of the forked actor
  /// @param out receives the new versions in order
  public Reissuer(ActorId actor, Consumer<Changeset.Full> out) {
    this.actor = actor;
    this.out = out;
  }

  /// Derives an ID that is greater than `forked` from a random one.
  public static ActorId actorAbove(ActorId forked, ActorId random) {
    long above = ~forked.high();
    if (above == 0) {
      return new ActorId(forked.high(), forked.low() + 1 + (random.low() >>> Integer.SIZE));
    }
    return new ActorId(
        forked.high() + 1 + Long.remainderUnsigned(random.high(), above), random.low());
  }

  /// Adds the next changeset that the store has read.
  public void add(Changeset changeset) {
    if (!(changeset instanceof Changeset.Full chunk)) {
      return;
    }
    if (source != null
        && (!source.version().equals(chunk.version()) || bytes >= VERSION_BYTES_MAX)) {
      flush();
    }
    source = chunk;
    bytes += chunk.estimatedBytes();
    for (Change change : chunk.changes()) {
      changes.add(
          new Change(
              change.table(),
              change.key(),
              change.column(),
              change.value(),
              change.columnVersion(),
              change.causalLength(),
              seqOf(change)));
    }
  }

  private Seq seqOf(Change change) {
    if (changes.isEmpty()) {
      return Seq.ZERO;
    }
    Change previous = changes.getLast();
    return previous.isOfSameRow(change) ? previous.seq() : previous.seq().next();
  }

  /// Emits the last version.
  ///
  /// @return the last version of the new actor; zero if no change had survived
  public DbVersion finish() {
    flush();
    return head;
  }

  /// Returns the batch with the [markers][Branch] that have these IDs. Call it after [#finish].
  ///
  /// The first marker is the epoch of the last reissued version, so it is broadcast with that. Each other one
  /// gets an empty version, in the order of the IDs, because the epochs would otherwise look like a fork.
  public Effect.Apply markers(List<Long> ids) {
    var epochs = new ArrayList<Epoch>();
    long version = Math.max(head.value(), 1) - 1;
    for (long id : ids.stream().sorted().toList()) {
      version++;
      epochs.add(new Epoch(actor, id, version, version));
    }
    List<Changeset> empty =
        version > head.value()
            ? List.of(new Changeset.Cleared(actor, VersionRange.of(head.value() + 1, version)))
            : List.of();
    return new Effect.Apply(empty, epochs, RangeSet.EMPTY);
  }

  private void flush() {
    if (source != null && !changes.isEmpty()) {
      head = head.next();
      Seq last = changes.getLast().seq();
      out.accept(
          new Changeset.Full(actor, head, changes, SeqRange.upTo(last), last, source.timestamp()));
    }
    changes.clear();
    bytes = 0;
  }
}
