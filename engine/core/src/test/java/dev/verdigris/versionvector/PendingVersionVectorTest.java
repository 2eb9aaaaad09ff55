package dev.verdigris.versionvector;

import static dev.verdigris.model.Samples.actor;
import static dev.verdigris.model.Samples.chunk;
import static dev.verdigris.model.Samples.cleared;
import static dev.verdigris.model.Samples.completeVersion;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.RangeSet;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PendingVersionVectorTest {
  private static final ActorId A = actor(1);

  private final VersionVector versionVector = new VersionVector(new TreeMap<>());

  private static <P extends ApplyDecision> P decide(
      PendingVersionVector pending, Class<P> kind, Changeset changeset) {
    return kind.cast(pending.decide(changeset));
  }

  private void store(Changeset... changesets) {
    var pending = versionVector.beginTransaction();
    for (Changeset changeset : changesets) {
      if (pending.decide(changeset) instanceof ApplyDecision.ToStore toStore) {
        pending.recordStored(toStore);
      }
    }
    versionVector.publish(pending);
  }

  @Test
  void skippedVersionsBecomeGaps() {
    store(completeVersion(A, 2), completeVersion(A, 6));
    assertThat(versionVector.get(A).head()).isEqualTo(new DbVersion(6));
    assertThat(versionVector.get(A).gaps().ranges())
        .containsExactly(new RangeSet.Range(1, 1), new RangeSet.Range(3, 5));
  }

  @Test
  void unrecordedDecisionClaimsNothing() {
    var pending = versionVector.beginTransaction();
    assertThat(pending.decide(completeVersion(A, 1))).isInstanceOf(ApplyDecision.Merge.class);
    versionVector.publish(pending);
    assertThat(versionVector.get(A)).isEqualTo(ActorVersions.EMPTY);
  }

  @Test
  void rolledBackTransactionClaimsNothing() {
    var rolledBack = versionVector.beginTransaction();
    rolledBack.recordStored(decide(rolledBack, ApplyDecision.Merge.class, completeVersion(A, 1)));
    store(completeVersion(A, 2));
    assertThat(versionVector.get(A).contains(new DbVersion(1))).isFalse();
    assertThatThrownBy(() -> versionVector.publish(rolledBack))
        .isInstanceOf(InvariantViolationError.class);
  }

  @Test
  void rejectsDecisionAfterVersionsChanged() {
    var pending = versionVector.beginTransaction();
    var early = decide(pending, ApplyDecision.Buffer.class, chunk(A, 1, 0, 4, 9));
    pending.recordStored(decide(pending, ApplyDecision.Buffer.class, chunk(A, 1, 5, 6, 9)));
    assertThatThrownBy(() -> pending.recordStored(early))
        .isInstanceOf(InvariantViolationError.class);
  }

  @Test
  void lastMissingChunkCompletesPartialVersion() {
    store(chunk(A, 3, 0, 4, 9), chunk(A, 3, 8, 9, 9));
    assertThat(versionVector.get(A).contains(new DbVersion(3))).isFalse();
    assertThat(versionVector.get(A).gaps()).isEqualTo(RangeSet.of(1, 2));
    var pending = versionVector.beginTransaction();
    pending.recordStored(decide(pending, ApplyDecision.Complete.class, chunk(A, 3, 5, 7, 9)));
    assertThat(pending.get(A).contains(new DbVersion(3))).isTrue();
    assertThat(pending.get(A).partials()).isEmpty();
  }

  @Test
  void wholeVersionSupersedesBufferedChunks() {
    store(chunk(A, 1, 0, 4, 9));
    var decision =
        decide(versionVector.beginTransaction(), ApplyDecision.Merge.class, chunk(A, 1, 0, 9, 9));
    assertThat(decision.supersedesBuffered()).isTrue();
  }

  @Test
  void lowerLastSeqCompletesPartialVersionInEitherOrder() {
    store(chunk(A, 1, 0, 4, 9));
    var pending = versionVector.beginTransaction();
    // On the server, later versions have overwritten sequence numbers 5 to 9.
    pending.recordStored((ApplyDecision.ToStore) pending.decide(chunk(A, 1, 3, 4, 4)));
    assertThat(pending.get(A).contains(new DbVersion(1))).isTrue();

    var other = versionVector.beginTransaction();
    other.recordStored(decide(other, ApplyDecision.Buffer.class, chunk(actor(2), 1, 3, 4, 4)));
    other.recordStored(decide(other, ApplyDecision.Complete.class, chunk(actor(2), 1, 0, 2, 9)));
    assertThat(other.get(actor(2)).contains(new DbVersion(1))).isTrue();
  }

  @Test
  void clearDecisionListsOnlyIncompleteVersions() {
    store(completeVersion(A, 2), chunk(A, 4, 0, 1, 2));
    var decision =
        decide(versionVector.beginTransaction(), ApplyDecision.Clear.class, cleared(A, 1, 6));
    assertThat(decision.versions().ranges())
        .containsExactly(new RangeSet.Range(1, 1), new RangeSet.Range(3, 6));
    assertThat(decision.buffered()).containsExactly(new DbVersion(4));
    store(cleared(A, 1, 6));
    assertThat(versionVector.get(A).isComplete()).isTrue();
    assertThat(versionVector.get(A).head()).isEqualTo(new DbVersion(6));
  }

  @Test
  void localVersionsMustBeConsecutive() {
    var pending = versionVector.beginTransaction();
    pending.recordLocalCommit(A, new DbVersion(1));
    pending.recordLocalCommit(A, new DbVersion(2));
    assertThat(pending.get(A).completeVersions()).isEqualTo(RangeSet.of(1, 2));
    assertThatThrownBy(() -> pending.recordLocalCommit(A, new DbVersion(4)))
        .isInstanceOf(InvariantViolationError.class);
  }

  @Test
  void viewRejectsDecreasingHead() {
    store(completeVersion(A, 1), completeVersion(A, 2));
    var view = new VersionVectorView(versionVector.snapshot());
    assertThatThrownBy(() -> view.update(A, ActorVersions.EMPTY))
        .isInstanceOf(InvariantViolationError.class);
  }
}
