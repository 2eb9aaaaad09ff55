package dev.verdigris.store.database;

import static dev.verdigris.store.database.Replicas.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ReplicaConfig;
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

  private static void addInt4Table(Replica replica) {
    var schema = new ArrayList<>(SCHEMA);
    schema.add(
        "CREATE TABLE narrow(id INTEGER PRIMARY KEY CONSTRAINT __vg_int4"
            + " CONSTRAINT __vg_32_bits, name TEXT)");
    replica.applySchema(schema);
  }

  /// Uses the last key of every block but the first, and the last but one of that.
  private static String leaveOneKey(String table) {
    return """
    WITH RECURSIVE used(id) AS (
      SELECT (1 << 27) + (2 << 15) - 1 UNION ALL SELECT id + (1 << 15) FROM used WHERE id < %d)
    INSERT INTO %s(id) SELECT id FROM used UNION ALL SELECT (1 << 27) + (1 << 15) - 2
    """
        .formatted(Integer.MAX_VALUE, table);
  }

  @Test
  void nodeFallsBackTo64BitKeysWhenItsBlocksAreExhausted() {
    write(
        one,
        leaveOneKey("other"),
        "INSERT INTO other(name) VALUES ('last that fits'), ('long'), ('longer')");

    assertThat(number(one, "SELECT count(*) FROM other WHERE id > 1 << 40")).isEqualTo(2);
  }

  @Test
  void insertFailsWhenNoInt4KeyIsLeft() {
    addInt4Table(one);
    write(one, leaveOneKey("narrow"), "INSERT INTO narrow(name) VALUES ('last that fits')");

    assertThatThrownBy(() -> write(one, "INSERT INTO narrow(name) VALUES ('too many')"))
        .hasMessageContaining("change the key's type to bigint");
  }

  @Test
  void nodesThatContinueAfterTheSameKeyGenerateDistinctKeys() {
    addInt4Table(one);
    addInt4Table(two);
    write(one, "INSERT INTO narrow VALUES (2000000000, 'imported')");
    write(two, "INSERT INTO guest(name) VALUES ('Tom')");
    Peers.sendMissing(one, two);
    Peers.sendMissing(two, one);

    for (Replica replica : List.of(one, two)) {
      write(
          replica,
          "SELECT vg_key('narrow', 2000000000)",
          "INSERT INTO narrow(name) VALUES ('a'), ('b')");
    }
    Peers.sendMissing(one, two);

    assertThat(number(two, "SELECT count(*) FROM narrow WHERE id > 2000000000")).isEqualTo(4);
  }
}
