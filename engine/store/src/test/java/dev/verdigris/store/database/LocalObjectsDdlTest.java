package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static dev.verdigris.store.database.ReplicaGroup.sync;
import static dev.verdigris.store.database.Rows.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.Changeset;
import dev.verdigris.store.SchemaResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests DDL on tables that a node's own triggers, views and tables use.
class LocalObjectsDdlTest {
  private static final String KEYS_OFF = "PRAGMA foreign_keys = OFF";
  private static final String COUNT_ORDER =
      "CREATE TRIGGER count_order AFTER INSERT ON orders BEGIN UPDATE customers SET total = total +"
          + " 1 WHERE id = new.customer; END";
  private static final String CUSTOMERS = "SELECT * FROM customers ORDER BY id";
  private static final String ORDERS = "SELECT id FROM orders ORDER BY id";

  private final ReplicaGroup group = new ReplicaGroup();
  private final Replica writer = group.open();
  private final Replica peer = group.open();

  @BeforeEach
  void createTables() {
    run(
        peer,
        "CREATE TABLE customers(id INTEGER PRIMARY KEY, total INT)",
        "CREATE TABLE orders(id INTEGER PRIMARY KEY, customer INTEGER REFERENCES customers ON"
            + " DELETE CASCADE)",
        COUNT_ORDER,
        "INSERT INTO customers VALUES (1, 0), (2, 0)",
        "INSERT INTO orders VALUES (1, 1), (2, 2)");
    sync(writer, peer);
  }

  @AfterEach
  void checkAndClose() {
    group.close();
  }

  @Test
  void rebuildKeepsChildrenAndTheTriggersThatUseTheTable() {
    run(writer, COUNT_ORDER);

    peer.apply(run(writer, rebuild("total")));
    run(peer, "INSERT INTO orders VALUES (3, 1)");
    run(writer, "INSERT INTO orders VALUES (4, 2)");
    group.syncAll();

    for (Replica replica : group.all()) {
      assertThat(text(replica, ORDERS)).isEqualTo("1 2 3 4");
      assertThat(text(replica, CUSTOMERS)).isEqualTo("1,2 2,2");
      assertThat(mismatches(replica)).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"1234", "4321", "3124", "1342", "2413"})
  void rebuildInSeveralTransactionsAppliesInAnyOrder(String order) {
    var steps = new ArrayList<List<Changeset>>();
    for (String statement : rebuild("total")) {
      steps.add(statement.equals(KEYS_OFF) ? List.of() : run(writer, KEYS_OFF, statement));
    }

    order.chars().forEach(step -> peer.apply(steps.get(step - '0')));
    run(peer, "INSERT INTO orders VALUES (3, 1)");

    assertThat(text(peer, ORDERS)).isEqualTo("1 2 3");
    assertThat(text(peer, CUSTOMERS)).isEqualTo("1,2 2,1");
    assertThat(mismatches(peer)).isEmpty();
  }

  @Test
  void rebuildKeepsTheOrderInWhichTriggersFire() {
    run(peer, "CREATE TABLE log(name)");
    for (String name : List.of("a", "b", "c")) {
      run(
          peer,
          "CREATE TRIGGER %1$s AFTER DELETE ON orders BEGIN INSERT INTO log SELECT '%1$s' %2$s; END"
              .formatted(name, name.equals("b") ? "FROM customers LIMIT 1" : ""));
    }

    run(peer, rebuild("total"));
    run(peer, "DELETE FROM orders WHERE id = 1");

    assertThat(text(peer, "SELECT name FROM log ORDER BY rowid")).isEqualTo("c b a");
  }

  @Test
  void triggersAndViewsFollowARenameThatArrivesWithARebuild() {
    run(peer, "CREATE VIEW pairs AS SELECT total FROM orders, customers");
    var batch = new ArrayList<>(run(writer, rebuild("total")));
    batch.addAll(run(writer, "ALTER TABLE orders RENAME TO bills"));
    batch.addAll(run(writer, "ALTER TABLE bills RENAME customer TO payer"));

    peer.apply(batch);
    run(peer, "INSERT INTO bills(id, payer) VALUES (3, 1)");

    assertThat(text(peer, "SELECT sum(total) FROM pairs")).isEqualTo("9");
  }

  @Test
  void triggerThatNeedsTheChangesOfTwoTablesBlocksNeither() {
    peer.apply(run(writer, "CREATE TABLE archive(id TEXT PRIMARY KEY, customer INT)"));
    run(
        peer,
        "CREATE TRIGGER keep BEFORE DELETE ON orders BEGIN INSERT INTO archive SELECT * FROM orders"
            + " WHERE id = old.id; END");

    peer.apply(run(writer, "ALTER TABLE orders ADD n DEFAULT 7", "ALTER TABLE archive ADD n"));
    run(peer, "DELETE FROM orders WHERE id = 1");

    assertThat(text(peer, "SELECT * FROM archive")).isEqualTo("1,1,7");
  }

  @Test
  void transactionWhoseResultBreaksATriggerIsRejected() {
    assertThatThrownBy(() -> run(peer, rebuild("amount"))).hasMessageContaining("count_order");

    assertThat(text(peer, "SELECT sum(total) FROM customers")).isEqualTo("2");
  }

  @Test
  void remoteRebuildThatBreaksATriggerIsAppliedAndReported() {
    peer.apply(run(writer, rebuild("amount")));
    peer.apply(run(writer, "INSERT INTO orders VALUES (3, 1)"));

    assertThat(text(peer, "SELECT sum(amount) FROM customers")).isEqualTo("2");
    assertThat(text(peer, ORDERS)).isEqualTo("1 2 3");
    assertThat(mismatches(peer).get("orders")).contains("count_order", "total");

    run(peer, "DROP TRIGGER count_order");
    assertThat(mismatches(peer)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ALTER TABLE audit DROP n", "DROP TABLE audit"})
  void remoteDropWaitsForATriggerWithoutBlockingOtherChanges(String drop) {
    peer.apply(run(writer, "CREATE TABLE audit(id INTEGER PRIMARY KEY, n INT)"));
    run(peer, "CREATE TRIGGER log AFTER INSERT ON orders BEGIN UPDATE audit SET n = 1; END");

    peer.apply(run(writer, drop));
    peer.apply(run(writer, rebuild("total")));
    run(peer, "INSERT INTO orders VALUES (3, 1)");

    assertThat(text(peer, CUSTOMERS)).isEqualTo("1,2 2,1");
    assertThat(mismatches(peer)).containsOnlyKeys("audit");

    run(peer, "DROP TRIGGER log");
    assertThat(mismatches(peer)).isEmpty();
    assertThatThrownBy(() -> text(peer, "SELECT n FROM audit")).hasMessageContaining("no such");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"VIEW clients AS SELECT 1", "TABLE clients(x)", "INDEX clients ON notes(x)"})
  void localObjectWithTheNewNameIsReportedUntilItIsDropped(String object) {
    run(peer, "CREATE TABLE notes(x)", "CREATE " + object);

    peer.apply(run(writer, "ALTER TABLE customers RENAME TO clients"));
    assertThat(mismatches(peer)).containsOnlyKeys("clients");

    run(peer, "DROP " + object.substring(0, object.indexOf(' ')) + " clients");
    assertThat(mismatches(peer)).isEmpty();
    assertThat(text(peer, "SELECT count(*) FROM clients, orders")).isEqualTo("4");
  }

  /// The larger version is merged in slices, of which only the last has the drop.
  @ParameterizedTest
  @ValueSource(ints = {3, 10_000})
  void remoteRebuildFiresNoTriggerAndNoActionOfALocalTable(int customers) {
    peer.apply(
        run(
            writer,
            "WITH n(i) AS (SELECT 3 UNION ALL SELECT i + 1 FROM n WHERE i < "
                + customers
                + ") INSERT INTO customers SELECT i, 0 FROM n"));
    run(
        peer,
        "CREATE TABLE notes(customer REFERENCES customers ON DELETE CASCADE)",
        "CREATE TABLE tags(customer)",
        "CREATE TRIGGER untag AFTER DELETE ON customers BEGIN DELETE FROM tags; END",
        "INSERT INTO notes VALUES (1), (3)",
        "INSERT INTO tags VALUES (1)");

    List<Changeset> chunks = run(writer, rebuild("total"));
    peer.apply(chunks.subList(1, chunks.size()));
    SchemaResult result = Objects.requireNonNull(peer.apply(chunks.subList(0, 1)).schema());

    assertThat(text(peer, "SELECT * FROM notes")).isEqualTo("1 3");
    assertThat(text(peer, "SELECT * FROM tags")).isEqualTo("1");
    assertThat(result.outcome().droppedTriggers()).containsExactly("untag");

    peer.apply(run(writer, "DELETE FROM customers WHERE id = 3"));
    assertThat(text(peer, "SELECT * FROM notes")).isEqualTo("1");
  }

  /// Returns a rebuild that replaces the table, because it computes the keys.
  ///
  /// @param column the name of `total` in the new table
  private static String[] rebuild(String column) {
    return new String[] {
      KEYS_OFF,
      "CREATE TABLE copy(id INTEGER PRIMARY KEY, " + column + " INT DEFAULT 0)",
      "INSERT INTO copy SELECT id + 0, total FROM customers",
      "DROP TABLE customers",
      "ALTER TABLE copy RENAME TO customers"
    };
  }

  private static Map<String, String> mismatches(Replica replica) {
    return replica.core().schema().mismatches();
  }
}
