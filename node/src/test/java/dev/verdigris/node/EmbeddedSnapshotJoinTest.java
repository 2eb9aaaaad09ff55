package dev.verdigris.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.CertificateFiles.Existing;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// A node that joins a large cluster restarts from a snapshot. The application must not notice.
@Timeout(180)
@Tag("long")
@Isolated("the node binds its ephemeral port again after the restart")
class EmbeddedSnapshotJoinTest {
  /// Enough rows of 1,000 bytes for the peer to offer a snapshot.
  private static final int BULK_ROWS = 34_000;

  @TempDir private Path directory;

  private NodeBuilder builder(String name) {
    return VerdigrisNode.builder(directory.resolve(name))
        .schemaFiles(directory.resolve("schema.sql"))
        .tls(directory);
  }

  private void createCertificates() throws Exception {
    Instant now = Instant.now();
    var authority = CertificateAuthority.create(now);
    CertificateFiles.writeCertificates(
        directory.resolve("ca_cert.pem"), authority.credentials().chain(), Existing.REPLACE);
    authority
        .issueServer(List.of(InetAddress.getLoopbackAddress()), List.of(), now)
        .save(
            directory.resolve("server_cert.pem"),
            directory.resolve("server_key.pem"),
            Existing.REPLACE);
    authority
        .issueClient(now)
        .save(
            directory.resolve("client_cert.pem"),
            directory.resolve("client_key.pem"),
            Existing.REPLACE);
  }

  @Test
  void writesAndSubscriptionsContinueAcrossTheRestart() throws Exception {
    createCertificates();
    Files.writeString(
        directory.resolve("schema.sql"), "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, v);");
    try (VerdigrisNode loader = builder("old").start()) {
      loader.execute(
          "INSERT INTO t SELECT value, hex(randomblob(500)) FROM generate_series(1, ?)", BULK_ROWS);
    }
    // After this restart the bulk rows are no longer broadcast, so only a sync can transfer them.
    try (VerdigrisNode old = builder("old").start();
        VerdigrisNode joining = builder("new").bootstrap(old.gossipAddress()).start();
        LiveQuery live = joining.subscribe("SELECT id FROM t WHERE id <= 1")) {
      String firstActor = joining.actorId();
      InetSocketAddress address = joining.gossipAddress();
      int writes = 0;
      do {
        joining.execute("INSERT INTO t VALUES (?, 'during the join')", - ++writes);
        // Also paces the writes, which would otherwise outgrow the size for which a snapshot is
        // used.
        var _ = joining.query("SELECT count(*) FROM generate_series(1, 100000)");
      } while (joining.actorId().equals(firstActor));
      joining.execute("INSERT INTO t VALUES (0, 'after the join')");

      var result = new HashMap<Long, Row>();
      int snapshots = 0;
      while (result.size() < writes + 2) {
        switch (live.take()) {
          case LiveEvent.Snapshot snapshot -> {
            snapshots++;
            result = new HashMap<>(snapshot.rows());
          }
          case LiveEvent.Inserted(long id, Row row) -> result.put(id, row);
          case null, default -> throw new AssertionError("only inserts were made");
        }
      }
      assertThat(snapshots).isPositive();
      assertThat(result.values())
          .containsExactlyInAnyOrderElementsOf(joining.query("SELECT id FROM t WHERE id <= 1"));
      assertThat(joining.gossipAddress()).isEqualTo(address);
      await().atMost(Duration.ofSeconds(90)).until(() -> joining.digest().equals(old.digest()));
      assertThat(old.query("SELECT count(*) AS n FROM t").getFirst().getLong("n"))
          .isEqualTo(BULK_ROWS + writes + 1);
    }
  }
}
