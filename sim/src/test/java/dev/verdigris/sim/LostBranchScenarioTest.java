package dev.verdigris.sim;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.Position;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.WaitGoal;
import dev.verdigris.sim.fault.FaultyStores;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A restored node reuses the version number of a write that its peers have. Each of the two writes has a token.
class LostBranchScenarioTest {
  private static final int READER = 0;
  private static final int PEER = 1;
  private static final int RESTORED = 2;
  private static final Duration RECOVERY_TIME = Duration.ofSeconds(60);

  /// The peers learn of the write in this time, but its node cannot reissue it.
  private static final Duration PUSH_TIME = Duration.ofMillis(100);

  private final SimCluster cluster = new SimCluster(SimConfig.withoutFaults(3), 1);
  private final TokenClient client = new TokenClient(cluster);
  private Position original;

  @BeforeEach
  void writeAndRestore() {
    cluster.run(RECOVERY_TIME);
    client.write(PEER, "INSERT INTO service (id, name) VALUES (1, 'old')", RECOVERY_TIME);
    FaultyStores.DiskImage image = cluster.hostFaults().copyDisk(RESTORED);
    original = client.write(RESTORED, "INSERT INTO service (id) VALUES (2)", RECOVERY_TIME);
    cluster.isolate(RESTORED);
    assertThat(image.restoreTo(RESTORED)).isTrue();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void tokenOfALostWriteTimesOutAlthoughItsNumberIsStored() {
    Position lost = reuseNumber();
    cluster.heal(RESTORED);
    for (int step = 0; step < 600 && !readerKnowsEpochOf(lost); step++) {
      cluster.run(PUSH_TIME);
    }
    assertThat(readerKnowsEpochOf(lost)).isTrue();
    destroyRestoredHost();

    assertThat(nameAfter(lost)).isEmpty();
    assertThat(nameAfter(original)).containsExactly("old");
  }

  @Test
  void tokensOfBothBranchesOutliveTheNodesThatHadThem() {
    Position reused = reuseNumber();
    cluster.heal(RESTORED);
    cluster.run(RECOVERY_TIME);
    destroyRestoredHost();
    cluster.crash(READER);
    cluster.restart(READER);

    assertThat(nameAfter(reused)).containsExactly("reused");
    assertThat(nameAfter(original)).containsExactly("reused");
  }

  @Test
  void markerArrivesTogetherWithTheReissuedWrite() {
    Position reused = reuseNumber();
    cluster.heal(RESTORED);
    String query = "SELECT id FROM service WHERE name = 'reused'";
    for (int step = 0; step < 6_000 && cluster.query(READER, query).isEmpty(); step++) {
      cluster.run(Duration.ofMillis(10));
    }
    destroyRestoredHost();

    assertThat(nameAfter(reused)).containsExactly("reused");
  }

  @Test
  void tokenOfAWriteThatLeavesNothingToReissueIsServed() {
    Position reused = reuseNumber();
    client.write(RESTORED, "UPDATE service SET name = 'overwritten'", PUSH_TIME);
    cluster.heal(RESTORED);
    cluster.run(RECOVERY_TIME);

    assertThat(nameAfter(reused)).containsExactly("overwritten");
  }

  /// Tokens would otherwise wait for its return, under either of its actor IDs.
  private void destroyRestoredHost() {
    cluster.crash(RESTORED);
    cluster.run(RECOVERY_TIME);
    cluster.removeMember(READER, RESTORED);
    requireNonNull(cluster.world().hosts.get(READER).process())
        .handle(new Input.RemoveMember(original.actor()));
    cluster.run(RECOVERY_TIME);
  }

  private boolean readerKnowsEpochOf(Position token) {
    return cluster.world().hosts.get(READER).store.loadEpochs().stored().stream()
        .anyMatch(epoch -> epoch.id() == token.epoch());
  }

  private Position reuseNumber() {
    Position token =
        client.write(RESTORED, "UPDATE service SET name = 'reused'", Duration.ofSeconds(1));
    assertThat(token.actor()).isEqualTo(original.actor());
    assertThat(token.version()).isEqualTo(original.version());
    return token;
  }

  private List<String> nameAfter(Position token) {
    return client.nameAfter(READER, new WaitGoal.Applied(List.of(token)), RECOVERY_TIME, READER);
  }
}
