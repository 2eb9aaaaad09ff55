package dev.verdigris.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorGroup;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.versionvector.VersionVectorView;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class GroupComparisonTest {
  private static final HorizonCheck CHECK = HorizonCheck.of(GcHorizon.EMPTY);

  @Test
  void sessionsThatReachTheirLimitTogetherCoverEveryGroup() {
    var local = new VersionVectorView(new TreeMap<>()).records();
    var remote = Collections.nCopies(ActorGroup.FANOUT, new ActorGroup.Digest(500, 1));
    var covered = new HashSet<ActorGroup>();

    for (int session = 0; session < ActorGroup.FANOUT; session++) {
      var comparison = new GroupComparison(SyncConfig.Sizes.DEFAULT, session, CHECK);
      assertThat(comparison.next(remote, local)).isNotNull();
      assertThat(comparison.isComplete()).isFalse();
      covered.addAll(comparison.differing());
    }

    assertThat(covered).hasSize(ActorGroup.FANOUT);
  }

  @Test
  void shallowGroupThatKeepsDifferingDoesNotStarveDeeperOnes() {
    assertEveryActorIsListed(1, 0x10, 0x20, 0x21);
  }

  @Test
  void everyGroupIsListedIfThePeerGetsEverySixteenthSession() {
    assertEveryActorIsListed(16, 0x10, 0x20, 0x30);
  }

  /// Runs sessions that may list one actor each, while all actors keep differing.
  private static void assertEveryActorIsListed(int sessionStep, long... firstBytes) {
    List<ActorId> actors =
        LongStream.of(firstBytes).mapToObj(b -> new ActorId(b << 56, 1)).toList();
    ActorRecords local = records(actors, 2);
    ActorRecords remote = records(actors, 1);
    var listed = new HashSet<ActorId>();

    for (long i = 0; i < 32; i++) {
      var comparison =
          new GroupComparison(new SyncConfig.Sizes(0, 1, 1, 4), i * sessionStep, CHECK);
      SyncMessage message = comparison.next(remote.subgroupDigests(ActorGroup.ALL), local);
      while (message instanceof SyncMessage.SplitGroups(var groups)) {
        message =
            comparison.next(
                groups.stream().flatMap(group -> remote.subgroupDigests(group).stream()).toList(),
                local);
      }
      assertThat(message).isEqualTo(new SyncMessage.ListGroups(comparison.differing()));
      assertThat(comparison.differing()).hasSize(1);
      assertThat(comparison.isComplete()).isFalse();
      actors.stream().filter(comparison.differing().getFirst()::contains).forEach(listed::add);
    }

    assertThat(listed).containsExactlyInAnyOrderElementsOf(actors);
  }

  private static ActorRecords records(List<ActorId> actors, long head) {
    var versions = new TreeMap<ActorId, ActorVersions>();
    for (ActorId actor : actors) {
      versions.put(actor, new ActorVersions(new DbVersion(head), RangeSet.EMPTY, new TreeMap<>()));
    }
    return new VersionVectorView(versions).records();
  }
}
