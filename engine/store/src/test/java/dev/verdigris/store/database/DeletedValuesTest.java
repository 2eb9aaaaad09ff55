package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.verify.RowRepair;
import dev.verdigris.verify.RowState;
import dev.verdigris.verify.TableRef;
import dev.verdigris.verify.VerifyRequest;
import dev.verdigris.verify.VerifyResponse;
import dev.verdigris.verify.VerifyResponse.RepairResult;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which writes to the KV table count as deletions, on the writer and on a peer.
final class DeletedValuesTest {
  private static final TableRef TABLE = new TableRef("discovery_kv", 1);
  private static final Map<String, SqlValue> OLD_VALUE = Map.of("a", SqlValue.of("old"));

  private final ReplicaGroup group = new ReplicaGroup();
  private final Replica origin = group.open(DeletedKeysTest.KV);
  private final Replica peer = group.open(DeletedKeysTest.KV);

  @BeforeEach
  void writeKey() {
    group.all().forEach(Replica::recordDeletedKeys);
    peer.apply(run(origin, "INSERT INTO discovery_kv VALUES ('a', 'old', 0)"));
  }

  @AfterEach
  void close() {
    group.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE discovery_kv SET value = 'new'",
        "UPDATE discovery_kv SET value = NULL",
        "UPDATE discovery_kv SET flags = 1",
        "REPLACE INTO discovery_kv VALUES ('a', 'new', 0)",
        "DELETE FROM discovery_kv; INSERT INTO discovery_kv VALUES ('a', 'new', 0)",
        "DELETE FROM discovery_kv; INSERT INTO discovery_kv (key) VALUES ('a');"
            + " UPDATE discovery_kv SET value = 'new'"
      })
  void overwriteKeepsNothing(String transaction) {
    peer.apply(run(origin, transaction.split(";", -1)));

    assertThat(origin.deletedValues()).isEmpty();
    assertThat(peer.deletedValues()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"DELETE FROM discovery_kv", "UPDATE discovery_kv SET key = 'b'"})
  void deletionKeepsTheValueAlsoIfItIsRepeated(String deletion) {
    peer.apply(run(origin, deletion));
    origin.apply(
        run(
            peer,
            "INSERT INTO discovery_kv (key) VALUES ('a')",
            "DELETE FROM discovery_kv WHERE key = 'a'"));

    assertThat(origin.deletedValues()).isEqualTo(OLD_VALUE);
    assertThat(peer.deletedValues()).isEqualTo(OLD_VALUE);
  }

  @Test
  void putThatWinsOverAConcurrentDeletionKeepsNothing() {
    run(origin, "DELETE FROM discovery_kv");
    run(peer, "UPDATE discovery_kv SET value = 'new'");
    group.syncAll();

    assertThat(origin.deletedValues()).isEmpty();
    assertThat(peer.deletedValues()).isEmpty();
  }

  @Test
  void deletionThatWinsOverAConcurrentPutKeepsTheLastValueOfEachNode() {
    run(peer, "UPDATE discovery_kv SET value = 'new'");
    run(origin, "DELETE FROM discovery_kv");
    group.syncAll();

    assertThat(origin.deletedValues()).isEqualTo(OLD_VALUE);
    assertThat(peer.deletedValues()).isEqualTo(Map.of("a", SqlValue.of("new")));
  }

  @Test
  void repairOfAnAlteredClockKeepsNothing() {
    String clock = Objects.requireNonNull(peer.tables().find(TABLE.name())).clock();
    peer.connection().exec("UPDATE \"" + clock + "\" SET __vg_cl = __vg_cl - 2");
    var repair = new RowRepair(stateOn(peer).fingerprint(), stateOn(origin));

    assertThat(peer.verify(new VerifyRequest.Repair(TABLE, List.of(repair)), _ -> {}))
        .isEqualTo(new VerifyResponse.Repaired(List.of(RepairResult.WRITTEN)));
    assertThat(peer.deletedValues()).isEmpty();
  }

  @Test
  void startRemovesTheOverwrittenValuesThatAnEarlierReleaseHasKept() {
    peer.connection()
        .exec(
            "INSERT INTO __vg_deleted_keys VALUES ('a', 1, 0, 'rotated'), ('b', 1, 0, 'deleted')");

    Replica restarted = group.reopen(peer);
    restarted.recordDeletedKeys();

    assertThat(restarted.deletedValues()).containsOnlyKeys("b");
  }

  private static RowState stateOn(Replica replica) {
    var fetch =
        new VerifyRequest.Fetch(TABLE, List.of(PackedKey.pack(List.of(SqlValue.of("a")))), true);
    return ((VerifyResponse.Rows) replica.verify(fetch, _ -> {})).rows().getFirst();
  }
}
