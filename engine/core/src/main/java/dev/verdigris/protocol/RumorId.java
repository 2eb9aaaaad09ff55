package dev.verdigris.protocol;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.SeqRange;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// Identifies a rumor (a broadcast changeset) by its transaction and range of sequence numbers. The
/// origin splits each transaction into chunks only once, so a rumor has the same ID on every node.
public record RumorId(ActorId actor, DbVersion version, SeqRange seqs)
    implements Comparable<RumorId> {
  private static final Comparator<RumorId> ORDER =
      Comparator.comparing(RumorId::actor)
          .thenComparing(RumorId::version)
          .thenComparing(id -> id.seqs().first())
          .thenComparing(id -> id.seqs().last());

  public static RumorId of(Changeset.Full chunk) {
    return new RumorId(chunk.actor(), chunk.version(), chunk.seqs());
  }

  /// Equivalent to the generated method; handwritten for speed, like [ActorId#equals].
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RumorId that
        && version.value() == that.version.value()
        && actor.equals(that.actor)
        && seqs.equals(that.seqs);
  }

  @Override
  public int hashCode() {
    return 31 * (31 * actor.hashCode() + version.hashCode()) + seqs.hashCode();
  }

  @Override
  public int compareTo(RumorId other) {
    return ORDER.compare(this, other);
  }
}
