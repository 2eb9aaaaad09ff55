package dev.verdigris.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.verdigris.node.lifecycle.NodeException;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.node.settings.SchemaSettings;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.ReaperConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class NodeSupervisorTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path directory;
  private final List<String> events = new CopyOnWriteArrayList<>();

  /// Records each call, and fails the start of the actor with the given number, counted from 1.
  private final class RecordingHooks implements NodeHooks {
    private final int failingActor;
    private int actors;

    RecordingHooks(int failingActor) {
      this.failingActor = failingActor;
    }

    @Override
    public void prepare(NodeContext node, ShutdownStack resources) {
      int number = ++actors;
      events.add("prepare " + number);
      resources.add("prepared", () -> events.add("close " + number + " " + loopState(node)));
    }

    @Override
    public void start(NodeContext node, ShutdownStack resources) throws IOException {
      int number = actors;
      if (number == failingActor) {
        throw new IOException("the port is in use");
      }
      events.add("start " + number);
      resources.add("started", () -> events.add("stop " + number + " " + loopState(node)));
    }
  }

  /// Fails each start with SQLite's error for a full disk, while that is switched on.
  private static final class FullDiskHooks implements NodeHooks {
    private final AtomicInteger failures = new AtomicInteger();
    private volatile boolean isFull;

    @Override
    public void start(NodeContext node, ShutdownStack resources) {
      if (isFull) {
        failures.incrementAndGet();
        try (Connection connection = Connection.openMemory()) {
          connection.exec("PRAGMA max_page_count = 1; CREATE TABLE t (x)");
        }
      }
    }
  }

  private static String loopState(NodeContext node) throws InterruptedException {
    try {
      node.members();
      return "running";
    } catch (NodeStoppingException _) {
      return "stopped";
    }
  }

  private NodeSupervisor start(NodeHooks hooks) throws NodeException, InterruptedException {
    return NodeSupervisor.start(
        new NodeSettings(
            StorageSettings.of(directory.resolve("state.db")),
            SchemaSettings.of(List.of()),
            GossipSettings.of(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), List.of(), null),
            ReaperConfig.OFF),
        hooks);
  }

  private static void endActor(NodeSupervisor node) {
    ((ActorRuntime) node.current()).termination().requestActorEnd();
  }

  @Test
  void restartClosesAndStartsHooksWithoutAWaitingThread() throws Exception {
    try (NodeSupervisor node = start(new RecordingHooks(0))) {
      NodeContext first = node.current();
      endActor(node);
      await().atMost(TIMEOUT).until(() -> !node.current().equals(first));
      assertThat(node.failure()).isNull();
    }
    assertThat(events)
        .containsExactly(
            "prepare 1",
            "start 1",
            "stop 1 running",
            "close 1 stopped",
            "prepare 2",
            "start 2",
            "stop 2 running",
            "close 2 stopped");
  }

  @Test
  void failedHookReleasesTheDatabase() throws Exception {
    assertThatThrownBy(() -> start(new RecordingHooks(1)))
        .isInstanceOf(NodeException.class)
        .hasMessage("the port is in use");
    assertThat(events).containsExactly("prepare 1", "close 1 stopped");
    start(NodeHooks.NONE).close();
  }

  @Test
  void restartWaitsUntilTheDiskAcceptsWrites() throws Exception {
    var disk = new FullDiskHooks();
    try (NodeSupervisor node = start(disk)) {
      NodeContext first = node.current();
      disk.isFull = true;
      endActor(node);
      await().atMost(TIMEOUT).until(() -> disk.failures.get() > 0);

      disk.isFull = false;

      await().atMost(TIMEOUT).until(() -> !node.current().equals(first) || node.failure() != null);
      assertThat(node.failure()).isNull();
    }
  }

  @Test
  void nodeThatWaitsForItsDiskCanBeClosed() throws Exception {
    var disk = new FullDiskHooks();
    NodeSupervisor node = start(disk);
    disk.isFull = true;
    endActor(node);
    await().atMost(TIMEOUT).until(() -> disk.failures.get() > 0);

    node.close();

    assertThat(node.failure()).isNull();
    start(NodeHooks.NONE).close();
  }

  @Test
  void failedRestartFailsTheNode() throws Exception {
    try (NodeSupervisor node = start(new RecordingHooks(2))) {
      endActor(node);
      node.awaitFailure();
      assertThat(node.failure()).isEqualTo("cannot restart as a new actor: the port is in use");
    }
  }
}
