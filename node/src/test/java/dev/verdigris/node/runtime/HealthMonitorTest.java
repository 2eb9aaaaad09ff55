package dev.verdigris.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.node.lifecycle.Scheduler;
import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.node.settings.SchemaSettings;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.node.status.IntegrityMonitor;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.node.status.ProblemRegistry;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReaperConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs additional monitors with short intervals on a real node.
@Timeout(60)
class HealthMonitorTest {
  private static final int PAGE_BYTES = 4_096;

  private final ProblemRegistry problems = new ProblemRegistry();
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  @TempDir private Path directory;

  private NodeSupervisor start() throws Exception {
    return NodeSupervisor.start(
        new NodeSettings(
            StorageSettings.of(directory.resolve("state.db")),
            new SchemaSettings(List.of(), true, SchemaSettings.defaultDdl(List.of())),
            GossipSettings.of(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), List.of(), null),
            ReaperConfig.OFF),
        NodeHooks.NONE);
  }

  private Scheduler.Task monitor(NodeContext node) throws InterruptedException {
    ProtocolSample sample = node.protocolSample();
    var monitor =
        new HealthMonitor(
            node.store(), problems, node.catchUp(), () -> node.inspect(_ -> sample), sample);
    return monitor.start(node.scheduler(), Duration.ofMillis(5), () -> {});
  }

  private static void execute(NodeContext node, String sql) {
    node.store().transact(Deadline.NONE, session -> session.execute(sql));
  }

  private void assertReportedUntilReleased(ProblemCode code) {
    try {
      await().atMost(Duration.ofMinutes(1)).until(() -> problems.has(code));
    } finally {
      released.complete(true);
    }
    await().atMost(Duration.ofMinutes(1)).until(() -> !problems.has(code));
  }

  @Test
  void reportsAStalledEventLoopUntilItResumes() throws Exception {
    try (NodeSupervisor node = start();
        Scheduler.Task _ = monitor(node.current())) {
      Thread.ofVirtual()
          .start(() -> {
            try {
              node.current().inspect(_ -> released.join());
            } catch (InterruptedException _) {
              Thread.currentThread().interrupt();
            }
          });
      assertReportedUntilReleased(ProblemCode.EVENT_LOOP_STALLED);
    }
  }

  @Test
  void reportsAStalledWriterOnlyWhileWritesAreWaiting() throws Exception {
    try (NodeSupervisor node = start();
        Scheduler.Task _ = monitor(node.current())) {
      var entered = new CompletableFuture<Boolean>();
      node.current().catchUp().awaitReady();
      // The node's own writes may be waiting just after its start.
      var store = node.current().store();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              store.transactUngrouped(Deadline.NONE, _ -> store.blockingWriterJob()).value() == 0);
      Thread.ofVirtual()
          .start(() ->
              node.current()
                  .store()
                  .transactUngrouped(
                      Deadline.NONE, _ -> entered.complete(true) && released.join()));
      entered.join();

      Thread.ofVirtual().start(() -> execute(node.current(), "SELECT 1 WHERE 0"));
      assertReportedUntilReleased(ProblemCode.WRITER_STALLED);
    }
  }

  @Test
  void backgroundScanFindsAPageThatNoQueryReadsAndOnlyARepairClearsIt() throws Exception {
    Path file = directory.resolve("state.db");
    try (NodeSupervisor node = start()) {
      execute(node.current(), "CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT)");
      execute(
          node.current(),
          "INSERT INTO t SELECT value, 'row-' || value || '-' || hex(zeroblob(50)) FROM"
              + " generate_series(1, 500)");
    }
    byte[] intact = Files.readAllBytes(file);
    byte[] damaged = intact.clone();
    int page = new String(intact, StandardCharsets.ISO_8859_1).indexOf("row-250-") / PAGE_BYTES;
    Arrays.fill(damaged, page * PAGE_BYTES, (page + 1) * PAGE_BYTES, (byte) 0);
    Files.write(file, damaged);

    var immediately =
        new IntegrityMonitor.Schedule(Duration.ZERO, Duration.ofDays(1), Duration.ofDays(1), 0);
    try (NodeSupervisor node = start();
        IntegrityMonitor _ =
            IntegrityMonitor.start(node.current().store(), file, problems, immediately)) {
      await()
          .atMost(Duration.ofSeconds(50))
          .until(() -> problems.has(ProblemCode.CORRUPT_DATABASE));
    }

    try (NodeSupervisor node = start()) {
      ProblemRegistry restarted = node.current().problems();
      assertThat(restarted.has(ProblemCode.CORRUPT_DATABASE)).isTrue();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> restarted.list().getFirst().message().contains("table t:"));
    }

    Files.write(file, intact);
    try (NodeSupervisor node = start()) {
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> !node.current().problems().has(ProblemCode.CORRUPT_DATABASE));
      assertThat(directory.resolve("state.db-corrupt")).doesNotExist();
    }
  }
}
