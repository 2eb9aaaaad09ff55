package dev.verdigris.discovery;

import static dev.verdigris.discovery.TestNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.TestNodes.TestNode;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.store.database.DeletedKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests when a running node removes the values of deleted keys.
final class KeptValuesTest {
  private TestNodes nodes;
  private TestNode node;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    nodes = new TestNodes(directory);
    node = nodes.add("a").start();
    putAndDelete("old");
  }

  @AfterEach
  void stop() throws IOException {
    nodes.close();
  }

  @Test
  void shorterRetentionRemovesOlderValuesAtOnce() throws Exception {
    try (Connection file = Connection.open(node.data.resolve("state.db"), OpenMode.READ_WRITE)) {
      file.exec(
          "PRAGMA busy_timeout = 30000; UPDATE __vg_deleted_keys SET deleted_at = deleted_at -"
              + " 7200");
    }
    putAndDelete("new");

    reloadWith(Duration.ofHours(1));

    assertThat(keptOn(node)).containsExactly("new");
  }

  @Test
  void zeroRetentionKeepsNothingUntilItIsRaised() throws Exception {
    reloadWith(Duration.ZERO);
    putAndDelete("while off");
    assertThat(keptOn(node)).isEmpty();

    reloadWith(Duration.ofHours(1));
    putAndDelete("new");
    assertThat(keptOn(node)).containsExactly("new");
  }

  @Test
  void nodeWithoutDiscoveryRemovesTheValues() throws Exception {
    node.stop();
    node.isEnabled = false;
    node.start();

    eventually(() -> assertThat(keptOn(node)).isEmpty());
  }

  @Test
  void erasureReachesARunningPeer() throws Exception {
    TestNode peer = nodes.add("b").start();
    node.execute("INSERT INTO discovery_kv VALUES ('leaked', 'secret', 0)");
    eventually(() -> assertThat(peer.query("SELECT key FROM discovery_kv")).isNotEmpty());
    node.execute("DELETE FROM discovery_kv");
    eventually(() -> assertThat(keptOn(peer)).contains("leaked"));

    node.context().store().deletedKeys().erase("leaked", Instant.now());

    assertThat(keptOn(node)).containsExactly("old");
    eventually(() -> assertThat(keptOn(peer)).doesNotContain("leaked"));
  }

  private void reloadWith(Duration retention) throws Exception {
    node.deletedKeyRetention = retention;
    node.reload();
  }

  private void putAndDelete(String key) {
    node.execute("INSERT INTO discovery_kv VALUES ('" + key + "', 'secret', 0)");
    node.execute("DELETE FROM discovery_kv");
  }

  private static List<String> keptOn(TestNode node) {
    return node.context().store().deletedKeys().list("").stream()
        .map(DeletedKeys.Entry::key)
        .toList();
  }
}
