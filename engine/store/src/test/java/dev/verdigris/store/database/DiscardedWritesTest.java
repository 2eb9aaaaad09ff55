package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReorderedCluster.deliver;
import static dev.verdigris.store.database.ReorderedCluster.permutations;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.CausalContext;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.ReorderedCluster.Transaction;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which writes are recorded as discarded.
class DiscardedWritesTest {
  private static final Instant START = Instant.ofEpochSecond(1_798_761_600);
  private static final String LISTED =
      "SELECT cause, table_name, key, column_name, value, winner_value FROM"
          + " verdigris_discarded_writes ORDER BY 2, 3, 4, 5";

  private final ReorderedCluster cluster = new ReorderedCluster();
  private final Replica a = cluster.add();
  private final Replica b = cluster.add();
  private final Replica c = cluster.add();
  private Transaction first = new Transaction("", List.of());

  @BeforeEach
  void createTables() {
    first =
        cluster.run(
            c,
            "CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT, port INT DEFAULT 80)",
            "CREATE TABLE child (id INTEGER PRIMARY KEY, t INT REFERENCES t ON DELETE CASCADE)",
            "CREATE TABLE grandchild (id INTEGER PRIMARY KEY, child INT REFERENCES child ON DELETE"
                + " SET NULL)",
            "CREATE TABLE tag (name TEXT PRIMARY KEY)",
            "CREATE TABLE login (id INTEGER PRIMARY KEY, name TEXT UNIQUE ON CONFLICT IGNORE)",
            "INSERT INTO t VALUES (1, 'old', 1)",
            "INSERT INTO login VALUES (9, 'old')");
    cluster.sync();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void runEach(Replica replica, String statements) {
    List.of(statements.split(";")).forEach(statement -> cluster.run(replica, statement));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          UPDATE t SET v = 'a' | UPDATE t SET v = 'b' | overwrite,t,1,v,a,b
          UPDATE t SET v = 'z' | UPDATE t SET v = 'b'; UPDATE t SET v = 'c' | overwrite,t,1,v,z,c
          UPDATE t SET v = NULL | UPDATE t SET v = 'b' | overwrite,t,1,v,null,b
          UPDATE t SET v = 'a' | DELETE FROM t | delete,t,1,v,a,null
          UPDATE t SET v = 'a' | DELETE FROM t; INSERT INTO t VALUES (1, 'b', 1) | overwrite,t,1,v,a,b
          UPDATE t SET v = 'a' | UPDATE t SET id = 2 | delete,t,1,v,a,null
          INSERT INTO t VALUES (2, NULL, 22) | INSERT INTO t (id, v) VALUES (2, 'b') | overwrite,t,2,port,22,80
          INSERT INTO tag VALUES ('x') | INSERT INTO tag VALUES ('x'); DELETE FROM tag | delete,tag,x,null,null,null
          INSERT INTO child VALUES (5, 1); INSERT INTO grandchild VALUES (6, 5) | DELETE FROM t | delete,child,5,t,1,null overwrite,grandchild,6,child,5,null
          INSERT INTO login VALUES (1, 'ida') | DROP TABLE login | drop,login,1,name,ida,null
          INSERT INTO tag VALUES ('x') | DROP TABLE tag | drop,tag,x,null,null,null
          UPDATE login SET name = 'ida' | DROP TABLE login | delete,login,9,name,ida,null
          INSERT INTO t VALUES (2, 'a', 2) | ALTER TABLE t DROP COLUMN v | drop,t,2,v,a,null
          UPDATE t SET v = 'a' | UPDATE t SET v = 'b'; ALTER TABLE t RENAME TO u | overwrite,u,1,v,a,b
          UPDATE t SET v = 'a' | UPDATE t SET port = 2 | ""
          UPDATE t SET v = 'same' | UPDATE t SET v = 'b'; UPDATE t SET v = 'same' | ""
          DELETE FROM t | DELETE FROM t | ""
          """)
  @Tag("long")
  void authorListsItsWriteThatLost(String loser, String winner, String expected) {
    runEach(a, loser);
    runEach(b, winner);
    // The winner never receives the write that it discards.
    Peers.sendMissing(b, a);
    cluster.sync();

    assertThat(text(a, LISTED)).isEqualTo(expected);
  }

  @Test
  void entryNamesBothWriters() {
    Transaction lost = cluster.run(a, "UPDATE t SET v = 'a'");
    Transaction winner = cluster.run(b, "DELETE FROM t");
    deliver(lost, c);
    deliver(winner, c);

    assertThat(
            text(
                c,
                "SELECT actor, version, written_at, winner_actor, winner_version, winner_written_at"
                    + " FROM verdigris_discarded_writes"))
        .matches(
            a.actor().toUuidString()
                + ",1,2027-01-01 00:00:00.00[12],"
                + b.actor().toUuidString()
                + ",1,2027-01-01 00:00:00.00[23]");
  }

  @Test
  void rowThatAUniqueConstraintDeletesIsListed() {
    cluster.run(b, "INSERT INTO login VALUES (2, 'ida')");
    cluster.run(a, "INSERT INTO login VALUES (1, 'ida')");
    cluster.sync();

    assertThat(text(a, LISTED)).isEqualTo("unique,login,1,name,ida,null");
  }

  @Test
  void authorListsTheRowsOfItsOwnCascade() {
    runEach(b, "DELETE FROM t");
    runEach(a, "INSERT INTO child VALUES (5, 1); INSERT INTO grandchild VALUES (6, 5)");
    cluster.sync();

    assertThat(text(a, LISTED))
        .isEqualTo("cascade,child,5,t,1,null cascade,grandchild,6,child,5,null");
  }

  @Test
  void authorListsARowThatAnotherNodeCascaded() {
    deliver(cluster.run(a, "INSERT INTO child VALUES (5, 1)"), c);
    deliver(cluster.run(b, "DELETE FROM t"), c);
    assertThat(c.applyPendingActions()).hasSize(1);
    var changes = new ArrayList<Changeset>();
    c.readVersion(new DbVersion(2), changes::add);
    a.apply(changes);

    assertThat(text(c, LISTED)).isEqualTo("cascade,child,5,t,1,null");
    assertThat(text(a, LISTED)).isEqualTo("delete,child,5,t,1,null");
  }

  /// A user trigger makes the capture write clocks immediately.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void overwritesAreNotListedInAnyOrder(boolean withTriggers) {
    var chain = new ArrayList<Transaction>();
    List<String> steps =
        List.of(
            "UPDATE t SET v = 'z'",
            "DELETE FROM t",
            "INSERT INTO t VALUES (1, 'y', 2)",
            "UPDATE t SET id = 2");
    List<Replica> writers = List.of(a, b, c, a);
    if (withTriggers) {
      List.of(a, b, c)
          .forEach(replica ->
              replica.transact(session ->
                  session.execute("CREATE TRIGGER other AFTER INSERT ON tag BEGIN SELECT 1; END")));
    }
    for (int i = 0; i < steps.size(); i++) {
      chain.add(cluster.run(writers.get(i), steps.get(i)));
      cluster.sync();
    }

    for (List<Transaction> order : permutations(chain)) {
      cluster.withObserver(observer -> {
        deliver(first, observer);
        order.forEach(transaction -> deliver(transaction, observer));
        assertThat(text(observer, LISTED)).as("%s", order).isEmpty();
      });
    }
    cluster.assertAfterSync(LISTED, "");
  }

  @Test
  void dropDoesNotListWhatItHadSeen() {
    cluster.run(a, "INSERT INTO t VALUES (2, 'a', 2)", "INSERT INTO tag VALUES ('x')");
    cluster.sync();
    cluster.run(b, "DELETE FROM tag");
    deliver(cluster.run(b, "DROP TABLE tag", "ALTER TABLE t DROP COLUMN v"), a);

    cluster.assertAfterSync(LISTED, "");
  }

  @Test
  void rowWithMoreWritersThanAContextHoldsListsOnlyTheConcurrentWrite() {
    cluster.run(a, "UPDATE t SET v = 'seen'");
    Replica last = a;
    for (int i = 0; i < CausalContext.ENTRIES_MAX + 2; i++) {
      last = cluster.addCopyOf(last);
      cluster.run(last, "UPDATE t SET v = 'by " + i + "', port = " + (i + 2));
    }
    cluster.run(a, "UPDATE t SET port = 99");
    Peers.sendMissing(last, a);

    assertThat(text(a, LISTED)).isEqualTo("overwrite,t,1,port,99,19");
  }

  @Test
  void contextSurvivesChunksPruningAndRelays() {
    cluster.run(c, "INSERT INTO t SELECT value, 'row', 0 FROM generate_series(2, 2000)");
    cluster.sync();
    cluster.run(a, "UPDATE t SET v = 'a' WHERE id = 1");
    Transaction large = cluster.run(b, "DELETE FROM t");
    assertThat(large.changesets()).hasSizeGreaterThan(1);
    large.changesets().reversed().forEach(chunk -> c.apply(List.of(chunk)));
    deliver(
        cluster.run(b, "INSERT INTO t SELECT value, 'new', 0 FROM generate_series(2, 2000)"), c);
    c.pruneLog();
    Peers.sendMissing(c, a);

    assertThat(text(a, LISTED)).isEqualTo("delete,t,1,v,a,null");
  }

  @Test
  void onlyTiesAreListedForAVersionWithoutContext() {
    cluster.run(a, "UPDATE t SET v = 'a'");
    var sent =
        (Changeset.Full) cluster.run(b, "UPDATE t SET v = 'b', port = 2").changesets().getFirst();
    a.apply(
        List.of(
            new Changeset.Full(
                sent.actor(),
                sent.version(),
                sent.changes(),
                sent.seqs(),
                sent.lastSeq(),
                sent.timestamp())));
    deliver(cluster.run(a, "DELETE FROM t"), c);

    assertThat(text(a, LISTED)).isEqualTo("overwrite,t,1,v,a,b");
    assertThat(text(c, LISTED)).isEmpty();
  }

  @Test
  void oldestEntriesGiveWayAtTheSizeLimit() {
    cluster.run(
        a, "INSERT INTO t SELECT value, zeroblob(4000000), NULL FROM generate_series(2, 11)");
    cluster.run(b, "INSERT INTO t (id) SELECT value FROM generate_series(2, 11)", "DELETE FROM t");
    Peers.sendMissing(b, a);

    assertThat(
            text(
                a, "SELECT min(key), max(key), min(length(value)) FROM verdigris_discarded_writes"))
        .isEqualTo("3,11,4000000");
  }

  @Test
  void entriesExpire() {
    cluster.run(a, "UPDATE t SET v = 'a'");
    deliver(cluster.run(b, "DELETE FROM t"), a);

    a.expireDiscardedWrites(START.plus(Duration.ofDays(29)).getEpochSecond());
    assertThat(text(a, LISTED)).isNotEmpty();
    a.expireDiscardedWrites(START.plus(Duration.ofDays(31)).getEpochSecond());
    assertThat(text(a, LISTED)).isEmpty();
  }

  private Replica restartWithClockError(Replica replica, Duration error) {
    long nanos = TimeUnit.SECONDS.toNanos(START.plus(error).getEpochSecond());
    return Replica.open(ReplicaConfig.image(replica.image()), new HybridClock(() -> nanos));
  }

  @Test
  void entryRecordedWhileTheClockWasBehindSurvivesItsCorrection() {
    cluster.run(a, "UPDATE t SET v = 'a'");
    try (Replica behind = restartWithClockError(a, Duration.ofDays(-60))) {
      behind.apply(cluster.run(b, "DELETE FROM t").changesets());

      behind.expireDiscardedWrites(START.getEpochSecond());

      assertThat(text(behind, LISTED)).isEqualTo("delete,t,1,v,a,null");
    }
  }

  @Test
  void entryRecordedWhileTheClockIsAheadRemovesNoOther() {
    cluster.run(a, "UPDATE t SET v = 'a'", "UPDATE login SET name = 'a'");
    deliver(cluster.run(b, "DELETE FROM t"), a);
    try (Replica ahead = restartWithClockError(a, Duration.ofDays(60))) {
      ahead.apply(cluster.run(b, "DELETE FROM login").changesets());

      assertThat(text(ahead, LISTED)).isEqualTo("delete,login,9,name,a,null delete,t,1,v,a,null");
    }
  }
}
