package dev.verdigris.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.config.BackupConfig.Bucket;
import dev.verdigris.model.ActorId;
import dev.verdigris.store.database.DatabaseCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs only with the Maven profile `s3`; see `pom.xml`.
class SnapshotBucketIT {
  private static final ActorId NODE = new ActorId(0, 1);

  @TempDir private Path home;

  private static Bucket bucket(S3Server server, String name, String secret) {
    return new Bucket(server.endpoint(), null, "us-east-1", name, "node-1/", "test-user", secret);
  }

  @Test
  void bucketRetainsLatestCompleteSnapshots() throws IOException {
    Path database = home.resolve("node/state.db");
    Files.createDirectory(home.resolve("node"));
    TestNode.populate(
        database,
        NODE,
        "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n"
            + " WHERE i < 20) INSERT INTO t SELECT i, hex(randomblob(1000000)) FROM n");
    try (var server = new S3Server(home)) {
      var target = new SnapshotBucket(bucket(server, "backups", "secret"));
      var series =
          new SnapshotSeries(
              database, target, 2, () -> new BackupOwner("a", "0/", Map.of(NODE, 1L)));
      assertThat(series.latest()).isNull();
      Instant begin = Instant.parse("2026-05-01T12:00:00Z");
      var cancelChecks = new AtomicInteger();
      for (int day = 0; day < 3; day++) {
        cancelChecks.set(0);
        String name =
            series
                .add(begin.plusSeconds(86_400L * day), () -> cancelChecks.incrementAndGet() < 0)
                .name();
        series.prune(name);
      }
      assertThat(target.names("", _ -> true))
          .containsExactlyInAnyOrder("state-a-20260502T120000Z.db", "state-a-20260503T120000Z.db");
      assertThat(series.latest()).isEqualTo(begin.plusSeconds(2 * 86_400));
      Path kept = server.bucketDirectory().resolve("node-1/state-a-20260503T120000Z.db");
      assertThat(Files.size(kept)).as("more than two parts").isGreaterThan(32 << 20);
      assertThat(DatabaseCheck.run(kept, (stage, done) -> {}).findings()).isEmpty();

      var remainingChecks = new AtomicInteger(cancelChecks.get() - 1);
      assertThatThrownBy(() ->
              target.add(database, "stopped.db", () -> remainingChecks.getAndDecrement() <= 0))
          .as("stopped before the last part")
          .hasMessageContaining("interrupted");
      assertThatThrownBy(
              () -> new SnapshotBucket(bucket(server, "backups", "wrong")).names("", _ -> true))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("backups/node-1/ at http");
      assertThatThrownBy(() ->
              new SnapshotBucket(bucket(server, "nowhere", "secret"))
                  .add(database, "x.db", () -> false))
          .hasMessageContaining("nowhere");
      assertThat(target.names("", _ -> true)).hasSize(2);
      try (var files = Files.list(home.resolve("node"))) {
        assertThat(files.filter(Files::isDirectory)).isEmpty();
      }
    }
  }
}
