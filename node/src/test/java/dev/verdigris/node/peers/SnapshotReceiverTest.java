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
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.PeerSnapshot;
import dev.verdigris.store.database.Replica;
import dev.verdigris.store.database.Store;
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
  private final ShutdownStack resources = new ShutdownStack();
  private final AtomicInteger restartRequests = new AtomicInteger();
  @TempDir private Path directory;
  private StorageSettings config;
  private Store store;
  private SnapshotReceiver receiver;

  @BeforeEach
  void createEmptyNode() throws Exception {
    Path schema = Files.writeString(directory.resolve("schema.sql"), TABLE);
    config = StorageSettings.of(directory.resolve("state.db"));
    store = resources.add("store", Stores.open(config, ReaperConfig.OFF, clock, _ -> {}));
    var reconciler = new SchemaReconciler(store, SchemaSettings.of(List.of(schema)));
    reconciler.start();
    receiver =
        new SnapshotReceiver(config, reconciler, clock, true, restartRequests::incrementAndGet);
  }

  @AfterEach
  void stop() {
    resources.close();
  }

  private byte[] snapshot(String schema) throws IOException {
    Path database = directory.resolve("peer.db");
    try (Replica peer = Replica.open(ReplicaConfig.file(database, PEER), clock)) {
      peer.applySchema(List.of(schema));
      peer.transact(session -> session.execute("INSERT INTO t VALUES (1, 'of the peer')"));
    }
    Path snapshotFile = directory.resolve("made.db");
    PeerSnapshot.create(database, snapshotFile, () -> false);
    return Files.readAllBytes(snapshotFile);
  }

  private static void add(SnapshotReceiver.Download download, byte[] bytes) throws Exception {
    try (var compressor = new FrameCompressor()) {
      for (int offset = 0; offset < bytes.length; offset += 1 << 19) {
        download.add(
            compressor.compressPart(
                Arrays.copyOfRange(bytes, offset, offset + (1 << 19)),
                Math.min(bytes.length - offset, 1 << 19)));
      }
    }
  }

  @Test
  void installsCompleteSnapshotAfterNodeIsClosed() throws Exception {
    byte[] bytes = snapshot(TABLE);
    assertThat(receiver.shouldRequest(LARGE)).isTrue();
    try (SnapshotReceiver.Download download = receiver.new Download(LARGE)) {
      add(download, bytes);
      assertThat(download.finish(bytes.length)).isTrue();
    }
    assertThat(restartRequests).hasValue(1);
    assertThat(receiver.shouldRequest(LARGE))
        .as("a snapshot is already waiting to be installed")
        .isFalse();
    store.transact(Deadline.NONE, session -> session.execute("INSERT INTO t VALUES (2, 'own')"));
    resources.close();
    receiver.close();
    assertThat(receiver.install()).isTrue();
    try (Replica installed = Replica.open(ReplicaConfig.file(config.database(), null), clock)) {
      assertThat(installed.actor()).isNotEqualTo(store.actor());
      assertThat(installed.versionVector()).containsOnlyKeys(PEER, store.actor());
    }
    assertThat(directory.resolve("state.db.taking")).doesNotExist();
  }

  @Test
  void installsSnapshotWithLocalWritesWhileAnotherProgramReadsTheDatabase() throws Exception {
    downloadAndThenWrite("INSERT INTO t VALUES (2, 'own')");
    try (Connection reader = Connection.open(config.database(), OpenMode.READ_WRITE)) {
      assertThat(reader.query("SELECT a FROM t").texts()).containsExactly("own");
      assertThat(receiver.install()).isTrue();
      assertThat(reader.query("SELECT a FROM t").texts()).containsExactly("of the peer", "own");
    }
  }

  @Test
  void keepsDatabaseIfLocalTableIsCreatedDuringTheDownload() throws Exception {
    downloadAndThenWrite("CREATE TABLE notes AS SELECT 'only here' AS note");
    assertThat(receiver.install()).isFalse();
    try (Connection reader = Connection.open(config.database(), OpenMode.READ_WRITE)) {
      assertThat(reader.query("SELECT note FROM notes").texts()).containsExactly("only here");
    }
    assertThat(directory.resolve("state.db.taking")).doesNotExist();
  }

  /// Leaves the node closed, with a snapshot that is ready to be installed.
  private void downloadAndThenWrite(String statement) throws Exception {
    byte[] bytes = snapshot(TABLE);
    try (SnapshotReceiver.Download download = receiver.new Download(LARGE)) {
      add(download, bytes);
      assertThat(download.finish(bytes.length)).isTrue();
    }
    store.transact(Deadline.NONE, session -> session.execute(statement));
    resources.close();
    receiver.close();
  }

  @Test
  void deletesIncompleteSnapshot() throws Exception {
    byte[] bytes = snapshot(TABLE);
    try (SnapshotReceiver.Download download = receiver.new Download(LARGE)) {
      add(download, bytes);
      assertThat(download.finish(bytes.length + 1)).isFalse();
    }
    assertThat(directory.resolve("state.db.taking")).doesNotExist();
    assertThat(receiver.shouldRequest(LARGE)).as("the next download may succeed").isTrue();
    assertThat(restartRequests).hasValue(0);
  }

  @Test
  void abortsSnapshotLargerThanAnnounced() throws Exception {
    try (SnapshotReceiver.Download download = receiver.new Download(1)) {
      assertThatThrownBy(
              () -> {
                for (int part = 0; part < 200; part++) {
                  add(download, new byte[1 << 19]);
                }
              })
          .isInstanceOf(IOException.class)
          .hasMessageContaining("larger");
    }
    assertThat(directory.resolve("state.db.taking")).doesNotExist();
  }

  @Test
  void rejectsSnapshotWithTablesMissingFromLocalSchema() throws Exception {
    byte[] bytes = snapshot(TABLE + " CREATE TABLE other (id INTEGER NOT NULL PRIMARY KEY);");
    try (SnapshotReceiver.Download download = receiver.new Download(LARGE)) {
      add(download, bytes);
      assertThat(download.finish(bytes.length)).isFalse();
    }
    assertThat(receiver.shouldRequest(LARGE))
        .as("the next snapshot would have the same tables")
        .isFalse();
    assertThat(restartRequests).hasValue(0);
  }

  @Test
  void declinesSnapshotWhenLocalOnlyObjectsExist() throws Exception {
    store.transact(
        Deadline.NONE, session -> session.execute("CREATE VIEW seen AS SELECT * FROM t"));
    assertThat(receiver.shouldRequest(LARGE)).isFalse();
  }

  @Test
  void declinesSnapshotWhenLocalDatabaseIsLarge() throws Exception {
    assertThat(receiver.shouldRequest(config.database().toFile().length() * 3)).isFalse();
  }
}
