package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests tables whose key has a collation, on two replicas that write the same key with different
/// text.
class KeyCollationTest {
  private static final String T =
      "CREATE TABLE t(id TEXT COLLATE NOCASE PRIMARY KEY NOT NULL, a, b)";

  private final HybridClock clock = new HybridClock(() -> 1_700_000_000_000_000_000L);
  private final List<Replica> opened = new ArrayList<>();
  private final Replica one = open(1, T);
  private final Replica two = open(2, T);

  private Replica open(long id, String... schema) {
    Replica replica = Replica.open(ReplicaConfig.memory(new ActorId(0, id)), clock);
    opened.add(replica);
    replica.applySchema(List.of(schema));
    return replica;
  }

  @AfterEach
  void close() {
    opened.forEach(Replica::close);
  }

  private static void write(Replica replica, String statement) {
    replica.transact(session -> session.execute(statement));
  }

  private static String rows(Replica replica, String query) {
    var rows = new ArrayList<String>();
    try (Statement row = replica.connection().prepare(query)) {
      while (row.step()) {
        rows.add(
            IntStream.range(0, row.columnCount())
                .mapToObj(i -> String.valueOf(row.columnText(i)))
                .collect(Collectors.joining(",")));
      }
    }
    return String.join(" ", rows);
  }

  private static void sendAll(Replica from, Replica to) {
    var changesets = new ArrayList<Changeset>();
    from.versionVector()
        .forEach(
            (actor, versions) ->
                from.read(
                    new Need.Whole(actor, VersionRange.of(1, versions.head().value())),
                    changesets::add));
    assertThat(to.apply(changesets).parked()).isEmpty();
  }

  /// Syncs in both directions and asserts that the replicas have converged.
  private void syncAll() {
    sendAll(one, two);
    sendAll(two, one);
    assertThat(one.versionVector().values()).allMatch(ActorVersions::isComplete);
    assertThat(one.versionVector()).isEqualTo(two.versionVector());
    assertThat(one.digest()).isEqualTo(two.digest());
    for (Replica replica : List.of(one, two)) {
      assertThat(Checker.check(replica.connection(), CheckProgress.NONE).findings()).isEmpty();
    }
  }

  @Test
  void equivalentKeysMergeIntoOneRowWithTheGreaterText() {
    write(one, "INSERT INTO t VALUES ('KEY', 1, 1)");
    write(two, "INSERT INTO t VALUES ('Key', 2, 0)");
    syncAll();
    assertThat(rows(one, "SELECT * FROM t")).isEqualTo("Key,2,1");
    assertThat(rows(two, "SELECT a FROM t WHERE id = 'kEY'")).isEqualTo("2");
  }

  @Test
  void deleteWithEquivalentKeyDeletesTheRow() {
    write(one, "INSERT INTO t VALUES ('key', 1, 1)");
    syncAll();
    write(two, "DELETE FROM t WHERE id = 'KEY'");
    syncAll();
    assertThat(rows(one, "SELECT count(*) FROM t")).isEqualTo("0");
    write(one, "INSERT INTO t VALUES ('KEY', 2, 2)");
    syncAll();
    // In cr-sqlite, receiving the tombstone with the old key text again would delete the row.
    sendAll(one, two);
    assertThat(rows(two, "SELECT * FROM t")).isEqualTo("KEY,2,2");
  }

  @Test
  void changingKeyTextIsAWriteToOneColumn() {
    write(one, "INSERT INTO t VALUES ('key', 1, 1)");
    syncAll();
    write(one, "UPDATE t SET id = 'KEY'");
    write(two, "UPDATE t SET a = 7 WHERE id = 'Key'");
    syncAll();
    assertThat(rows(one, "SELECT * FROM t")).isEqualTo("KEY,7,1");
    assertThat(
            rows(
                one,
                "SELECT DISTINCT cid, val, col_version, cl FROM crsql_changes "
                    + "WHERE cid = 'id'"))
        .isEqualTo("id,KEY,2,1");
  }

  @Test
  void replacingRowWithEquivalentKeyReinsertsIt() {
    write(one, "INSERT INTO t VALUES ('key', 1, 1)");
    syncAll();
    write(two, "INSERT OR REPLACE INTO t(id, a) VALUES ('KEY', 2)");
    syncAll();
    assertThat(rows(one, "SELECT * FROM t")).isEqualTo("KEY,2,null");
    assertThatThrownBy(() -> write(one, "INSERT INTO t(id) VALUES ('kEy')"))
        .isInstanceOf(SqliteException.class)
        .hasMessageContaining("UNIQUE");
  }

  @Test
  void changingToDifferentKeyMovesTheRow() {
    write(one, "INSERT INTO t VALUES ('Old', 1, 2)");
    syncAll();
    write(one, "UPDATE t SET id = 'New' WHERE id = 'OLD'");
    syncAll();
    assertThat(rows(two, "SELECT * FROM t")).isEqualTo("New,1,2");
  }

  @Test
  void replicaWithoutTheTableRelaysKeyText() {
    Replica relay = open(3, "CREATE TABLE u(id INTEGER PRIMARY KEY NOT NULL)");
    write(one, "INSERT INTO t VALUES ('KEY', 1, 1)");
    write(two, "INSERT INTO t VALUES ('Key', 2, 0)");
    sendAll(one, relay);
    sendAll(two, relay);
    syncAll();
    assertThat(relay.digest().clocks()).isEqualTo(one.digest().clocks());
    Replica late = open(4, T);
    sendAll(relay, late);
    assertThat(rows(late, "SELECT * FROM t")).isEqualTo("Key,2,1");
    relay.applySchema(List.of(T));
    assertThat(rows(relay, "SELECT * FROM t")).isEqualTo("Key,2,1");
    assertThat(relay.digest()).isEqualTo(late.digest());
  }

  @Test
  void localTableKeepsKeyTextWhenItBecomesReplicated() {
    String plain =
        "CREATE TABLE p(x TEXT COLLATE RTRIM NOT NULL, y INTEGER NOT NULL, z, "
            + "PRIMARY KEY (y, x)) WITHOUT ROWID";
    write(one, plain);
    write(one, "INSERT INTO p VALUES ('end  ', 1, 'z')");
    one.applySchema(List.of(T, plain));
    two.applySchema(List.of(T, plain));
    write(two, "INSERT INTO p VALUES (' end', 1, 'other')");
    syncAll();
    assertThat(rows(two, "SELECT quote(x), z FROM p ORDER BY x"))
        .isEqualTo("' end',other 'end  ',z");
  }

  @Test
  void versionWrittenWithDifferentCollationIsParked() {
    Replica exact = open(3, T.replace(" COLLATE NOCASE", ""));
    write(exact, "INSERT INTO t VALUES ('Key', 1, 1)");
    var changesets = new ArrayList<Changeset>();
    exact.read(new Need.Whole(exact.actor(), VersionRange.of(1, 1)), changesets::add);
    assertThat(one.apply(changesets).parked())
        .singleElement()
        .satisfies(parked -> assertThat(parked.reason()).contains("a different collation"));
    assertThat(rows(one, "SELECT count(*) FROM t")).isEqualTo("0");
    write(one, "INSERT INTO t VALUES ('Mine', 2, 2)");
    changesets.clear();
    one.read(new Need.Whole(one.actor(), VersionRange.of(1, 1)), changesets::add);
    assertThat(exact.apply(changesets).parked())
        .singleElement()
        .satisfies(parked -> assertThat(parked.reason()).contains("part of the key"));
  }

  @Test
  void schemaIsRejectedIfPeersUseDifferentCollation() {
    Replica exact = open(3, "CREATE TABLE x(id TEXT PRIMARY KEY NOT NULL)");
    write(exact, "INSERT INTO x VALUES ('Key')");
    sendAll(exact, one);
    assertThatThrownBy(
            () ->
                one.applySchema(
                    List.of(T, "CREATE TABLE x(id TEXT COLLATE NOCASE PRIMARY KEY NOT NULL)")))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining("the key Key");
    one.applySchema(List.of(T, "CREATE TABLE x(id TEXT PRIMARY KEY NOT NULL)"));
    assertThat(rows(one, "SELECT * FROM x")).isEqualTo("Key");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " COLLATE RTRIM"})
  void keyCollationCannotBeChanged(String other) {
    List<SchemaText> texts = SchemaText.all("test", List.of(T.replace(" COLLATE NOCASE", other)));
    assertThatThrownBy(() -> one.applySchema(texts, Permission.DESTRUCTIVE))
        .isInstanceOfSatisfying(
            SchemaException.class,
            rejection -> assertThat(rejection.code()).isEqualTo(SchemaException.Code.KEY_REPLACED));
  }
}
