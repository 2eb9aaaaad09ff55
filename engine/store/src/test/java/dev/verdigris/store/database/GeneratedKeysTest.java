package dev.verdigris.store.database;

import static dev.verdigris.store.database.Replicas.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the keys that are generated when a client inserts a row without its INTEGER primary key.
class GeneratedKeysTest {
  private static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE guest(id INTEGER NOT NULL PRIMARY KEY, name TEXT, seat TEXT)",
          "CREATE TABLE note(id INTEGER NOT NULL PRIMARY KEY, guest INTEGER, text TEXT)");
  private static final long YEAR_2027 = 1_798_761_600L;

  private long seconds = YEAR_2027;
  private final HybridClock clock = new HybridClock(() -> seconds * 1_000_000_000L);
  private final List<Replica> opened = new ArrayList<>();
  private final Replica one = open(ReplicaConfig.memory(new ActorId(0, 1)));
  private final Replica two = open(ReplicaConfig.memory(new ActorId(0, 2)));

  private Replica open(ReplicaConfig config) {
    Replica replica = Replica.open(config, clock);
    opened.add(replica);
    replica.applySchema(SCHEMA);
    return replica;
  }

  @AfterEach
  void close() {
    opened.forEach(Replica::close);
  }

  private static List<String> texts(Replica replica, String query) {
    var texts = new ArrayList<String>();
    try (Statement row = replica.connection().prepare(query)) {
      while (row.step()) {
        texts.add(String.valueOf(row.columnText(0)));
      }
    }
    return texts;
  }

  private static List<Long> keys(Replica replica) {
    return texts(replica, "SELECT id FROM guest ORDER BY id").stream().map(Long::valueOf).toList();
  }

  private static long firstNumber(LocalSession session, String sql) {
    try (Statement row = session.prepare(sql)) {
      row.step();
      long number = row.columnLong(0);
      row.reset();
      return number;
    }
  }

  @Test
  void partitionedNodesGenerateDistinctKeys() {
    for (int row = 0; row < 300; row++) {
      write(one, "INSERT INTO guest(name) VALUES ('Ida')");
      write(two, "INSERT INTO guest(name) VALUES ('Tom')");
    }
    Peers.sendMissing(one, two);
    Peers.sendMissing(two, one);
    for (Replica replica : List.of(one, two)) {
      assertThat(texts(replica, "SELECT name || count(*) FROM guest GROUP BY name"))
          .containsExactly("Ida300", "Tom300");
    }
  }

  @Test
  void generatedKeyIsReturnedWhereverSqliteReturnsRowid() {
    one.transact(session -> {
      long returned = firstNumber(session, "INSERT INTO guest(name) VALUES ('Ida') RETURNING id");
      assertThat(session.changes()).isOne();
      assertThat(firstNumber(session, "SELECT last_insert_rowid()")).isEqualTo(returned);
      assertThat(firstNumber(session, "SELECT id FROM guest")).isEqualTo(returned);
      return true;
    });
  }

  @Test
  void sessionReportsOnlyGeneratedKeys() {
    write(
        one,
        "CREATE TRIGGER log AFTER INSERT ON guest BEGIN "
            + "INSERT INTO note(guest) VALUES (NEW.id); END");
    one.transact(session -> {
      assertThat(session.generatedKey()).isNull();
      session.execute("INSERT INTO guest(name) VALUES ('Ida'), ('Tom')");
      assertThat(session.generatedKey())
          .isEqualTo(firstNumber(session, "SELECT max(id) FROM guest"));
      for (String other :
          List.of(
              "INSERT INTO guest(id) VALUES (7)",
              "INSERT OR IGNORE INTO guest(id) VALUES (7)",
              "DELETE FROM guest WHERE id = 7",
              "INSERT INTO guest(name) SELECT 'missing' WHERE 0")) {
        session.execute(other);
        assertThat(session.generatedKey()).as(other).isNull();
      }
      return true;
    });
  }

  @Test
  void lastInsertRowidDoesNotLeakBetweenTransactions() {
    write(one, "INSERT INTO guest(name) VALUES ('Ida')");
    one.transact(session -> {
      assertThat(firstNumber(session, "SELECT last_insert_rowid()")).isZero();
      return true;
    });
  }

  @Test
  void keysIncreaseAcrossClockRegressionAndRestart(@TempDir Path directory) {
    var config = ReplicaConfig.file(directory.resolve("state.db"), new ActorId(0, 3));
    var keys = new ArrayList<Long>();
    for (int start = 0; start < 3; start++) {
      try (Replica node = Replica.open(config, new HybridClock(() -> seconds * 1_000_000_000L))) {
        node.applySchema(SCHEMA);
        write(
            node,
            "INSERT INTO guest(name) VALUES " + "(1), ".repeat(999) + "(1)",
            "INSERT INTO guest(name) VALUES ('last') ");
        keys.add(
            Long.valueOf(
                texts(node, "SELECT id FROM guest WHERE name = 'last' " + "ORDER BY rowid DESC")
                    .getFirst()));
        assertThat(texts(node, "SELECT count(*) FROM guest WHERE id <= " + keys.getLast()))
            .containsExactly(1_001L * (start + 1) + "");
      }
      seconds -= 3_600;
    }
    assertThat(keys).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void keysRecoverAfterFutureClockIsCorrected() {
    seconds += 70L * 365 * 86_400;
    write(one, "INSERT INTO guest(name) VALUES ('too late')");
    seconds = YEAR_2027;
    assertThat(clock.resetIfFarAhead()).isNotNull();
    write(one, "INSERT INTO guest(name) VALUES ('in time'), ('in time')");
    assertThat(texts(one, "SELECT name FROM guest ORDER BY id"))
        .containsExactly("in time", "in time", "too late");
    assertThat(keys(one).get(1)).isLessThan(1L << 53);
  }

  @Test
  void nullParameterGetsNewKeyOnEachExecution() {
    one.transact(session -> {
      for (int time = 0; time < 2; time++) {
        try (Statement insert = session.prepare("INSERT INTO guest VALUES (?, ?, ?)")) {
          insert.bindText(2, "unbound").run();
          insert.run();
          insert.bindLong(1, 7 + time).run();
          insert.bindNull(1).run();
        }
      }
      return true;
    });
    assertThat(keys(one))
        .hasSize(8)
        .startsWith(7L, 8L)
        .element(2)
        .satisfies(key -> assertThat(key).isGreaterThan(1L << 40));
  }

  @Test
  void explicitKeyIsNeverGenerated() {
    write(
        one,
        "INSERT INTO guest(name) VALUES ('generated')",
        "INSERT INTO guest SELECT max(id) + 1, 'given', NULL FROM guest",
        "REPLACE INTO guest(name) VALUES ('generated')");
    assertThat(texts(one, "SELECT name FROM guest ORDER BY id"))
        .containsExactly("generated", "given", "generated");
  }

  @Test
  void triggersAndViewsAlsoInsertGeneratedKeys() {
    write(
        one,
        "CREATE TABLE local(a)",
        "CREATE VIEW v AS SELECT * FROM guest",
        "CREATE TRIGGER noted AFTER INSERT ON guest BEGIN "
            + "INSERT INTO note(guest, text) VALUES (NEW.id, 'first');"
            + "INSERT INTO note(guest, text) VALUES (last_insert_rowid(), 'second');"
            + "END",
        "CREATE TRIGGER viewed INSTEAD OF INSERT ON v BEGIN "
            + "INSERT INTO guest VALUES (NEW.id, NEW.name, NEW.seat); END",
        "INSERT INTO v(name) VALUES ('Ida')",
        "INSERT INTO local VALUES (1)");
    assertThat(texts(one, "SELECT min(id) >> 40 > 0 FROM guest")).containsExactly("1");
    assertThat(texts(one, "SELECT min(id) >> 40 > 0 FROM note")).containsExactly("1");
    assertThat(texts(one, "SELECT count(*) FROM note a JOIN note b ON a.guest = b.id"))
        .containsExactly("1");
    assertThat(texts(one, "SELECT rowid FROM local")).containsExactly("1");
    String triggers = "SELECT sql FROM sqlite_schema WHERE type = 'trigger' ORDER BY name";
    List<String> before = texts(one, triggers);
    Replica again = open(ReplicaConfig.image(one.image()));
    assertThat(texts(again, triggers)).isEqualTo(before);
  }

  @Test
  void keyFunctionWorksForUnknownTable() {
    one.transact(session -> {
      assertThat(firstNumber(session, "SELECT vg_key('missing')")).isPositive();
      assertThat(firstNumber(session, "SELECT vg_key(NULL)")).isPositive();
      return true;
    });
  }

  @Test
  void localTableGetsGeneratedKeysOnceReplicated() {
    String create = "CREATE TABLE plain(id INTEGER NOT NULL PRIMARY KEY, a)";
    String insert = "INSERT INTO plain(a) VALUES (1)";
    write(
        one,
        create,
        insert,
        insert,
        "CREATE TRIGGER more AFTER INSERT ON guest BEGIN " + insert + "; END");
    assertThat(texts(one, "SELECT id FROM plain")).containsExactly("1", "2");
    var schema = new ArrayList<>(SCHEMA);
    schema.add(create);
    one.applySchema(schema);
    write(one, insert, "INSERT INTO guest(name) VALUES ('Ida')");
    assertThat(texts(one, "SELECT id >> 40 > 0 FROM plain ORDER BY id"))
        .containsExactly("0", "0", "1", "1");
  }

  @Test
  void failingInsertReportsSameErrorAsPlainSqlite() {
    write(one, "CREATE TABLE plain(id INTEGER NOT NULL PRIMARY KEY, name TEXT, seat TEXT)");
    for (String rest :
        List.of(
            "(nme) VALUES (1)",
            "(name) VALUES (1, 2)",
            " VALUES ('a')",
            "(name) SELECT 1, 2",
            "(name) VALUES (",
            "(id) VALUES ('x')",
            "(name) VALUES ('a'), (json('{'))")) {
      one.transact(session -> {
        var failures = new ArrayList<String>();
        for (String table : List.of("guest", "plain")) {
          assertThatThrownBy(() -> session.execute("INSERT INTO " + table + rest))
              .isInstanceOfSatisfying(
                  SqliteException.class,
                  failure ->
                      failures.add(failure.message().replace("plain", "guest") + failure.offset()));
        }
        assertThat(failures.getFirst()).isEqualTo(failures.getLast());
        return true;
      });
    }
  }
}
