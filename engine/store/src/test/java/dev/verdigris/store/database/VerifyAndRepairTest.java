package dev.verdigris.store.database;

import static dev.verdigris.verify.VerifyOptions.Repair.ALL;
import static dev.verdigris.verify.VerifyOptions.Repair.LOCAL;
import static dev.verdigris.verify.VerifyOptions.Repair.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import dev.verdigris.verify.VerifyRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the comparison and repair of replicas on real databases.
class VerifyAndRepairTest {
  private static final String TABLE =
      "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, a TEXT, b INTEGER)";
  private static final String VALUE = "SELECT a FROM t WHERE id = 7";

  private static VerifiedCluster filled(int nodes) {
    var cluster = new VerifiedCluster(nodes, TABLE);
    cluster.writeEverywhere(
        0, "INSERT INTO t SELECT value, 'm', value FROM generate_series(1, 20)");
    return cluster;
  }

  private static void collectTombstones(Replica replica) {
    for (int i = 0; i < 2; i++) { // the first call raises the initial causal length
      replica.reap(_ -> new Reaper.Rule(Long.MAX_VALUE, null));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          3 | UPDATE t SET a = 'z' WHERE id = 7 | 1 (7) ALTERED_VALUE
          3 | UPDATE t SET a = 'a' WHERE id = 7 | 1 (7) ALTERED_VALUE
          3 | UPDATE t SET b = NULL WHERE id = 20 | 1 (20) ALTERED_VALUE
          2 | DELETE FROM t WHERE id = 7 | 1 (7) MISSING_ROW
          2 | DELETE FROM t WHERE id = 1; DELETE FROM t__vg_clock WHERE id = 1 | 1 (1) MISSING_ROW
          2 | DELETE FROM t__vg_clock WHERE id = 7 | 1 (7) EXTRA_ROW
          2 | UPDATE t__vg_clock SET __vg_cells = x'7f' WHERE id = 7 | 1 (7) EXTRA_ROW
          3 | INSERT INTO t VALUES (99, 'x', 0) | 1 (99) EXTRA_ROW
          """)
  void damageIsReportedAndThenRepairedFromEitherSide(int nodes, String damage, String found)
      throws Exception {
    try (VerifiedCluster cluster = filled(nodes)) {
      cluster.damage(1, damage);
      assertThat(cluster.verify(0, 1, NONE)).containsExactly(found + " REPAIRABLE");
      assertThat(cluster.verify(0, 1, LOCAL)).containsExactly(found + " REPAIRABLE");
      assertThat(cluster.verify(0, 1, ALL)).containsExactly(found + " REPAIRED");
      cluster.assertConverged();

      cluster.damage(1, damage);
      assertThat(cluster.verify(1, 0, LOCAL)).containsExactly(found + " REPAIRED");
      cluster.assertConverged();
      assertThat(cluster.read(1, VALUE)).containsExactly("m");
    }
  }

  @Test
  void alteredValueWithoutMajorityIsUndecidedUntilTheRightValueIsWritten() throws Exception {
    try (VerifiedCluster cluster = filled(3)) {
      cluster.down.add(2);
      cluster.damage(1, "UPDATE t SET a = 'z' WHERE id = 7");
      assertThat(cluster.verify(0, 1, ALL))
          .containsExactly("0 (7) ALTERED_VALUE UNDECIDED", "1 (7) ALTERED_VALUE UNDECIDED");
      assertThat(cluster.read(0, VALUE)).containsExactly("m");

      cluster.writeEverywhere(1, "UPDATE t SET a = 'm' WHERE id = 7");
      assertThat(cluster.verify(0, 1, NONE)).isEmpty();
      cluster.assertConverged();
    }
  }

  @ParameterizedTest
  @CsvSource({"DELETE FROM t WHERE id = 99", "'INSERT OR REPLACE INTO t VALUES (99, 1, 2)'"})
  void rowWithoutClockOnOneOfTwoNodesIsUndecidedUntilItIsWritten(String correction)
      throws Exception {
    try (VerifiedCluster cluster = filled(2)) {
      cluster.damage(1, "INSERT INTO t VALUES (99, 'x', 0)");
      assertThat(cluster.verify(0, 1, ALL)).containsExactly("1 (99) EXTRA_ROW UNDECIDED");

      cluster.writeEverywhere(1, correction);
      assertThat(cluster.verify(0, 1, NONE)).isEmpty();
      cluster.assertConverged();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          UPDATE t SET b = 0 WHERE id = 7 | 1 (7) MISSED_WRITE REPAIRED
          DELETE FROM t WHERE id = 7 | 1 (7) MISSED_WRITE REPAIRED
          INSERT OR REPLACE INTO t (id) VALUES (7) | 1 (7) MISSED_WRITE REPAIRED
          INSERT INTO t VALUES (0, 1, 2) | 1 (0) MISSING_ROW REPAIRED
          """)
  void claimedVersionIsMergedByClocksAndServedToOthers(String missed, String found)
      throws Exception {
    try (VerifiedCluster cluster = filled(2)) {
      cluster.write(0, missed);
      cluster.claimLatest(1, 0);
      assertThat(cluster.verify(1, 0, LOCAL)).containsExactly(found);

      cluster.add(TABLE);
      cluster.sync(1, 2);
      cluster.assertConverged();
    }
  }

  @Test
  void deletionThatTheMajorityMissedIsNotUndone() throws Exception {
    try (VerifiedCluster cluster = filled(3)) {
      cluster.write(0, "DELETE FROM t WHERE id = 7");
      cluster.claimLatest(1, 0);
      cluster.claimLatest(2, 0);
      assertThat(cluster.verify(0, 1, ALL)).containsExactly("1 (7) MISSED_WRITE REPAIRED");
      assertThat(cluster.read(0, VALUE)).isEmpty();
      assertThat(cluster.read(1, VALUE)).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"UPDATE t SET a = 1 WHERE id = 7, 1", "DELETE FROM t WHERE id = 7, ''"})
  void writeJustBeforeTheRepairSurvives(String write, String expected) throws Exception {
    try (VerifiedCluster cluster = filled(3)) {
      cluster.damage(1, "UPDATE t SET a = 'z' WHERE id = 7");
      cluster.beforeRequest =
          request -> {
            if (request instanceof VerifyRequest.Repair) {
              cluster.writeEverywhere(0, write);
            }
          };
      assertThat(cluster.verify(1, 0, LOCAL)).noneMatch(found -> found.endsWith("REPAIRED"));
      assertThat(String.join("", cluster.read(1, VALUE))).isEqualTo(expected);
      cluster.assertConverged();
    }
  }

  @Test
  void alteredValueThatWonATieDoesNotSpread() throws Exception {
    try (VerifiedCluster cluster = filled(3)) {
      cluster.write(0, "UPDATE t SET a = 'c' WHERE id = 7");
      cluster.sync(0, 1);
      cluster.damage(1, "UPDATE t SET a = 'z' WHERE id = 7");
      cluster.write(2, "UPDATE t SET a = 'd' WHERE id = 7");
      cluster.syncAll();
      assertThat(cluster.verify(0, 1, ALL)).containsExactly("1 (7) ALTERED_VALUE REPAIRED");
      assertThat(cluster.read(1, VALUE)).containsExactly("d");
      cluster.assertConverged();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          UPDATE t SET b = 0 WHERE id = 7 | __vg_cells = x'0141' | UPDATE t SET a = 'new' WHERE id = 7 | new
          DELETE FROM t WHERE id = 7 | __vg_cl = 6 | INSERT INTO t VALUES (7, 'new', 0) | new
          REPLACE INTO t VALUES (7, 'old', 0) | __vg_cl = 7 | DELETE FROM t WHERE id = 7 | ""
          """)
  void raisedClockDoesNotUndoTheLaterWriteThatItHides(
      String before, String damage, String later, String expected) throws Exception {
    try (VerifiedCluster cluster = filled(3)) {
      cluster.writeEverywhere(0, before);
      cluster.damage(1, "UPDATE t__vg_clock SET " + damage + " WHERE id = 7");
      cluster.writeEverywhere(0, later);
      cluster.down.add(2);
      assertThat(cluster.verify(0, 1, ALL)).anyMatch(found -> found.endsWith("UNDECIDED"));
      assertThat(String.join("", cluster.read(0, VALUE))).isEqualTo(expected);

      cluster.down.clear();
      assertThat(cluster.verify(0, 1, ALL))
          .singleElement()
          .asString()
          .startsWith("1 (7)")
          .endsWith("REPAIRED");
      assertThat(String.join("", cluster.read(1, VALUE))).isEqualTo(expected);
      cluster.assertConverged();
    }
  }

  @Test
  void wholeTableThatVanishedIsRestored() throws Exception {
    try (VerifiedCluster cluster = filled(2)) {
      cluster.damage(1, "DELETE FROM t; DELETE FROM t__vg_clock");
      assertThat(cluster.verify(1, 0, LOCAL))
          .hasSize(20)
          .allMatch(found -> found.endsWith("MISSING_ROW REPAIRED"));
      cluster.assertConverged();
    }
  }

  @Test
  void versionsInFlightAreNoDifference() throws Exception {
    try (VerifiedCluster cluster = filled(2)) {
      cluster.write(0, "UPDATE t SET a = 'new' WHERE id < 9");
      cluster.write(1, "DELETE FROM t WHERE id IN (3, 15)");
      cluster.write(1, "INSERT INTO t SELECT value, 'n', 0 FROM generate_series(30, 60)");
      assertThat(cluster.verify(0, 1, ALL)).isEmpty();
      assertThat(cluster.verify(1, 0, ALL)).isEmpty();
    }
  }

  @Test
  void alteredCellIsRepairedWhileAnotherCellOfItsRowIsInFlight() throws Exception {
    try (VerifiedCluster cluster = filled(3)) {
      cluster.damage(1, "UPDATE t SET a = 'z' WHERE id = 7");
      cluster.write(0, "UPDATE t SET b = -1 WHERE id = 7");
      assertThat(cluster.verify(1, 0, LOCAL)).containsExactly("1 (7) ALTERED_VALUE REPAIRED");
      assertThat(cluster.read(1, "SELECT a || b FROM t WHERE id = 7")).containsExactly("m7");
    }
  }

  @Test
  void writeOmittedForAVersionThatOnlyAThirdNodeHasIsNoDifference() throws Exception {
    try (VerifiedCluster cluster = filled(3)) {
      cluster.write(2, "UPDATE t SET a = 'first' WHERE id = 7");
      cluster.sync(2, 0);
      cluster.claimLatest(1, 2); // as node 2 would serve the version after the next write
      cluster.write(2, "UPDATE t SET a = 'second' WHERE id = 7");
      assertThat(cluster.verify(0, 1, ALL)).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  void lostTombstoneIsRestoredSoThatTheNextInsertSurvives(boolean hasCollected) throws Exception {
    try (VerifiedCluster cluster = filled(2)) {
      if (hasCollected) {
        cluster.writeEverywhere(0, "DELETE FROM t WHERE id = 2");
        collectTombstones(cluster.get(0));
      }
      cluster.writeEverywhere(0, "REPLACE INTO t VALUES (7, 'second', 0)");
      cluster.writeEverywhere(0, "DELETE FROM t WHERE id = 7");
      cluster.damage(1, "DELETE FROM t__vg_clock WHERE id = 7");

      assertThat(cluster.verify(1, 0, LOCAL)).containsExactly("1 (7) MISSED_WRITE REPAIRED");

      cluster.writeEverywhere(1, "INSERT INTO t VALUES (7, 'again', 0)");
      assertThat(cluster.read(0, VALUE)).containsExactly("again");
      assertThat(cluster.verify(0, 1, NONE)).isEmpty();
    }
  }

  @Test
  void tombstonesAreNotHashedForAPeerThatCannotHashThem() throws Exception {
    try (VerifiedCluster cluster = filled(2)) {
      cluster.withoutTombstoneHashes.add(1);
      var thresholds = new HashSet<Long>();
      cluster.beforeRequest =
          request -> {
            if (request instanceof VerifyRequest.Digest digest) {
              thresholds.add(digest.tombstonesAbove());
            }
          };
      cluster.verify(0, 1, NONE);
      assertThat(thresholds).containsExactly(VerifyRequest.NO_TOMBSTONES);
    }
  }

  @Test
  void tombstonesCollectedDuringAPassAreNotJudgedWithWitnesses() throws Exception {
    try (VerifiedCluster cluster = filled(3)) {
      cluster.writeEverywhere(0, "DELETE FROM t WHERE id BETWEEN 2 AND 18");
      var judged = new ArrayList<VerifyRequest>();
      cluster.beforeRequest =
          request -> {
            if (request instanceof VerifyRequest.Digest) {
              collectTombstones(cluster.get(1));
            } else if (request instanceof VerifyRequest.Fetch fetch && fetch.withPositions()) {
              judged.add(request);
            }
          };
      assertThat(cluster.verify(0, 1, ALL)).isEmpty();
      assertThat(judged).isEmpty();
    }
  }

  @Test
  void deletionInFlightOfARowThatThePeerNeverHadIsNoDifference() throws Exception {
    try (VerifiedCluster cluster = filled(2)) {
      cluster.write(0, "INSERT INTO t VALUES (99, 'x', 0)");
      cluster.write(0, "DELETE FROM t WHERE id = 99");
      assertThat(cluster.verify(0, 1, ALL)).isEmpty();
    }
  }

  @Test
  void tombstonesCollectedOnOneNodeAreNoDifference() throws Exception {
    try (VerifiedCluster cluster = filled(2)) {
      cluster.writeEverywhere(0, "DELETE FROM t WHERE id BETWEEN 2 AND 18");
      collectTombstones(cluster.get(1));
      assertThat(cluster.read(1, "SELECT count(*) FROM t__vg_clock")).containsExactly("3");
      assertThat(cluster.verify(0, 1, ALL)).isEmpty();
      assertThat(cluster.verify(1, 0, ALL)).isEmpty();
    }
  }

  @Test
  void staleMajorityDoesNotResurrectARowWhoseTombstoneWasCollected() throws Exception {
    try (VerifiedCluster cluster = filled(3)) {
      cluster.write(0, "DELETE FROM t WHERE id = 7");
      collectTombstones(cluster.get(0));
      assertThat(cluster.verify(0, 1, ALL)).isEmpty();
      assertThat(cluster.read(0, VALUE)).isEmpty();
    }
  }

  @Test
  void rowThatACollectedTombstoneMayHaveDeletedIsKeptAndListed() throws Exception {
    try (VerifiedCluster cluster = filled(3)) {
      cluster.write(0, "DELETE FROM t WHERE id = 7");
      cluster.sync(0, 2);
      cluster.claimLatest(1, 0);
      collectTombstones(cluster.get(0));
      collectTombstones(cluster.get(2));
      assertThat(cluster.verify(0, 1, ALL)).containsExactly("0 (7) MISSING_ROW REPAIRED");
      assertThat(cluster.verify(2, 1, LOCAL)).containsExactly("2 (7) MISSING_ROW REPAIRED");
      assertThat(
              cluster
                  .get(0)
                  .connection()
                  .query("SELECT cause || key FROM verdigris_discarded_writes")
                  .texts())
          .containsExactly("revived7");
      cluster.assertConverged();
    }
  }

  @Test
  void staleNeighborDoesNotRestoreRowsThatAComparisonHasRemoved() throws Exception {
    try (VerifiedCluster cluster = filled(3)) {
      cluster.write(0, "DELETE FROM t WHERE id = 7");
      collectTombstones(cluster.get(0));
      Peers.compareKeys(cluster.get(1), cluster.get(0));
      cluster.down.add(0);
      assertThat(cluster.verify(1, 2, ALL)).isEmpty();
    }
  }

  @Test
  void differentSchemasAreNoDifferenceAndShadowStorageIsRepaired() throws Exception {
    try (VerifiedCluster cluster = filled(2)) {
      cluster.add("CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, b TEXT, c INTEGER DEFAULT 3)");
      cluster.add("CREATE TABLE other (k TEXT NOT NULL PRIMARY KEY)");
      cluster.write(2, "INSERT INTO t VALUES (50, '007', 1)");
      cluster.write(3, "INSERT INTO other VALUES ('k')");
      cluster.syncAll();
      assertThat(cluster.verify(0, 2, ALL)).isEmpty();
      assertThat(cluster.verify(3, 2, ALL)).isEmpty();

      cluster.damage(3, "UPDATE __vg_attic SET value = '008' WHERE value = '007'");
      assertThat(cluster.verify(3, 0, LOCAL)).containsExactly("3 (50) ALTERED_VALUE REPAIRED");
      assertThat(cluster.verify(3, 2, NONE)).isEmpty();
    }
  }

  @Test
  void compositeAndCaseInsensitiveKeysAreComparedAndRepaired() throws Exception {
    try (var cluster =
        new VerifiedCluster(
            3,
            "CREATE TABLE k (name TEXT NOT NULL COLLATE NOCASE, n INTEGER NOT NULL, v, PRIMARY KEY"
                + " (name, n DESC))")) {
      cluster.writeEverywhere(
          0,
          "INSERT INTO k SELECT char(65 + value % 5 + 32 * (value % 2)), value, 0 FROM"
              + " generate_series(1, 20)");
      assertThat(cluster.verify(0, 1, ALL)).isEmpty();

      cluster.damage(1, "DELETE FROM k WHERE n = 12; INSERT INTO k VALUES ('D', 77, 0)");
      assertThat(cluster.verify(1, 0, LOCAL))
          .containsExactly("1 ('c', 12) MISSING_ROW REPAIRED", "1 ('d', 77) EXTRA_ROW REPAIRED");
      cluster.assertConverged();
    }
  }

  @Test
  void restoredRowTakesItsUniqueValueBack() throws Exception {
    try (var cluster =
        new VerifiedCluster(
            2, "CREATE TABLE u (id INTEGER NOT NULL PRIMARY KEY, email TEXT UNIQUE)")) {
      cluster.write(0, "INSERT INTO u VALUES (1, 'x')");
      cluster.claimLatest(1, 0);
      cluster.writeEverywhere(1, "INSERT INTO u VALUES (2, 'x')");
      assertThat(cluster.verify(1, 0, LOCAL)).containsExactly("1 (1) MISSING_ROW REPAIRED");
      assertThat(cluster.read(1, "SELECT email FROM u ORDER BY id"))
          .isEqualTo(cluster.read(0, "SELECT email FROM u ORDER BY id"))
          .containsExactlyInAnyOrder("x", "null");
      cluster.assertConverged();
    }
  }

  @Test
  void missedWriteThatViolatesACheckIsMergedAndListedAsAConflict() throws Exception {
    try (var cluster =
        new VerifiedCluster(
            2,
            "CREATE TABLE c (id INTEGER NOT NULL PRIMARY KEY, lo INTEGER, hi INTEGER, CHECK (lo <="
                + " hi))")) {
      cluster.writeEverywhere(0, "INSERT INTO c VALUES (1, 0, 9)");
      cluster.write(0, "UPDATE c SET lo = 8");
      cluster.claimLatest(1, 0);
      cluster.writeEverywhere(1, "UPDATE c SET hi = 5");
      assertThat(cluster.verify(1, 0, LOCAL)).containsExactly("1 (1) MISSED_WRITE REPAIRED");
      assertThat(cluster.read(1, "SELECT count(*) FROM verdigris_conflicts")).containsExactly("1");
      cluster.assertConverged();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          v TEXT NOT NULL UNIQUE | 'ida'
          v TEXT UNIQUE | 'ida'
          v INTEGER | '007'
          v TEXT NOT NULL | NULL
          v TEXT, g AS (json(v)) STORED | 'not json'
          """)
  void alteredPlaceholderIsFoundAndRepaired(String definition, String value) throws Exception {
    try (var cluster =
        new VerifiedCluster(1, "CREATE TABLE p (id INTEGER NOT NULL PRIMARY KEY, v)")) {
      cluster.add(
          "CREATE TABLE p (id INTEGER NOT NULL PRIMARY KEY, n DEFAULT 1, " + definition + ")");
      cluster.writeEverywhere(0, "INSERT INTO p VALUES (1, %1$s), (2, %1$s)".formatted(value));
      cluster.writeEverywhere(1, "UPDATE p SET n = 2");
      List<String> shown = cluster.read(1, "SELECT v FROM p ORDER BY id");
      assertThat(cluster.verify(1, 0, LOCAL)).isEmpty();
      cluster.damage(1, "UPDATE p SET v = '42' WHERE id = 2");

      assertThat(Checker.check(cluster.get(1).connection(), CheckProgress.NONE).findings())
          .hasSize(1);
      assertThat(cluster.verify(1, 0, LOCAL)).containsExactly("1 (2) ALTERED_VALUE REPAIRED");
      assertThat(cluster.read(1, "SELECT v FROM p ORDER BY id")).isEqualTo(shown);
      assertThat(cluster.verify(1, 0, LOCAL)).isEmpty();
      assertThat(Checker.check(cluster.get(1).connection(), CheckProgress.NONE).findings())
          .isEmpty();
    }
  }

  @Test
  void repairThatFailsIsRolledBackAndDoesNotBlockOtherRepairs() throws Exception {
    try (VerifiedCluster cluster = filled(2)) {
      cluster.damage(1, "DELETE FROM t WHERE id IN (6, 7)");
      Peers.failClockInserts(cluster.get(1), "NEW.id = 6");
      assertThat(cluster.verify(1, 0, LOCAL))
          .containsExactly("1 (6) MISSING_ROW REPAIR_FAILED", "1 (7) MISSING_ROW REPAIRED");
      assertThat(cluster.read(1, "SELECT id FROM t WHERE id IN (6, 7)")).containsExactly("7");

      cluster.damage(1, "DROP TRIGGER rejects");
      assertThat(cluster.verify(1, 0, LOCAL)).containsExactly("1 (6) MISSING_ROW REPAIRED");
      cluster.assertConverged();
    }
  }

  @Test
  void missedWriteOnWhichAnExpressionFailsIsRepairedWithAPlaceholder() throws Exception {
    try (var cluster = new VerifiedCluster(1, "CREATE TABLE p (id INTEGER PRIMARY KEY, v)")) {
      cluster.add("CREATE TABLE p (id INTEGER PRIMARY KEY, v, g AS (json(v)) STORED)");
      cluster.write(0, "INSERT INTO p VALUES (1, 'not json')");
      cluster.claimLatest(1, 0);
      assertThat(cluster.verify(1, 0, LOCAL)).containsExactly("1 (1) MISSING_ROW REPAIRED");
      assertThat(cluster.read(1, "SELECT value FROM verdigris_conflicts"))
          .containsExactly("not json");
      assertThat(cluster.verify(1, 0, LOCAL)).isEmpty();
    }
  }

  @Test
  void rowThatWasRestoredBesideItsTombstoneIsRemoved() throws Exception {
    try (VerifiedCluster cluster = filled(2)) {
      cluster.writeEverywhere(0, "DELETE FROM t WHERE id = 7");
      cluster.damage(1, "INSERT INTO t VALUES (7, 'm', 7)");
      assertThat(cluster.verify(1, 0, LOCAL)).containsExactly("1 (7) EXTRA_ROW REPAIRED");
      assertThat(cluster.read(1, VALUE)).isEmpty();
      cluster.assertConverged();
    }
  }

  @Test
  void damagedRowWithAWriteThatNoPeerHasIsNotReplaced() throws Exception {
    try (VerifiedCluster cluster = filled(2)) {
      cluster.write(1, "UPDATE t SET b = 0 WHERE id = 7");
      cluster.claimLatest(0, 1);
      cluster.damage(1, "DELETE FROM t WHERE id = 7");
      assertThat(cluster.verify(1, 0, LOCAL)).contains("1 (7) MISSING_ROW UNDECIDED");
      assertThat(cluster.read(1, VALUE)).isEmpty();
    }
  }

  @Test
  void remoteInsertReplacesRowThatHasNoClock() {
    try (VerifiedCluster cluster = filled(2)) {
      cluster.damage(1, "INSERT INTO t VALUES (99, 'x', 0)");
      cluster.writeEverywhere(0, "INSERT INTO t VALUES (99, 'remote', 1)");
      assertThat(cluster.read(1, "SELECT a FROM t WHERE id = 99")).containsExactly("remote");
      cluster.assertConverged();
    }
  }

  @Test
  void valueThatNoLongerMatchesItsIndexIsRepaired() throws Exception {
    try (var cluster = new VerifiedCluster(3, TABLE, "CREATE INDEX by_a ON t (a)")) {
      cluster.writeEverywhere(0, "INSERT INTO t VALUES (7, 'balance=1000', 77)");
      String image = new String(cluster.get(1).image(), StandardCharsets.ISO_8859_1);
      // In the table, but not in the index, the byte of the next column follows the text.
      byte[] altered =
          image.replace("balance=1000M", "balance=9000M").getBytes(StandardCharsets.ISO_8859_1);
      cluster
          .replicas
          .set(1, Replica.open(ReplicaConfig.image(altered), new HybridClock(() -> 0)))
          .close();

      assertThat(cluster.verify(1, 0, LOCAL)).containsExactly("1 (7) ALTERED_VALUE REPAIRED");
      assertThat(cluster.read(1, "PRAGMA integrity_check")).containsExactly("ok");
      cluster.assertConverged();
    }
  }
}
