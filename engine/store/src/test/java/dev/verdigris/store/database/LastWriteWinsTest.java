package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that the later write to the KV table wins.
class LastWriteWinsTest {
  private static final String COLUMNS =
      " (key TEXT PRIMARY KEY NOT NULL, value BLOB, flags INTEGER NOT NULL DEFAULT 0)";
  private static final String DELETE = "DELETE FROM discovery_kv";

  private long unixNanos = 1_800_000_000_000_000_000L;
  private final List<Replica> opened = new ArrayList<>();
  private final Replica one = open(Duration.ZERO);
  private final Replica two = open(Duration.ZERO);

  private Replica open(Duration clockLead) {
    Replica created =
        Replica.open(
            ReplicaConfig.memory(new ActorId(0, opened.size() + 1)),
            new HybridClock(() -> unixNanos + clockLead.toNanos()));
    created.applySchema(List.of("CREATE TABLE discovery_kv" + COLUMNS, "CREATE TABLE t" + COLUMNS));
    opened.add(created);
    return created;
  }

  @AfterEach
  void close() {
    opened.forEach(Replica::close);
  }

  private static String put(String key, String value) {
    return "INSERT INTO discovery_kv VALUES ('%s', '%s', 0) ON CONFLICT DO UPDATE SET value = '%2$s'"
        .formatted(key, value);
  }

  /// Runs one transaction, a millisecond after the previous one.
  private void write(Replica to, String... statements) {
    unixNanos += 1_000_000;
    to.transact(session -> {
      for (String sql : statements) {
        session.execute(sql);
      }
      return true;
    });
  }

  /// Collects without a retention. The first scan only raises the initial causal length.
  private long reapAfter(Duration delay, Replica replica) {
    unixNanos += delay.toNanos();
    Reaper.Rules rules = _ -> new Reaper.Rule(unixNanos / 1_000_000_000, null);
    return replica.reap(rules) + replica.reap(rules);
  }

  private static String rows(Replica replica, String table) {
    String entry = "key || '=' || value || '/' || flags";
    try (Statement row =
        replica
            .connection()
            .prepare("SELECT group_concat(" + entry + ", ' ' ORDER BY key) FROM " + table)) {
      row.step();
      return Objects.requireNonNullElse(row.columnText(0), "");
    }
  }

  private void assertConvergesTo(String expected) {
    opened.forEach(from ->
        opened.stream().filter(to -> to != from).forEach(to -> Peers.sendMissing(from, to)));
    for (Replica replica : opened) {
      assertThat(rows(replica, "discovery_kv")).isEqualTo(expected);
      assertThat(replica.digest().clocks()).isEqualTo(one.digest().clocks());
      assertThat(Checker.check(replica.connection(), CheckProgress.NONE).findings()).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          UPDATE $ SET value = hex(value)              | UPDATE $ SET value = 'b'   | k=b/0
          UPDATE $ SET value = 'z'                     | UPDATE $ SET value = 'a'   | k=a/0
          UPDATE $ SET flags = flags + 1               | UPDATE $ SET value = 'b'   | k=b/0
          DELETE FROM $                                | UPDATE $ SET value = 'b'   | k=b/0
          REPLACE INTO $ VALUES ('k', 'z', 1)          | UPDATE $ SET value = 'b'   | k=b/0
          REPLACE INTO $ VALUES ('k', 'z', 1)          | DELETE FROM $              | ""
          REPLACE INTO $ VALUES ('k', 'z', 1)          | UPDATE $ SET key = 'm'     | m=a/0
          REPLACE INTO $ VALUES ('n', 'z', 1)          | INSERT INTO $ VALUES ('n', 'b', 0) | k=a/0 n=b/0
          """)
  void laterWriteWinsOverManyEarlierOnes(String earlier, String later, String expected) {
    write(one, put("k", "a"));
    assertConvergesTo("k=a/0");
    for (int i = 0; i < 3; i++) {
      write(one, earlier.replace("$", "discovery_kv"));
    }
    write(two, later.replace("$", "discovery_kv"));
    assertConvergesTo(expected);
  }

  @Test
  void otherTablesOfTheTransactionKeepTheMergeRule() {
    write(one, "INSERT INTO t VALUES ('k', 'a', 0)", put("k", "a"));
    assertConvergesTo("k=a/0");
    write(one, "UPDATE t SET value = 'z'", put("k", "z"));
    write(two, "UPDATE t SET value = 'b'", put("k", "b"));
    assertConvergesTo("k=b/0");
    assertThat(rows(two, "t")).isEqualTo("k=z/0");
  }

  @Test
  void writeReplacesAReceivedValueFromAClockThatIsAhead() {
    write(open(Duration.ofDays(1)), put("k", "future"));
    assertConvergesTo("k=future/0");
    write(one, put("k", "a"));
    assertConvergesTo("k=a/0");
    write(two, DELETE);
    assertConvergesTo("");
  }

  @Test
  void laterWriteWinsAfterTombstonesAreCollected() {
    write(one, put("k", "a"), "INSERT INTO t VALUES ('old', 'a', 0)");
    write(one, DELETE);
    assertConvergesTo("");
    assertThat(reapAfter(Duration.ofDays(1), one)).isEqualTo(1);
    write(one, put("k", "z"), put("n", "z"), "INSERT INTO t VALUES ('new', 'a', 0)");
    write(two, put("n", "b"), "UPDATE t SET value = 'b'");
    assertConvergesTo("k=z/0 n=b/0");
    assertThat(rows(two, "t")).isEqualTo(rows(one, "t")).isEqualTo("new=a/0 old=b/0");
  }

  @Test
  void collectionRaisesTheInitialCausalLengthInStepsAndNeverPastThePresent() {
    write(one, put("k", "a"), DELETE);
    write(two, put("n", "a"), DELETE);
    write(open(Duration.ofDays(30)), put("future", "a"), DELETE);
    Peers.sendMissing(opened.getLast(), two);
    write(two, put("future", "b"), DELETE);
    assertThat(reapAfter(Duration.ofSeconds(2), one)).isZero();
    assertThat(reapAfter(Duration.ofDays(1), one)).isEqualTo(1);
    assertThat(reapAfter(Duration.ZERO, two)).isEqualTo(1);
    assertThat(two.tables().initialLengths()).isEqualTo(one.tables().initialLengths());
  }

  @Test
  void lastWriteWinsInAnyOrderOfDelivery() {
    open(Duration.ZERO);
    var random = new SplittableRandom(1);
    for (int round = 0; round < 40; round++) {
      String expected = "";
      for (int step = 0; step < 6; step++) {
        Replica writer = opened.get(random.nextInt(opened.size()));
        String value = "v" + random.nextInt(3);
        boolean deletes = random.nextInt(3) == 0;
        write(writer, put("k", value), deletes ? DELETE : "SELECT 1");
        expected = deletes ? "" : "k=" + value + "/0";
        Replica receiver = opened.get(random.nextInt(opened.size()));
        if (receiver != writer) {
          Peers.sendMissing(writer, receiver);
        }
      }
      assertConvergesTo(expected);
    }
  }
}
