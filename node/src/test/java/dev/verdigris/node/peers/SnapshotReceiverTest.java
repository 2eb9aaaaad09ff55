package dev.verdigris.node.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.ActorId;
import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.node.settings.SchemaSettings;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.node.storage.SchemaReconciler;
import dev.verdigris.node.storage.Stores;
import dev.verdigris.node.transport.FrameCompressor;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.PeerSnapshot;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.store.Replica;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.Store;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class SnapshotReceiverTest {
  private static final ActorId PEER = new ActorId(0, 1);
  private static final String TABLE = "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, a);";
  private static final long LARGE = 1L << 30;

  private final HybridClock clock = new HybridClock(() -> 1_000_000_000L);
  private final ShutdownStack parts = new ShutdownStack();
  private final AtomicInteger begunAnew = new AtomicInteger();
  @TempDir private Path folder;
  private StorageSettings config;
  private Store store;
  private SnapshotReceiver taker;

  @BeforeEach
  void aNewNode() throws Exception {
    Path schema = Files.writeString(folder.resolve("schema.sql"), TABLE);
    config = StorageSettings.of(folder.resolve("state.db"));
    store = parts.add("store", Stores.open(config, ReaperConfig.OFF, clock, _ -> {}));
    var keeper = new SchemaReconciler(store, SchemaSettings.of(List.of(schema)));
    keeper.start();
    taker = new SnapshotReceiver(config, keeper, clock, true, begunAnew::incrementAndGet);
  }

  @AfterEach
  void stop() {
    parts.close();
  }

  private byte[] snapshot(String schema) throws IOException {
    Path database = folder.resolve("peer.db");
    try (Replica peer = Replica.open(ReplicaConfig.file(database, PEER), clock)) {
      peer.applySchema(List.of(schema));
      peer.transact(session -> session.execute("INSERT INTO t VALUES (1, 'of the peer')"));
    }
    Path made = folder.resolve("made.db");
    PeerSnapshot.make(database, made, () -> false);
    return Files.readAllBytes(made);
  }

  private static void add(SnapshotReceiver.Arrival arrival, byte[] bytes) throws Exception {
    try (var packer = new FrameCompressor()) {
      for (int at = 0; at < bytes.length; at += 1 << 19) {
        arrival.add(
            packer.packPart(
                Arrays.copyOfRange(bytes, at, at + (1 << 19)),
                Math.min(bytes.length - at, 1 << 19)));
      }
    }
  }

  @Test
  void aSnapshotThatIsWholeBecomesTheDatabaseOnceTheNodeIsClosed() throws Exception {
    byte[] bytes = snapshot(TABLE);
    assertThat(taker.wants(LARGE)).isTrue();
    try (SnapshotReceiver.Arrival arrival = taker.new Arrival(LARGE)) {
      add(arrival, bytes);
      assertThat(arrival.end(bytes.length)).isTrue();
    }
    assertThat(begunAnew).hasValue(1);
    assertThat(taker.wants(LARGE)).as("a snapshot is already waiting to be installed").isFalse();
    store.transact(Deadline.NONE, session -> session.execute("INSERT INTO t VALUES (2, 'own')"));
    parts.close();
    taker.close();
    assertThat(taker.putInPlace()).isTrue();
    try (Replica fresh = Replica.open(ReplicaConfig.file(config.database(), null), clock)) {
      assertThat(fresh.actor()).isNotEqualTo(store.actor());
      assertThat(fresh.books()).containsOnlyKeys(PEER, store.actor());
    }
    assertThat(folder.resolve("state.db.taking")).doesNotExist();
  }

  @Test
  void halfASnapshotLeavesNothing() throws Exception {
    byte[] bytes = snapshot(TABLE);
    try (SnapshotReceiver.Arrival arrival = taker.new Arrival(LARGE)) {
      add(arrival, bytes);
      assertThat(arrival.end(bytes.length + 1)).isFalse();
    }
    assertThat(folder.resolve("state.db.taking")).doesNotExist();
    assertThat(taker.wants(LARGE)).as("the next download may succeed").isTrue();
    assertThat(begunAnew).hasValue(0);
  }

  @Test
  void moreThanWasSaidIsCutOff() throws Exception {
    try (SnapshotReceiver.Arrival arrival = taker.new Arrival(1)) {
      assertThatThrownBy(
              () -> {
                for (int part = 0; part < 200; part++) {
                  add(arrival, new byte[1 << 19]);
                }
              })
          .isInstanceOf(IOException.class)
          .hasMessageContaining("larger");
    }
    assertThat(folder.resolve("state.db.taking")).doesNotExist();
  }

  @Test
  void tablesThatNoFileHereNamesStayWhereTheyAre() throws Exception {
    byte[] bytes = snapshot(TABLE + " CREATE TABLE other (id INTEGER NOT NULL PRIMARY KEY);");
    try (SnapshotReceiver.Arrival arrival = taker.new Arrival(LARGE)) {
      add(arrival, bytes);
      assertThat(arrival.end(bytes.length)).isFalse();
    }
    assertThat(taker.wants(LARGE)).as("the next snapshot would have the same tables").isFalse();
    assertThat(begunAnew).hasValue(0);
  }

  @Test
  void whatOnlyThisNodeHasIsWorthMoreThanASnapshot() throws Exception {
    store.transact(
        Deadline.NONE, session -> session.execute("CREATE VIEW seen AS SELECT * FROM t"));
    assertThat(taker.wants(LARGE)).isFalse();
  }

  @Test
  void whoHoldsMuchDoesNotBeginAnew() throws Exception {
    assertThat(taker.wants(config.database().toFile().length() * 3)).isFalse();
  }
}
