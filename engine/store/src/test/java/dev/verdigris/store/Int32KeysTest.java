package dev.verdigris.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests generated keys for tables whose clients expect 32-bit keys.
class Int32KeysTest {
  private static final List<String> SCHEMA =
      List.of(
          "CREATE TABLE guest(id INTEGER PRIMARY KEY CONSTRAINT \"__vg_32_bits\", name TEXT)",
          "CREATE TABLE other(id INTEGER PRIMARY KEY CONSTRAINT \"__vg_32_bits\", name TEXT)");
  private static final int KEYS_PER_NODE = 1 << 20;

  private final List<Replica> opened = new ArrayList<>();
  private final Replica one = open(ReplicaConfig.memory(new ActorId(0, 1)));
  private final Replica two = open(ReplicaConfig.memory(new ActorId(0, 2)));

  private Replica open(ReplicaConfig config) {
    Replica replica = Replica.open(config, new HybridClock(() -> 1_798_761_600_000_000_000L));
    opened.add(replica);
    replica.applySchema(SCHEMA);
    return replica;
  }

  @AfterEach
  void close() {
    opened.forEach(Replica::close);
  }

  private static void write(Replica replica, String... statements) {
    replica.transact(
        session -> {
          List.of(statements).forEach(session::execute);
          return true;
        });
  }

  private static long number(Replica replica, String query) {
    try (Statement row = replica.connection().prepare(query)) {
      row.step();
      return row.columnLong(0);
    }
  }

  @Test
  void partitionedNodesGenerateDistinctKeysThatFit32Bits() {
    for (int row = 0; row < 300; row++) {
      write(one, "INSERT INTO guest(name) VALUES ('Ida')");
      write(two, "INSERT INTO guest(name) VALUES ('Tom')");
    }
    Peers.sendMissing(one, two);
    Peers.sendMissing(two, one);
    for (Replica replica : List.of(one, two)) {
      assertThat(
              number(
                  replica,
                  "SELECT count(*) FROM guest WHERE id BETWEEN 1 AND " + Integer.MAX_VALUE))
          .isEqualTo(600);
    }
  }

  @Test
  void keysIncreaseAndAreNotReusedAfterDeleteOrRestart(@TempDir Path directory) {
    var config = ReplicaConfig.file(directory.resolve("state.db"), new ActorId(0, 3));
    long last = 0;
    for (int start = 0; start < 3; start++) {
      Replica node = open(config);
      write(node, "INSERT INTO guest(name) VALUES ('a'), ('b')");
      assertThat(number(node, "SELECT min(id) FROM guest")).isGreaterThan(last);
      last = number(node, "SELECT max(id) FROM guest");
      write(node, "DELETE FROM guest");
      opened.remove(node);
      node.close();
    }
  }

  @Test
  void nodeFallsBackTo64BitKeysWhenItsRangeIsExhausted() {
    write(one, "INSERT INTO guest(name) VALUES ('first')");
    long first = number(one, "SELECT id FROM guest");
    write(
        one,
        "INSERT INTO other VALUES (" + (first + KEYS_PER_NODE - 3) + ", 'given')",
        "INSERT INTO other(name) VALUES ('last that fits'), ('long'), ('longer')");
    assertThat(number(one, "SELECT count(*) FROM other WHERE id > 1 << 40")).isEqualTo(2);
  }

  @Test
  void int4KeysContinueInAnotherRange() {
    var schema = new ArrayList<>(SCHEMA);
    schema.add(
        "CREATE TABLE narrow(id INTEGER PRIMARY KEY CONSTRAINT __vg_int4 CONSTRAINT __vg_32_bits,"
            + " name TEXT)");
    one.applySchema(schema);
    write(one, "INSERT INTO guest(name) VALUES ('first')");
    write(
        one,
        "INSERT INTO narrow VALUES ("
            + (number(one, "SELECT id FROM guest") + KEYS_PER_NODE - 3)
            + ", 'given')",
        "INSERT INTO narrow(name) VALUES ('last of the range'), ('next'), ('another')");
    assertThat(
            number(one, "SELECT count(*) FROM narrow WHERE id BETWEEN 1 AND " + Integer.MAX_VALUE))
        .isEqualTo(4);
  }
}
