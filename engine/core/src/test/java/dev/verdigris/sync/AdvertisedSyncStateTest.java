package dev.verdigris.sync;

import static dev.verdigris.model.Samples.actor;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.wire.SyncCodec;
import dev.verdigris.wire.WireFormat;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AdvertisedSyncStateTest {
  private static final PartialVersion PARTIAL = new PartialVersion(RangeSet.of(0, 1), new Seq(4));

  private static ActorVersions actorVersions(long head, RangeSet gaps, long... partials) {
    var byVersion = new TreeMap<DbVersion, PartialVersion>();
    for (long version : partials) {
      byVersion.put(new DbVersion(version), PARTIAL);
    }
    return new ActorVersions(new DbVersion(head), gaps, byVersion);
  }

  private static SyncState stateOf(ActorVersions actorVersions) {
    return new SyncState(new TreeMap<>(Collections.singletonMap(actor(1), actorVersions)));
  }

  private static ActorVersions advertised(
      ActorVersions actorVersions, int partialsMax, int rangesMax) {
    return AdvertisedSyncState.of(stateOf(actorVersions), actor(1), 1, partialsMax, rangesMax)
        .actors()
        .getOrDefault(actor(1), ActorVersions.EMPTY);
  }

  @Test
  void stateWithinLimitsIsUnchanged() {
    ActorVersions actorVersions = actorVersions(9, RangeSet.of(2, 3).plus(6, 6), 5, 9);
    assertThat(advertised(actorVersions, 2, 4)).isEqualTo(actorVersions);
  }

  @Test
  void headIsLoweredBelowFirstVersionThatDoesNotFit() {
    ActorVersions actorVersions = actorVersions(9, RangeSet.of(2, 3).plus(6, 6), 5, 9);
    assertThat(advertised(actorVersions, 1, 4))
        .isEqualTo(actorVersions(8, RangeSet.of(2, 3).plus(6, 6), 5));
    assertThat(advertised(actorVersions, 2, 3))
        .isEqualTo(actorVersions(8, RangeSet.of(2, 3).plus(6, 6), 5));
    assertThat(advertised(actorVersions, 0, 4)).isEqualTo(actorVersions(4, RangeSet.of(2, 3)));
    assertThat(advertised(actorVersions, 2, 1)).isEqualTo(actorVersions(4, RangeSet.of(2, 3)));
    assertThat(advertised(actorVersions, 2, 0)).isEqualTo(actorVersions(1, RangeSet.EMPTY));
  }

  @Test
  void truncatedHeadIsNeverInGap() {
    assertThat(advertised(actorVersions(9, RangeSet.of(2, 4), 5), 0, 4))
        .isEqualTo(actorVersions(1, RangeSet.EMPTY));
    assertThat(advertised(actorVersions(9, RangeSet.of(1, 4), 5), 0, 4))
        .isEqualTo(ActorVersions.EMPTY);
  }

  @Test
  void nodesOverActorLimitOmitDifferentActorsButNotThemselves() {
    var versionsByActor = new TreeMap<ActorId, ActorVersions>();
    for (int i = 0; i < 5; i++) {
      versionsByActor.put(actor(i), actorVersions(1, RangeSet.EMPTY));
    }
    var state = new SyncState(versionsByActor);
    assertThat(AdvertisedSyncState.of(state, actor(1), 3, 9, 9).actors())
        .containsOnlyKeys(actor(1), actor(2), actor(3));
    assertThat(AdvertisedSyncState.of(state, actor(4), 3, 9, 9).actors())
        .containsOnlyKeys(actor(4), actor(0), actor(1));
  }

  @Test
  void advertisesOnlyStoredVersionsWithinLimits() {
    for (long seed = 0; seed < 300; seed++) {
      var random = new SplittableRandom(seed);
      var stored = new SyncState(randomVersions(random));
      int partialsMax = random.nextInt(12);
      int rangesMax = random.nextInt(30);
      SyncState advertised = AdvertisedSyncState.of(stored, actor(2), 4, partialsMax, rangesMax);
      // The local actor is listed first and gets the whole budget, so at least the versions below
      // its first gap or partial version are advertised.
      ActorVersions own = stored.actors().getOrDefault(actor(2), ActorVersions.EMPTY);
      long prefix = 0;
      while (own.contains(new DbVersion(prefix + 1))) {
        prefix++;
      }
      assertThat(advertised.actors().getOrDefault(actor(2), ActorVersions.EMPTY).head().value())
          .as("seed %d", seed)
          .isGreaterThanOrEqualTo(prefix);
      int partials = 0;
      int ranges = 0;
      for (var entry : advertised.actors().entrySet()) {
        ActorVersions original = stored.actors().getOrDefault(entry.getKey(), ActorVersions.EMPTY);
        ActorVersions truncated = entry.getValue();
        assertThat(original.completeVersions().containsAll(truncated.completeVersions()))
            .as("seed %d", seed)
            .isTrue();
        assertThat(original.partials())
            .as("seed %d", seed)
            .containsAllEntriesOf(truncated.partials());
        assertThat(truncated.gaps().contains(truncated.head().value()))
            .as("seed %d", seed)
            .isFalse();
        partials += truncated.partials().size();
        ranges += truncated.gaps().rangeCount() + truncated.partials().size();
      }
      assertThat(partials).as("seed %d", seed).isLessThanOrEqualTo(partialsMax);
      assertThat(ranges).as("seed %d", seed).isLessThanOrEqualTo(rangesMax);
    }
  }

  private static SortedMap<ActorId, ActorVersions> randomVersions(SplittableRandom random) {
    var versionsByActor = new TreeMap<ActorId, ActorVersions>();
    for (int i = 0; i < 6; i++) {
      RangeSet gaps = RangeSet.EMPTY;
      var partials = new TreeMap<DbVersion, PartialVersion>();
      for (int version = 1; version < 20; version++) {
        switch (random.nextInt(3)) {
          case 0 -> gaps = gaps.plus(version, version);
          case 1 -> partials.put(new DbVersion(version), PARTIAL);
          default -> {}
        }
      }
      versionsByActor.put(actor(i), new ActorVersions(new DbVersion(20), gaps, partials));
    }
    return versionsByActor;
  }

  @Test
  void largestPossibleStateFitsInOneMessage() {
    var versionsByActor = new TreeMap<ActorId, ActorVersions>();
    int rangesOfEach = AdvertisedSyncState.RANGES_MAX / AdvertisedSyncState.ACTORS_MAX + 1;
    long step = WireFormat.COUNTER_MAX / (2 * rangesOfEach + 2);
    var gaps = new long[2 * rangesOfEach];
    for (int i = 0; i < gaps.length; i++) {
      gaps[i] = (i + 1) * step;
    }
    for (int i = 0; i < AdvertisedSyncState.ACTORS_MAX + 5; i++) {
      versionsByActor.put(
          actor(i),
          new ActorVersions(
              new DbVersion(WireFormat.COUNTER_MAX),
              RangeSet.ofBounds(gaps),
              new TreeMap<>(
                  Collections.singletonMap(new DbVersion(WireFormat.COUNTER_MAX - 1), PARTIAL))));
    }
    SyncState advertised = AdvertisedSyncState.of(new SyncState(versionsByActor), actor(3));
    assertThat(advertised.actors().size()).isEqualTo(AdvertisedSyncState.ACTORS_MAX);
    assertThat(advertised.actors().get(actor(3))).isEqualTo(versionsByActor.get(actor(3)));
    assertThat(SyncCodec.encode(new SyncMessage.State(Timestamp.ZERO, advertised)).length)
        .isBetween(WireFormat.SYNC_BYTES_MAX / 2, WireFormat.SYNC_BYTES_MAX);
  }
}
