package dev.verdigris.sync;

import static dev.verdigris.model.Samples.actor;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.SyncState;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class NeedsTest {
  private static final ActorId SELF = actor(0);
  private static final ActorId A = actor(1);
  private static final int LAST_SEQ = 9;

  private static SyncState state(ActorId actor, ActorVersions actorVersions) {
    return new SyncState(new TreeMap<>(Map.of(actor, actorVersions)));
  }

  private static ActorVersions actorVersions(
      long head, RangeSet gaps, Map<Long, RangeSet> partials) {
    var parts = new TreeMap<DbVersion, PartialVersion>();
    partials.forEach((version, stored) ->
        parts.put(new DbVersion(version), new PartialVersion(stored, new Seq(LAST_SEQ))));
    return new ActorVersions(new DbVersion(head), gaps, parts);
  }

  private static ActorVersions upTo(long head) {
    return actorVersions(head, RangeSet.EMPTY, Map.of());
  }

  @Test
  void emptyNodeNeedsAllPeerVersions() {
    assertThat(
            Needs.between(
                state(A, ActorVersions.EMPTY),
                state(A, actorVersions(9, RangeSet.of(3, 4), Map.of())),
                SELF))
        .containsExactly(
            new Need.Whole(A, VersionRange.of(1, 2)), new Need.Whole(A, VersionRange.of(5, 9)));
  }

  @Test
  void requestsNothingAbovePeerHead() {
    assertThat(
            Needs.between(
                state(A, actorVersions(20, RangeSet.of(5, 15), Map.of())),
                state(A, upTo(10)),
                SELF))
        .containsExactly(new Need.Whole(A, VersionRange.of(5, 10)));
  }

  @Test
  void requestsOtherActorsButNotLocalOne() {
    var remote = new SyncState(new TreeMap<>(Map.of(SELF, upTo(5), A, upTo(5))));
    assertThat(Needs.between(state(SELF, ActorVersions.EMPTY), remote, SELF))
        .containsExactly(new Need.Whole(A, VersionRange.of(1, 5)));
  }

  @Test
  void requestsOnlyMissingSeqsOfPartialVersion() {
    ActorVersions local = actorVersions(3, RangeSet.EMPTY, Map.of(3L, RangeSet.of(0, 4)));
    assertThat(Needs.between(state(A, local), state(A, upTo(3)), SELF))
        .containsExactly(new Need.Part(A, new DbVersion(3), RangeSet.of(5, LAST_SEQ)));
    assertThat(
            Needs.between(
                state(A, local),
                state(A, actorVersions(3, RangeSet.EMPTY, Map.of(3L, RangeSet.of(3, 6)))),
                SELF))
        .containsExactly(new Need.Part(A, new DbVersion(3), RangeSet.of(5, 6)));
  }

  @Test
  void requestsAvailableSeqsOfVersionThatIsPartialOnPeer() {
    assertThat(
            Needs.between(
                state(A, upTo(2)),
                state(A, actorVersions(3, RangeSet.EMPTY, Map.of(3L, RangeSet.of(3, 6)))),
                SELF))
        .containsExactly(new Need.Part(A, new DbVersion(3), RangeSet.of(3, 6)));
  }

  @Test
  void longRangesAreSplitIntoPieces() {
    assertThat(Needs.split(List.of(new Need.Whole(A, VersionRange.of(1, 25))), 10, 100))
        .containsExactly(
            new Need.Whole(A, VersionRange.of(1, 10)),
            new Need.Whole(A, VersionRange.of(11, 20)),
            new Need.Whole(A, VersionRange.of(21, 25)));
    assertThat(Needs.split(List.of(new Need.Whole(A, VersionRange.of(1, 1L << 60))), 10, 100))
        .hasSize(100);
    long largest = Long.MAX_VALUE - 1;
    assertThat(
            Needs.split(
                List.of(new Need.Whole(A, VersionRange.of(largest - 14, largest))), 10, 100))
        .containsExactly(
            new Need.Whole(A, VersionRange.of(largest - 14, largest - 5)),
            new Need.Whole(A, VersionRange.of(largest - 4, largest)));
  }

  @Test
  void needsAreAvailableOnPeerAndSufficientToConverge() {
    for (long seed = 0; seed < 2_000; seed++) {
      var random = new SplittableRandom(seed);
      ActorVersions local = randomVersions(random);
      ActorVersions remote = randomVersions(random);
      RangeSet whole = local.completeVersions();
      var parts = new TreeMap<>(local.partials());
      List<Need> needs =
          Needs.split(Needs.between(state(A, local), state(A, remote), SELF), 3, 1_000);
      for (Need need : needs) {
        String context = "seed " + seed + ": " + need;
        assertThat(Needs.clip(need, remote)).as(context).containsExactly(need);
        switch (need) {
          case Need.Whole(_, var versions) -> {
            assertThat(whole.intersect(RangeSet.of(versions)).isEmpty()).as(context).isTrue();
            whole = whole.plus(RangeSet.of(versions));
          }
          case Need.Part(_, var version, var seqs) -> {
            assertThat(whole.contains(version.value())).as(context).isFalse();
            PartialVersion known =
                parts.getOrDefault(version, new PartialVersion(RangeSet.EMPTY, new Seq(LAST_SEQ)));
            assertThat(known.received().intersect(seqs).isEmpty()).as(context).isTrue();
            parts.put(version, new PartialVersion(known.received().plus(seqs), known.lastSeq()));
          }
        }
      }
      // The local node now has everything that the peer has, complete or partial.
      for (long version = 1; version <= remote.head().value(); version++) {
        var number = new DbVersion(version);
        PartialVersion part = parts.get(number);
        RangeSet localSeqs =
            whole.contains(version)
                ? RangeSet.of(0, LAST_SEQ)
                : part == null ? RangeSet.EMPTY : part.received();
        PartialVersion remotePartial = remote.partials().get(number);
        RangeSet remoteSeqs =
            remote.contains(number)
                ? RangeSet.of(0, LAST_SEQ)
                : remotePartial == null ? RangeSet.EMPTY : remotePartial.received();
        assertThat(localSeqs.containsAll(remoteSeqs)).as("seed " + seed + ", " + version).isTrue();
      }
    }
  }

  private static ActorVersions randomVersions(SplittableRandom random) {
    long head = random.nextInt(15);
    RangeSet gaps = RangeSet.EMPTY;
    var partials = new TreeMap<Long, RangeSet>();
    for (long version = 1; version <= head; version++) {
      switch (random.nextInt(5)) {
        case 0 -> gaps = gaps.plus(version, version);
        case 1 -> {
          int first = random.nextInt(LAST_SEQ);
          partials.put(version, RangeSet.of(first, random.nextInt(first, LAST_SEQ)));
        }
        default -> {}
      }
    }
    return actorVersions(head, gaps, partials);
  }

  @Test
  void requestIsClippedToStoredVersions() {
    ActorVersions stored = actorVersions(8, RangeSet.of(3, 4), Map.of(6L, RangeSet.of(0, 4)));
    assertThat(Needs.clip(new Need.Whole(A, VersionRange.of(2, 1L << 60)), stored))
        .containsExactly(
            new Need.Whole(A, VersionRange.of(2, 2)),
            new Need.Whole(A, VersionRange.of(5, 5)),
            new Need.Whole(A, VersionRange.of(7, 8)));
    assertThat(Needs.clip(new Need.Part(A, new DbVersion(6), RangeSet.of(3, 9)), stored))
        .containsExactly(new Need.Part(A, new DbVersion(6), RangeSet.of(3, 4)));
    assertThat(Needs.clip(new Need.Part(A, new DbVersion(4), RangeSet.of(3, 9)), stored)).isEmpty();
    assertThat(Needs.clip(new Need.Part(A, DbVersion.ZERO, RangeSet.of(3, 9)), stored)).isEmpty();
  }

  /// A peer can claim that every second version is partial, up to the limit of a message.
  @Test
  @Timeout(10)
  void largestStateIsComparedQuickly() {
    var partials = new TreeMap<DbVersion, PartialVersion>();
    for (long i = 1; i <= 1 << 16; i++) {
      partials.put(new DbVersion(2 * i), new PartialVersion(RangeSet.EMPTY, Seq.ZERO));
    }
    var actorVersions = new ActorVersions(partials.lastKey(), RangeSet.EMPTY, partials);
    assertThat(Needs.between(new SyncState(new TreeMap<>()), state(A, actorVersions), SELF))
        .hasSize(1 << 16)
        .contains(new Need.Whole(A, VersionRange.of(3, 3)));
  }
}
