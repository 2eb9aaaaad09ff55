package dev.verdigris.schema;

import static dev.verdigris.crr.testing.TestDatabase.sendAll;
import static dev.verdigris.schema.Schemas.applySchema;
import static dev.verdigris.schema.Schemas.open;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.testing.TestDatabase;
import dev.verdigris.crr.testing.TestDatabases;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.sqlite.SqliteException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests tables whose key has a collation, on two replicas that write the same key with different
/// text.
class KeyCollationTest {
  private static final String T =
      "CREATE TABLE t(id TEXT COLLATE NOCASE PRIMARY KEY NOT NULL, a, b)";

  @AutoClose private final TestDatabases databases = new TestDatabases();
  private final TestDatabase one = open(databases, 1, T);
  private final TestDatabase two = open(databases, 2, T);

  /// Syncs in both directions and asserts that the replicas have converged.
  private void syncAll() {
    sendAll(one, two);
    sendAll(two, one);
    assertThat(one.versionVector().values()).allMatch(ActorVersions::isComplete);
    assertThat(one.versionVector()).isEqualTo(two.versionVector());
    assertThat(one.digest()).isEqualTo(two.digest());
    for (TestDatabase replica : List.of(one, two)) {
      assertThat(replica.findings()).isEmpty();
    }
  }

  @Test
  void equivalentKeysMergeIntoOneRowWithTheGreaterText() {
    one.write("INSERT INTO t VALUES ('KEY', 1, 1)");
    two.write("INSERT INTO t VALUES ('Key', 2, 0)");
    syncAll();
    assertThat(one.rows("SELECT * FROM t")).isEqualTo("Key,2,1");
    assertThat(two.rows("SELECT a FROM t WHERE id = 'kEY'")).isEqualTo("2");
  }

  @Test
  void deleteWithEquivalentKeyDeletesTheRow() {
    one.write("INSERT INTO t VALUES ('key', 1, 1)");
    syncAll();
    two.write("DELETE FROM t WHERE id = 'KEY'");
    syncAll();
    assertThat(one.rows("SELECT count(*) FROM t")).isEqualTo("0");
    one.write("INSERT INTO t VALUES ('KEY', 2, 2)");
    syncAll();
    // In cr-sqlite, receiving the tombstone with the old key text again would delete the row.
    sendAll(one, two);
    assertThat(two.rows("SELECT * FROM t")).isEqualTo("KEY,2,2");
  }

  @Test
  void changingKeyTextIsAWriteToOneColumn() {
    one.write("INSERT INTO t VALUES ('key', 1, 1)");
    syncAll();
    one.write("UPDATE t SET id = 'KEY'");
    two.write("UPDATE t SET a = 7 WHERE id = 'Key'");
    syncAll();
    assertThat(one.rows("SELECT * FROM t")).isEqualTo("KEY,7,1");
    assertThat(
            one.rows(
                "SELECT DISTINCT cid, val, col_version, cl FROM crsql_changes "
                    + "WHERE cid = 'id'"))
        .isEqualTo("id,KEY,2,1");
  }

  @Test
  void replacingRowWithEquivalentKeyReinsertsIt() {
    one.write("INSERT INTO t VALUES ('key', 1, 1)");
    syncAll();
    two.write("INSERT OR REPLACE INTO t(id, a) VALUES ('KEY', 2)");
    syncAll();
    assertThat(one.rows("SELECT * FROM t")).isEqualTo("KEY,2,null");
    assertThatThrownBy(() -> one.write("INSERT INTO t(id) VALUES ('kEy')"))
        .isInstanceOf(SqliteException.class)
        .hasMessageContaining("UNIQUE");
  }

  @Test
  void changingToDifferentKeyMovesTheRow() {
    one.write("INSERT INTO t VALUES ('Old', 1, 2)");
    syncAll();
    one.write("UPDATE t SET id = 'New' WHERE id = 'OLD'");
    syncAll();
    assertThat(two.rows("SELECT * FROM t")).isEqualTo("New,1,2");
  }

  @Test
  void replicaWithoutTheTableRelaysKeyText() {
    TestDatabase relay = open(databases, 3, "CREATE TABLE u(id INTEGER PRIMARY KEY NOT NULL)");
    one.write("INSERT INTO t VALUES ('KEY', 1, 1)");
    two.write("INSERT INTO t VALUES ('Key', 2, 0)");
    sendAll(one, relay);
    sendAll(two, relay);
    syncAll();
    assertThat(relay.digest().clocks()).isEqualTo(one.digest().clocks());
    TestDatabase late = open(databases, 4, T);
    sendAll(relay, late);
    assertThat(late.rows("SELECT * FROM t")).isEqualTo("Key,2,1");
    applySchema(relay, List.of(T));
    assertThat(relay.rows("SELECT * FROM t")).isEqualTo("Key,2,1");
    assertThat(relay.digest()).isEqualTo(late.digest());
  }

  @Test
  void localTableKeepsKeyTextWhenItBecomesReplicated() {
    String plain =
        "CREATE TABLE p(x TEXT COLLATE RTRIM NOT NULL, y INTEGER NOT NULL, z, "
            + "PRIMARY KEY (y, x)) WITHOUT ROWID";
    one.write(plain);
    one.write("INSERT INTO p VALUES ('end  ', 1, 'z')");
    applySchema(one, List.of(T, plain));
    applySchema(two, List.of(T, plain));
    two.write("INSERT INTO p VALUES (' end', 1, 'other')");
    syncAll();
    assertThat(two.rows("SELECT quote(x), z FROM p ORDER BY x"))
        .isEqualTo("' end',other 'end  ',z");
  }

  @Test
  void versionWrittenWithDifferentCollationIsParked() {
    TestDatabase exact = open(databases, 3, T.replace(" COLLATE NOCASE", ""));
    exact.write("INSERT INTO t VALUES ('Key', 1, 1)");
    List<Changeset> changesets = exact.read(new Need.Whole(exact.actor(), VersionRange.of(1, 1)));
    assertThat(one.apply(changesets).parked())
        .singleElement()
        .satisfies(parked -> assertThat(parked.reason()).contains("a different collation"));
    assertThat(one.rows("SELECT count(*) FROM t")).isEqualTo("0");
    one.write("INSERT INTO t VALUES ('Mine', 2, 2)");
    changesets = one.read(new Need.Whole(one.actor(), VersionRange.of(1, 1)));
    assertThat(exact.apply(changesets).parked())
        .singleElement()
        .satisfies(parked -> assertThat(parked.reason()).contains("part of the key"));
  }

  @Test
  void schemaIsRejectedIfPeersUseDifferentCollation() {
    TestDatabase exact = open(databases, 3, "CREATE TABLE x(id TEXT PRIMARY KEY NOT NULL)");
    exact.write("INSERT INTO x VALUES ('Key')");
    sendAll(exact, one);
    assertThatThrownBy(() ->
            applySchema(
                one, List.of(T, "CREATE TABLE x(id TEXT COLLATE NOCASE PRIMARY KEY NOT NULL)")))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining("the key Key");
    applySchema(one, List.of(T, "CREATE TABLE x(id TEXT PRIMARY KEY NOT NULL)"));
    assertThat(one.rows("SELECT * FROM x")).isEqualTo("Key");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " COLLATE RTRIM"})
  void keyCollationCannotBeChanged(String other) {
    List<SchemaText> texts = SchemaText.all("test", List.of(T.replace(" COLLATE NOCASE", other)));
    assertThatThrownBy(() -> applySchema(one, texts, Permission.DESTRUCTIVE))
        .isInstanceOfSatisfying(
            SchemaException.class,
            rejection -> assertThat(rejection.code()).isEqualTo(SchemaException.Code.KEY_REPLACED));
  }
}
