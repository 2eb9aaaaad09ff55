package dev.verdigris.versionvector;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The version vector as it will be if the current transaction commits. Confined to the writer
/// thread.
///
/// For each changeset, the store calls [#decide], carries out the decision and calls
/// [#recordStored]. It writes the [#deltas] in the same transaction before COMMIT and calls
/// [VersionVector#publish] after it. If the transaction rolls back, the store discards this object
/// and the committed vector is unaffected.
public final class PendingVersionVector {
  private final VersionVector committed;
  private final long generation;
  private final SortedMap<ActorId, ActorVersions> changed = new TreeMap<>();

  PendingVersionVector(VersionVector committed, long generation) {
    this.committed = committed;
    this.generation = generation;
  }

  /// Returns the actor's versions, including those recorded in this transaction.
  public ActorVersions get(ActorId actor) {
    ActorVersions pending = changed.get(actor);
    return pending != null ? pending : committed.get(actor);
  }

  /// Decides what the store must do with the changeset, without recording anything.
  public ApplyDecision decide(Changeset changeset) {
    ActorVersions before = get(changeset.actor());
    if (before.contains(changeset)) {
      return new ApplyDecision.AlreadyStored();
    }
    return switch (changeset) {
      case Changeset.Full full -> decide(full, before);
      case Changeset.Cleared cleared -> decide(cleared, before);
    };
  }

  private static ApplyDecision decide(Changeset.Full chunk, ActorVersions before) {
    DbVersion version = chunk.version();
    PartialVersion known = before.partials().get(version);
    RangeSet received = RangeSet.of(chunk.seqs());
    Seq last = chunk.lastSeq();
    if (known != null) {
      // Nodes may disagree on the last sequence number: a node on which later versions overwrote
      // the end of the transaction reports a lower one. No rows survive above the lowest.
      last = last.isAfter(known.lastSeq()) ? known.lastSeq() : last;
      received = known.received().plus(received).intersect(RangeSet.of(SeqRange.upTo(last)));
    }
    if (!received.containsAll(0, last.value())) {
      var progress = new PartialVersion(received, last);
      return progress.equals(known)
          ? new ApplyDecision.AlreadyStored()
          : new ApplyDecision.Buffer(
              chunk, progress, before, Transitions.withPartialVersion(before, version, progress));
    }
    ActorVersions after = Transitions.withCompleteVersion(before, version);
    return chunk.coversWholeTransaction()
        ? new ApplyDecision.Merge(chunk, known != null, before, after)
        : new ApplyDecision.Complete(chunk, before, after);
  }

  private static ApplyDecision decide(Changeset.Cleared cleared, ActorVersions before) {
    RangeSet versions = RangeSet.of(cleared.versions()).minus(before.completeVersions());
    var buffered =
        new TreeSet<DbVersion>(
            before
                .partials()
                .subMap(cleared.versions().first(), true, cleared.versions().last(), true)
                .keySet());
    return new ApplyDecision.Clear(
        cleared.actor(),
        versions,
        buffered,
        before,
        Transitions.withCompleteVersions(before, versions));
  }

  /// Decides to buffer a chunk in place of the buffered chunks of its version, which the store must discard.
  ///
  /// @param chunk a part of a version that is not complete
  public ApplyDecision.Buffer decideToReplaceChunks(Changeset.Full chunk) {
    ActorVersions before = get(chunk.actor());
    InvariantViolationError.check(
        before.partials().containsKey(chunk.version()) && !chunk.coversWholeTransaction(),
        "only a chunk may replace the chunks of a partial version");
    var progress = new PartialVersion(RangeSet.of(chunk.seqs()), chunk.lastSeq());
    return new ApplyDecision.Buffer(
        chunk, progress, before, Transitions.withPartialVersion(before, chunk.version(), progress));
  }

  /// Records that a decision was carried out in the current transaction.
  ///
  /// @throws InvariantViolationError if the actor's versions have changed since the decision was
  ///     made
  public void recordStored(ApplyDecision.ToStore decision) {
    InvariantViolationError.check(
        get(decision.actor()).equals(decision.before()),
        "the version vector must not change between an apply decision and its recording");
    changed.put(decision.actor(), decision.after());
  }

  /// Records a local version whose rows are in the current transaction.
  ///
  /// @throws InvariantViolationError if the version does not directly follow the local head
  public void recordLocalCommit(ActorId self, DbVersion version) {
    ActorVersions before = get(self);
    InvariantViolationError.check(
        version.equals(before.head().next()), "local versions must be consecutive");
    changed.put(self, Transitions.withCompleteVersion(before, version));
  }

  /// Returns the changes to persist: one delta per changed actor, ordered by actor ID.
  public List<VersionVectorDelta> deltas() {
    var deltas = new ArrayList<VersionVectorDelta>(changed.size());
    changed.forEach((actor, after) ->
        deltas.add(VersionVectorDelta.between(actor, committed.get(actor), after)));
    return deltas;
  }

  long generation() {
    return generation;
  }

  SortedMap<ActorId, ActorVersions> changed() {
    return changed;
  }
}
