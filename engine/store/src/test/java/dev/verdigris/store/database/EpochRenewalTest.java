package dev.verdigris.store.database;

import static dev.verdigris.store.database.ReplicaGroup.run;
import static dev.verdigris.store.database.Rows.text;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.schema.Ddl;
import dev.verdigris.store.Commit;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests copies of a running replica. Two replicas with the same history are such copies.
class EpochRenewalTest {
  private static final String INSERT = "INSERT INTO t DEFAULT VALUES";
  private static final String KEYS = "SELECT id FROM t ORDER BY id";

  private long unixNanos = Duration.ofDays(21_000).toNanos();

  /// @param marker the constraint that selects 32-bit keys, or nothing
  @ParameterizedTest
  @ValueSource(strings = {"", " CONSTRAINT \"__vg_32_bits\""})
  void copiesGetTheirOwnEpochsAndKeysAfterAPause(String marker) {
    try (Replica one = open(marker, 1);
        Replica other = open(marker, 2)) {
      assertThat(text(one, KEYS)).isEqualTo(text(other, KEYS));
      assertThat(one.loadEpochs()).isEqualTo(other.loadEpochs());

      unixNanos += Duration.ofSeconds(10).toNanos();
      Commit first = requireNonNull(one.transact(session -> session.execute(INSERT)).commit());
      run(other, INSERT);

      assertThat(text(one, KEYS)).isNotEqualTo(text(other, KEYS));
      assertThat(one.loadEpochs().current())
          .isEqualTo(first.renewedEpoch())
          .isNotEqualTo(other.loadEpochs().current());
      assertThat(one.loadEpochs().stored())
          .singleElement()
          .satisfies(epoch -> assertThat(epoch.last()).isEqualTo(first.version().value() - 1));
    }
  }

  private Replica open(String marker, long entropy) {
    var clock = new HybridClock(() -> unixNanos);
    Replica replica = Replica.open(ReplicaConfig.memory(new ActorId(1, 1)), clock);
    clock.pauses().start(() -> entropy);
    var peer =
        new Identity(
            new ActorId(1, 2),
            NodeAddress.of(new byte[] {10, 0, 0, 2}, 8787),
            Timestamp.ZERO,
            ClusterId.DEFAULT);
    replica.saveMembers(
        List.of(new PersistedMember(new MemberUpdate(peer, 1, Liveness.ALIVE), Duration.ZERO)));
    replica.setDdlMode(Ddl.CLUSTER);
    run(replica, "CREATE TABLE t(id INTEGER PRIMARY KEY" + marker + ")");
    run(replica, INSERT);
    return replica;
  }
}
