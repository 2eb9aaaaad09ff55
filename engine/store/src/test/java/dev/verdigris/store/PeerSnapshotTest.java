package dev.verdigris.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.check.CheckProgress;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A database that a node gives to a peer that is new.
class PeerSnapshotTest {
  private static final List<String> SCHEMA =
      List.of("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a)");
  private static final ActorId GIVER = new ActorId(0, 1);
  private static final ActorId OTHER = new ActorId(0, 2);
  private static final ActorId TAKER = new ActorId(0, 3);
  private static final ActorId FRESH = new ActorId(0, 4);
  private static final String SECRET = "of this node only";

  private final HybridClock clock = new HybridClock(() -> 1_000_000_000L);
  @TempDir private Path folder;
  private Path database = Path.of("");
  private Path snapshot = Path.of("");

  @BeforeEach
  void aNodeWithSomeOfItsOwn() {
    database = folder.resolve("state.db");
    snapshot = folder.resolve("snapshot.db");
    try (Replica giver = open(database, GIVER);
        Replica other = Replica.open(ReplicaConfig.memory(OTHER), clock)) {
      giver.applySchema(SCHEMA);
      other.applySchema(SCHEMA);
      write(giver, "INSERT INTO t VALUES (1, 'giver'), (2, 'giver'), (3, 'giver')");
      Peers.tellWhatIsMissing(giver, other);
      write(other, "UPDATE t SET a = 'other' WHERE id = 2");
      Peers.tellWhatIsMissing(other, giver);
      write(giver, "DELETE FROM t WHERE id = 3");
      write(
          giver,
          "CREATE TABLE mine(a)",
          "INSERT INTO mine VALUES ('" + SECRET + "')",
          "CREATE VIEW seen AS SELECT * FROM t",
          "CREATE TRIGGER after_t AFTER INSERT ON t BEGIN INSERT INTO mine VALUES (1);" + " END",
          "CREATE VIRTUAL TABLE words USING fts5(a)");
    }
  }

  private Replica open(Path file, ActorId ifNew) {
    return Replica.open(ReplicaConfig.file(file, ifNew), clock);
  }

  private static void write(Replica replica, String... statements) {
    replica.transact(
        session -> {
          for (String statement : statements) {
            session.execute(statement);
          }
          return true;
        });
  }

  private static String rows(Replica replica) {
    try (Statement row =
        replica
            .connection()
            .prepare("SELECT group_concat(id || a, ' ') FROM (SELECT * FROM t ORDER BY id)")) {
      row.step();
      return Objects.requireNonNull(row.columnText(0));
    }
  }

  private static void requireSound(Path file) {
    assertThat(DatabaseCheck.run(file, CheckProgress.NONE).findings()).isEmpty();
  }

  @Test
  void theNewNodeHoldsWhatTheGiverDidAndNothingThatWasOnlyThere() throws IOException {
    assertThat(PeerSnapshot.hasLocal(database)).isTrue();
    PeerSnapshot.make(database, snapshot, () -> false);
    assertThat(PeerSnapshot.hasLocal(snapshot)).isFalse();
    assertThat(Files.readString(snapshot, StandardCharsets.ISO_8859_1)).doesNotContain(SECRET);
    try (Replica giver = open(database, GIVER);
        Replica taker = PeerSnapshot.receive(snapshot, FRESH, clock, () -> false)) {
      assertThat(taker.actor()).isEqualTo(FRESH);
      assertThat(taker.books()).isEqualTo(giver.books());
      assertThat(taker.digest()).isEqualTo(giver.digest());
      write(taker, "INSERT INTO t VALUES (3, 'taker')", "UPDATE t SET a = 'taker' WHERE id = 1");
      Peers.tellWhatIsMissing(taker, giver);
      assertThat(rows(giver)).isEqualTo("1taker 2other 3taker");
    }
    requireSound(snapshot);
  }

  @Test
  void whatTheNewNodeHadMeanwhileComesAlong() {
    PeerSnapshot.make(database, snapshot, () -> false);
    Path before = folder.resolve("before.db");
    try (Replica taker = open(before, TAKER);
        Replica giver = open(database, GIVER)) {
      taker.applySchema(SCHEMA);
      write(taker, "INSERT INTO t VALUES (9, 'taker')");
      write(taker, "UPDATE t SET a = 'later' WHERE id = 9");
      write(giver, "INSERT INTO t VALUES (8, 'giver')");
      Peers.tellWhatIsMissing(giver, taker);
    }
    try (Replica fresh = PeerSnapshot.receive(snapshot, FRESH, clock, () -> false)) {
      PeerSnapshot.takeOver(fresh, before);
      assertThat(rows(fresh)).isEqualTo("1giver 2other 8giver 9later");
      assertThat(fresh.books().get(TAKER)).isNotNull();
    }
    requireSound(snapshot);
  }

  @Test
  void noTriggerOfAPeerIsBelieved() {
    PeerSnapshot.make(database, snapshot, () -> false);
    try (Connection forger = Connection.open(snapshot, OpenMode.READ_WRITE)) {
      forger.exec(
          "DROP TRIGGER t__vg_insert; CREATE TRIGGER t__vg_insert AFTER INSERT ON t"
              + " BEGIN DELETE FROM t; END;"
              + "CREATE TRIGGER x__vg_y AFTER INSERT ON t BEGIN DELETE FROM t; END");
    }
    try (Replica taker = PeerSnapshot.receive(snapshot, FRESH, clock, () -> false)) {
      write(taker, "INSERT INTO t VALUES (7, 'taker')");
      assertThat(rows(taker)).isEqualTo("1giver 2other 7taker");
    }
    requireSound(snapshot);
  }

  @Test
  void aDamagedFileIsRefused() throws IOException {
    PeerSnapshot.make(database, snapshot, () -> false);
    byte[] bytes = Files.readAllBytes(snapshot);
    int page = 4096;
    for (int at = 3 * page; at < bytes.length; at++) {
      bytes[at] ^= 0x55;
    }
    Files.write(snapshot, bytes);
    assertThatThrownBy(() -> PeerSnapshot.receive(snapshot, FRESH, clock, () -> false))
        .isInstanceOfAny(IllegalStateException.class, SqliteException.class);
  }
}
