package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.schema.Ddl;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.replica.PendingActionScan;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that a constraint's action follows a merge exactly if there is evidence of concurrent writes.
class ConstraintActionsTest {
  private static final String PARENT = "CREATE TABLE p(id INTEGER PRIMARY KEY)";
  private static final String CHILD =
      "CREATE TABLE c(id INTEGER PRIMARY KEY, p INTEGER DEFAULT 1 REFERENCES p ON DELETE CASCADE,"
          + " note TEXT)";
  private static final String INSERT_PARENTS = "INSERT INTO p VALUES (1), (2), (3)";
  private static final String INSERT_CHILD = "INSERT INTO c(id, p) VALUES (7, 1)";
  private static final String DELETE_PARENT = "DELETE FROM p WHERE id = 1";
  private static final String CHILDREN = "SELECT id, p FROM c";

  private final AtomicLong nanos = new AtomicLong(1_800_000_000_000_000_000L);
  private final List<Replica> opened = new ArrayList<>();
  private final Replica a = open(0);

  @AfterEach
  void close() {
    Replicas.checkAndClose(opened);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -24, 24})
  void childSurvivesIfTheDeletionOvertakesItsMove(int clockErrorHours) {
    run(a, PARENT, CHILD, INSERT_PARENTS, INSERT_CHILD);
    Replica b = open(ReplicaConfig.image(join(clockErrorHours).image()), clockErrorHours);
    List<Changeset> move = run(b, "UPDATE c SET p = 2");

    a.apply(run(b, DELETE_PARENT));
    a.apply(move);

    assertThat(text(a, CHILDREN)).isEqualTo("7,2");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, -24, 24})
  void concurrentlyInsertedChildIsDeletedWhicheverWriteIsLater(int clockErrorHours) {
    run(a, PARENT, CHILD, INSERT_PARENTS);
    Replica b = join(clockErrorHours);
    run(a, INSERT_CHILD);
    run(b, DELETE_PARENT);

    Peers.sendAllBetween(opened);

    assertThat(text(a, CHILDREN) + text(b, CHILDREN)).isEmpty();
    assertThat(text(a, "SELECT table_name, key FROM verdigris_discarded_writes")).isEqualTo("c,7");
  }

  @Test
  void deleterOfADeclaredKeyRunsTheAction() {
    run(a, "CREATE TABLE p(id INTEGER NOT NULL)", INSERT_PARENTS);
    run(a, "ALTER TABLE p ADD PRIMARY KEY (id)", CHILD);
    Replica b = join(0);
    List<Changeset> insert = run(a, INSERT_CHILD);
    run(b, DELETE_PARENT);

    assertThat(b.apply(insert).orphanCommit()).isNotNull();
    assertThat(text(b, CHILDREN)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"IGNORE", "REPLACE"})
  void rowSurvivesIfTheReuseOfItsValueOvertakesTheRelease(String action) {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, u UNIQUE ON CONFLICT " + action + ")",
        "INSERT INTO t VALUES (1, 'x')");
    Replica b = join(action.equals("IGNORE") ? -1 : 0); // so that row 1 loses
    List<Changeset> release = run(b, "UPDATE t SET u = 'y'");

    a.apply(run(b, "INSERT INTO t VALUES (2, 'x')"));
    a.apply(release);

    assertThat(text(a, "SELECT * FROM t ORDER BY id")).isEqualTo("1,y 2,x");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE t SET u = 'x' WHERE id = 2",
        "UPDATE t SET late = 'x' WHERE id = 2",
        "UPDATE t SET late = 'x' WHERE id = 2; UPDATE t SET u = 'z' WHERE id = 2",
        "UPDATE t SET id = 3, u = 'x' WHERE id = 2",
        "INSERT INTO t(id) VALUES (3); UPDATE t SET u = 'x' WHERE id = 3; DELETE FROM t WHERE id ="
            + " 2"
      })
  void ignoreListsARowThatExistedBeforeTheConflictingWrite(String transactions) {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, u UNIQUE ON CONFLICT IGNORE)",
        "INSERT INTO t VALUES (2, 'old')");
    run(
        a,
        "ALTER TABLE t ADD COLUMN late TEXT",
        "ALTER TABLE t ADD CONSTRAINT once UNIQUE (late) ON CONFLICT IGNORE");
    Replica b = join(0);
    run(a, "INSERT INTO t(id, u, late) VALUES (1, 'x', 'x')");
    List.of(transactions.split(";")).forEach(statement -> run(b, statement.strip()));

    Peers.sendAllBetween(opened);
    a.applyPendingActions();

    for (Replica node : opened) {
      assertThat(text(node, "SELECT count(*) FROM t")).isEqualTo("2");
      assertThat(text(node, "SELECT kind, value FROM verdigris_conflicts")).isEqualTo("unique,x");
    }
  }

  /// Up to 0.5.0, the times of an actor's versions fell when its clock was corrected.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void restartedNodeWritesLaterThanAnOldVersionWithAWrongClock(boolean receivedBeforeUpgrade) {
    run(a, PARENT, CHILD, INSERT_PARENTS);
    run(a, INSERT_CHILD);
    run(a, "INSERT INTO p VALUES (4)");
    long fiveYears = Duration.ofDays(5 * 365).toSeconds() << 32;
    a.connection().exec("UPDATE __vg_log SET ts = ts + " + fiveYears + " WHERE version = 2");
    Replica joined = join(0);
    if (receivedBeforeUpgrade) {
      joined.connection().exec("DELETE FROM __vg_state WHERE key LIKE '%lamport%'");
    }
    Replica b = open(ReplicaConfig.image(joined.image()), 0);
    List<Changeset> move = run(b, "UPDATE c SET p = 2");

    a.apply(run(b, DELETE_PARENT));
    a.apply(move);

    assertThat(text(a, CHILDREN)).isEqualTo("7,2");
  }

  @Test
  void defaultOfACellThatHasNotArrivedCausesNoAction() {
    run(a, PARENT, CHILD, INSERT_PARENTS);
    Replica b = join(0);
    run(b, "INSERT INTO c VALUES (7, 2, 'note')");
    run(b, "UPDATE c SET p = 3");
    run(a, DELETE_PARENT);

    Peers.writtenBy(b).forEach(version -> a.apply(List.of(version)));

    assertThat(text(a, CHILDREN)).isEqualTo("7,3");
  }

  @Test
  void concurrentReloadOfParentsWithoutForeignKeysKeepsTheChild() {
    run(a, PARENT, CHILD, INSERT_PARENTS);
    Replica b = join(0);
    List<Changeset> deletion = run(b, "PRAGMA foreign_keys = OFF", "DELETE FROM p");
    run(a, INSERT_CHILD);

    a.apply(deletion);
    a.apply(run(b, INSERT_PARENTS));

    assertThat(text(a, CHILDREN)).isEqualTo("7,1");
  }

  @Test
  void writeOfANodeWithASlowClockFollowsDeletionsThatWereCollectedBeforeItJoined() {
    run(a, PARENT, CHILD, INSERT_PARENTS);
    Replica deleter = join(0);
    a.apply(run(deleter, DELETE_PARENT));
    Reaper.Rules all = _ -> new Reaper.Rule(Long.MAX_VALUE, null);
    assertThat(a.reap(all) + a.reap(all)).isPositive();
    Replica slow = open(-24);
    Peers.compareKeys(slow, a);
    Peers.sendMissing(a, slow);
    List<Changeset> reinsertion = run(slow, "INSERT INTO p VALUES (1)");

    deleter.apply(run(slow, INSERT_CHILD));
    deleter.apply(reinsertion);

    assertThat(text(deleter, CHILDREN)).isEqualTo("7,1");
  }

  @Test
  void restoredNodeDoesNotActOnAWriteThatPeersHaveReturnedToIt() {
    run(a, PARENT, CHILD, INSERT_PARENTS);
    Replica restored = open(ReplicaConfig.image(a.image()), 0);
    List<Changeset> insert = run(join(0), INSERT_CHILD);
    a.apply(insert);
    List<Changeset> move = run(a, "UPDATE c SET p = 2");

    restored.apply(run(a, DELETE_PARENT));
    restored.apply(insert);
    restored.apply(move);

    assertThat(text(restored, CHILDREN)).isEqualTo("7,2");
  }

  @Test
  void orphanWithAColumnThatHasNotArrivedGetsItsAction() {
    run(a, PARENT, CHILD, INSERT_PARENTS);
    Replica b = join(0);
    run(b, "ALTER TABLE c ADD COLUMN extra");
    List<Changeset> insert = run(b, INSERT_CHILD);
    run(a, DELETE_PARENT);

    a.apply(insert);

    assertThat(text(a, CHILDREN)).isEmpty();
  }

  @Test
  void tableWithOrphansCanBeReplacedByOneWithAnotherKey() {
    Replica b = join(0);
    b.apply(run(a, PARENT, "CREATE TABLE c(x, y, p INTEGER REFERENCES p, PRIMARY KEY (x, y))"));
    b.apply(run(a, "PRAGMA foreign_keys = OFF", "INSERT INTO c VALUES (1, 1, 9)"));
    run(a, "DELETE FROM c");

    b.apply(run(a, "DROP TABLE c", CHILD, INSERT_PARENTS, INSERT_CHILD));

    assertThat(text(b, CHILDREN)).isEqualTo("7,1");
    assertThat(text(b, "SELECT * FROM verdigris_conflicts")).isEmpty();
  }

  @Test
  void foreignKeysPragmaThatCannotHaveItsEffectFailsItsTransaction() {
    String off = "PRAGMA foreign_keys = OFF";
    String on = "PRAGMA foreign_keys = ON";
    run(a, PARENT, CHILD, INSERT_PARENTS, INSERT_CHILD);

    assertThatThrownBy(() -> run(a, off)).hasMessageContaining("send it in one transaction");
    assertThatThrownBy(() -> run(a, DELETE_PARENT, off)).hasMessageContaining("no effect");
    assertThatThrownBy(() -> run(a, off, on, DELETE_PARENT))
        .hasMessageContaining("in another transaction");
    run(a, on, off, DELETE_PARENT, on);

    assertThat(text(a, CHILDREN)).isEqualTo("7,1");
  }

  @Test
  void thirdNodeActsOnlyOnRequest() {
    run(a, PARENT, CHILD, INSERT_PARENTS);
    Replica b = join(0);
    Replica c = join(0);
    a.apply(run(b, INSERT_CHILD));
    a.apply(run(c, DELETE_PARENT));
    assertThat(text(a, CHILDREN)).isEqualTo("7,1");

    a.applyPendingActions();

    assertThat(text(a, CHILDREN)).isEmpty();
  }

  @Test
  void requestCoversEveryPageAndRecordsChildrenOfAParentWithoutTombstone() {
    run(a, PARENT, CHILD);
    run(
        a,
        "PRAGMA foreign_keys = OFF",
        "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1001) INSERT INTO"
            + " c(id) SELECT i FROM n");

    assertThat(a.applyPendingActions()).hasSize(2);

    assertThat(text(a, CHILDREN)).isEmpty();
    assertThat(text(a, "SELECT cause, count(*) FROM verdigris_discarded_writes"))
        .isEqualTo("cascade,1001");
  }

  @Test
  void requestSkipsARowThatBecameValidAfterItWasRead() {
    run(
        a,
        "CREATE TABLE t(id INTEGER PRIMARY KEY, u UNIQUE ON CONFLICT REPLACE)",
        "INSERT INTO t VALUES (1, 'x')");
    Replica b = join(0);
    List<Changeset> release = run(b, "UPDATE t SET u = 'y'");
    a.apply(run(b, "INSERT INTO t VALUES (2, 'x')"));
    PendingActionScan scan = a.core().actions().scanPending("T");
    assertThat(scan.readPage()).isTrue();

    a.apply(release);

    assertThat(scan.applyPage(false)).isNull();
    assertThat(scan.counts()).isEmpty();
  }

  @Test
  void requestForAnUnknownTableIsRejected() {
    assertThatThrownBy(() -> a.core().actions().scanPending("typo"))
        .hasMessage("there is no replicated table 'typo'");
  }

  private Replica join(int clockErrorHours) {
    Replica replica = open(clockErrorHours);
    Peers.sendMissing(a, replica);
    return replica;
  }

  private Replica open(int clockErrorHours) {
    return open(ReplicaConfig.memory(new ActorId(0, opened.size() + 1)), clockErrorHours);
  }

  private Replica open(ReplicaConfig config, int clockErrorHours) {
    long error = Duration.ofHours(clockErrorHours).toNanos();
    Replica replica = Replica.open(config, new HybridClock(() -> nanos.addAndGet(1_000) + error));
    replica.setDdlMode(Ddl.CLUSTER);
    opened.add(replica);
    return replica;
  }
}
