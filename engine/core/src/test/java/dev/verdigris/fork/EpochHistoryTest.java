package dev.verdigris.fork;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Samples;
import dev.verdigris.model.Timestamp;
import dev.verdigris.versionvector.VersionVectorView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class EpochHistoryTest {
  private static final ActorId ACTOR = Samples.actor(1);

  private static Epoch epoch(long id, long first, long last) {
    return new Epoch(ACTOR, id, first, last);
  }

  private static EpochHistory of(Epoch... epochs) {
    var history = new EpochHistory(new VersionVectorView(new TreeMap<>()));
    List.of(epochs).forEach(history::add);
    return history;
  }

  @Test
  void onlyVersionsThatBothBranchesUsedAreContested() {
    assertThat(of(epoch(1, 1, 5), epoch(2, 6, 9)).contested(ACTOR)).isEqualTo(RangeSet.EMPTY);
    assertThat(of(epoch(1, 1, 1_000), epoch(2, 6, 8)).contested(ACTOR))
        .isEqualTo(RangeSet.of(6, 8));
    assertThat(of(epoch(1, 1, 8), epoch(2, 6, 1_000)).contested(ACTOR))
        .isEqualTo(RangeSet.of(6, 8));
  }

  @Test
  void historyStaysBoundedAndStillDetectsAnOlderImage() {
    var history = new EpochHistory(new VersionVectorView(new TreeMap<>()));
    for (long run = 1; run <= 5_000; run++) {
      history.add(epoch(run, run, run));
    }
    assertThat(history.of(ACTOR)).hasSize(Epoch.PER_ACTOR_MAX);
    assertThat(history.add(epoch(7, 7, 7))).as("an epoch from a peer that was away").isNull();
    assertThat(history.contested(ACTOR)).isEqualTo(RangeSet.EMPTY);

    history.add(epoch(5_001, 8, 10));
    assertThat(history.contested(ACTOR)).isEqualTo(RangeSet.of(8, 10));
  }

  @Test
  void everyOverlapIsContestedInAnyOrderOfArrival() {
    for (long seed = 0; seed < 300; seed++) {
      var random = new Random(seed);
      var epochs = new ArrayList<Epoch>();
      for (int id = 1; id <= 5; id++) {
        long first = 1 + random.nextInt(40);
        epochs.add(epoch(id, first, first + random.nextInt(8)));
      }
      var reports = new ArrayList<>(epochs);
      epochs.forEach(epoch -> reports.add(epoch(epoch.id(), epoch.first(), epoch.first())));
      Collections.shuffle(reports, random);
      EpochHistory history = of(reports.toArray(Epoch[]::new));

      assertThat(history.of(ACTOR)).as("seed %d", seed).containsExactlyElementsOf(epochs);
      for (long version = 1; version < 50; version++) {
        long number = version;
        if (epochs.stream().filter(e -> e.first() <= number && number <= e.last()).count() > 1) {
          assertThat(history.contested(ACTOR).contains(number)).as("seed %d", seed).isTrue();
        }
      }
    }
  }

  @Test
  void peerIsSentOnlyWhatItsDigestShowsToDiffer() {
    EpochHistory local = of(epoch(1, 1, 5), epoch(2, 6, 9));
    assertThat(local.missingFrom(local.digest())).isEmpty();
    assertThat(local.missingFrom(of(epoch(1, 1, 5), epoch(2, 6, 7)).digest()))
        .containsExactly(epoch(2, 6, 9));
    assertThat(local.missingFrom(of(epoch(1, 1, 4), epoch(2, 6, 9)).digest()))
        .containsExactly(epoch(1, 1, 5), epoch(2, 6, 9));
  }

  @Test
  void idsIncreaseAlthoughTheClockIsSetBack() {
    long id = Epoch.nextId(Epoch.LEGACY_ID, new Timestamp(1_800_000_000L << 32), -1);
    assertThat(Epoch.nextId(id, Timestamp.ZERO, 0)).isGreaterThan(id);
  }
}
