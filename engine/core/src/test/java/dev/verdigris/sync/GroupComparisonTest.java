package dev.verdigris.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorGroup;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.versionvector.VersionVectorView;
import java.util.Collections;
import java.util.HashSet;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class GroupComparisonTest {
  @Test
  void sessionsThatReachTheirLimitTogetherCoverEveryGroup() {
    var local = new VersionVectorView(new TreeMap<>()).records();
    var remote = Collections.nCopies(ActorGroup.FANOUT, new ActorGroup.Digest(500, 1));
    var covered = new HashSet<ActorGroup>();

    for (int session = 0; session < ActorGroup.FANOUT; session++) {
      var comparison =
          new GroupComparison(SyncConfig.Sizes.DEFAULT, session, HorizonCheck.of(GcHorizon.EMPTY));
      assertThat(comparison.next(remote, local)).isNotNull();
      assertThat(comparison.isComplete()).isFalse();
      covered.addAll(comparison.differing());
    }

    assertThat(covered).hasSize(ActorGroup.FANOUT);
  }
}
