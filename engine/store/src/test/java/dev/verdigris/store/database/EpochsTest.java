package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import dev.verdigris.fork.Branch;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.VersionRange;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how a database records epochs, and the keys that its copies generate.
class EpochsTest {
  private static final ActorId ACTOR = new ActorId(0, 1);
  private static final HybridClock CLOCK = new HybridClock(() -> 1_798_761_600_000_000_000L);
  private static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE wide(id INTEGER PRIMARY KEY, v TEXT)",
          "CREATE TABLE narrow(id INTEGER PRIMARY KEY CONSTRAINT \"__vg_32_bits\", v TEXT)");

  private final Random random = new Random(1);

  private static byte[] newDatabase() {
    try (Replica replica = Replica.open(ReplicaConfig.memory(ACTOR), CLOCK)) {
      replica.applySchema(SCHEMA);
      return replica.image();
    }
  }

  private Replica start(byte[] image) {
    return Replica.open(
        new ReplicaConfig(
            new ReplicaConfig.Location.Image(image),
            new ActorId(random.nextLong(), random.nextLong()),
            ReplicaConfig.CACHE_KIB_MIN,
            ReplicaConfig.Durability.NORMAL),
        CLOCK);
  }

  /// Starts a process, commits transactions and returns the database.
  private byte[] run(byte[] image, int transactions) {
    try (Replica replica = start(image)) {
      for (int i = 0; i < transactions; i++) {
        insert(replica, "wide");
      }
      return replica.image();
    }
  }

  private static void insert(Replica replica, String table) {
    replica.transact(session -> session.execute("INSERT INTO " + table + "(v) VALUES ('x')"));
  }

  private List<Epoch> epochs(byte[] image) {
    try (Replica replica = start(image)) {
      return replica.loadEpochs().stored();
    }
  }

  @Test
  void eachRunThatWritesHasOneEpoch() {
    assertThat(epochs(run(run(run(newDatabase(), 3), 0), 2)))
        .extracting(Epoch::actor, Epoch::first, Epoch::last)
        .containsExactly(tuple(ACTOR, 1L, 3L), tuple(ACTOR, 4L, 5L));
  }

  @Test
  void forkedWriterKnowsItsOwnBranchAndNotTheOther() {
    byte[] image = run(newDatabase(), 1);
    Epoch other = epochs(run(image, 3)).getLast();
    try (Replica replica = start(image)) {
      replica.apply(List.of(), List.of(other));
      insert(replica, "wide");
      insert(replica, "wide");
      image = Replica.assignNewActor(replica.image(), new ActorId(0, 2), Long.MAX_VALUE);
    }

    try (Replica replica = start(image)) {
      RangeSet contested = RangeSet.of(2, 3);
      Epoch own =
          replica.loadEpochs().stored().stream()
              .filter(epoch -> epoch.first() == 2 && epoch.id() != other.id())
              .findAny()
              .orElseThrow();
      assertThat(replica.missingMarkers(ACTOR, contested))
          .containsExactly(new Branch(own, contested).markerId(3));
    }
  }

  @Test
  void nodeThatHasJoinedAfterOneForkCanMarkItsBranchInTheNext() {
    var original = new Epoch(ACTOR, 100L << 40, 1, 9);
    var reissuer = new ActorId(0, 3);
    var marker = new Epoch(reissuer, new Branch(original, RangeSet.of(4, 5)).markerId(5), 1, 1);
    try (Replica joiner = Replica.open(ReplicaConfig.memory(new ActorId(0, 2)), CLOCK)) {
      joiner.apply(
          List.of(
              new Changeset.Cleared(ACTOR, VersionRange.of(1, 9)),
              new Changeset.Cleared(reissuer, VersionRange.of(1, 1))),
          List.of(original, new Epoch(ACTOR, 101L << 40, 4, 5), marker));

      joiner.apply(List.of(), List.of(new Epoch(ACTOR, 102L << 40, 4, 7)));

      RangeSet contested = RangeSet.of(4, 7);
      assertThat(joiner.missingMarkers(ACTOR, contested))
          .containsExactly(new Branch(original, contested).markerId(7));
    }
  }

  @Test
  void forkThatAnEarlierReleaseHasStoredCountsAsHavingBothBranches() {
    byte[] image = run(newDatabase(), 1);
    Epoch other = epochs(run(image, 3)).getLast();
    try (Replica replica = start(run(image, 2))) {
      replica.apply(List.of(), List.of(other));
      assertThat(replica.missingMarkers(ACTOR, RangeSet.of(2, 3))).hasSize(1);

      replica.connection().exec("DELETE FROM __vg_branch");

      assertThat(replica.missingMarkers(ACTOR, RangeSet.of(2, 3))).hasSize(2);
    }
  }

  @Test
  void onlyTheNewestEpochsAreKept() {
    byte[] image = newDatabase();
    for (int run = 0; run < 2 * Epoch.PER_ACTOR_MAX; run++) {
      image = run(image, 1);
    }
    List<Epoch> kept = epochs(image);
    assertThat(kept).hasSize(Epoch.PER_ACTOR_MAX);
    assertThat(kept.getLast().last()).isEqualTo(2L * Epoch.PER_ACTOR_MAX);
  }

  @Test
  void epochIsRecordedAlthoughItsFirstTransactionWasRolledBack() {
    try (Replica replica = start(newDatabase())) {
      replica
          .core()
          .transactions()
          .beforeCommit(() -> {
            throw new IllegalStateException("the disk is full");
          });
      assertThatThrownBy(() -> insert(replica, "wide")).hasMessage("the disk is full");
      replica.core().transactions().beforeCommit(() -> {});
      insert(replica, "wide");
      assertThat(epochs(replica.image())).singleElement().matches(epoch -> epoch.id() > 0);
    }
  }

  @Test
  void versionsOfTheFirstReleaseFormTheLegacyEpoch() {
    byte[] old;
    try (Replica replica = start(run(newDatabase(), 3))) {
      replica.connection().exec("DROP TABLE __vg_epoch");
      old = replica.image();
    }
    assertThat(epochs(run(old, 1))).hasSize(2).startsWith(new Epoch(ACTOR, Epoch.LEGACY_ID, 1, 3));
  }

  @Test
  void newActorKeepsTheEpochsOfItsPredecessor() {
    byte[] image = run(newDatabase(), 3);
    assertThat(epochs(Replica.assignNewActor(image, new ActorId(0, 2), Long.MAX_VALUE)))
        .isEqualTo(epochs(image));
  }

  @Test
  void actorThatResumesFromABackupKeepsItsLaterEpochs(@TempDir Path directory) throws Exception {
    byte[] early = run(newDatabase(), 1);
    byte[] late = run(early, 2);
    Path backup = Files.write(directory.resolve("backup"), early);
    Path previous = Files.write(directory.resolve("previous"), late);
    SnapshotFile.removeActorId(backup, () -> false);
    assertThat(SnapshotFile.resume(backup, ACTOR, new ActorId(0, 9), previous, CLOCK)).isTrue();
    try (Replica resumed = Replica.open(ReplicaConfig.file(backup, null), CLOCK)) {
      assertThat(resumed.loadEpochs().stored()).isEqualTo(epochs(late));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"wide", "narrow"})
  void copiesOfOneDatabaseGenerateDifferentKeysInTheSameSecond(String table) {
    byte[] image;
    try (Replica replica = start(newDatabase())) {
      replica
          .connection()
          .exec(
              "INSERT INTO __vg_member VALUES (zeroblob(16), x'7f000001', 1, 0, 0, 0, 'ALIVE',"
                  + " NULL)");
      insert(replica, table);
      image = replica.image();
    }
    var keys = new ArrayList<String>();
    for (int copy = 0; copy < 3; copy++) {
      try (Replica replica = start(image)) {
        replica.transact(session -> session.execute("DELETE FROM " + table));
        for (int row = 0; row < 10; row++) {
          insert(replica, table);
        }
        keys.addAll(List.of(Rows.text(replica, "SELECT id FROM " + table).split(" ", -1)));
      }
    }
    assertThat(keys).hasSize(30).doesNotHaveDuplicates();
    if (table.equals("narrow")) {
      assertThat(keys).allMatch(key -> Long.parseLong(key) <= Integer.MAX_VALUE);
    }
  }
}
