package dev.verdigris.cli.devcluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.cli.Cli;
import dev.verdigris.cli.nodes.JavaCommand;
import dev.verdigris.cli.nodes.Polling;
import dev.verdigris.cli.nodes.ServiceResolver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `devcluster` with real node processes.
@Order(1)
class DevclusterCommandTest {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  @TempDir private Path directory;

  private final Cli cli = new Cli();

  @Test
  @Tag("long")
  void clusterReplicatesRowsAndKeepsThemAcrossRuns() throws IOException, InterruptedException {
    Path topology = Files.writeString(directory.resolve("two.txt"), "near -> far 60ms");
    String state = directory.resolve("its state").toString();
    String far;
    try (var run =
        new CommandProcess(
            Map.of(), "devcluster", "simple", topology.toString(), "--statedir", state)) {
      run.await("Try:");
      String near = run.api("near");
      far = run.api("far");
      assertThat(
              cli.execute(
                  "exec",
                  "--api-addr",
                  near,
                  "CREATE TABLE note (id INTEGER"
                      + " PRIMARY KEY, text TEXT); INSERT INTO note VALUES (1, 'hello')"))
          .as(cli.err())
          .isZero();
      awaitNote(far);
      awaitSlowPeer(run.find(" members --config '(.*)'"));
      run.stop();
    }
    Map<String, String> environment =
        Map.of(
            "CORRO_DEVCLUSTER_STATE_DIR", state, "VERDIGRIS__API__BIND_ADDR", "not for all nodes");
    try (var again = new CommandProcess(environment, "devcluster", topology.toString())) {
      again.await("Try:");
      assertThat(again.api("far")).as("the node keeps its address across runs").isEqualTo(far);
      awaitNote(far);

      ProcessHandle victim = again.process.children().findFirst().orElseThrow();
      victim.destroyForcibly();
      again.await("Restart it with: ");
      assertThat(again.output())
          .containsPattern(
              "(?s)verdigris: (near|far) exited; last lines of .*agent.log:\n.*Agent: ready")
          .doesNotContain(" DEBUG ");
      again.stop();
    }
  }

  /// Waits until the reported round-trip time reflects the link's latency, which requires a
  /// completed probe.
  private static void awaitSlowPeer(String config) throws InterruptedException {
    Pattern slow = Pattern.compile("\"rtts\": \\[\\s+(1[2-9]\\d|[2-9]\\d\\d|\\d{4,})\\b");
    assertThat(
            Polling.until(
                () -> {
                  var members = new Cli();
                  members.execute("cluster", "members", "--config", config);
                  return slow.matcher(members.out()).find();
                },
                POLL_INTERVAL,
                TIMEOUT))
        .isTrue();
  }

  private static void awaitNote(String api) throws InterruptedException {
    assertThat(
            Polling.until(
                () -> {
                  var reader = new Cli();
                  reader.execute("query", "--api-addr", api, "SELECT text FROM note");
                  return reader.out().equals("hello\n");
                },
                POLL_INTERVAL,
                TIMEOUT))
        .isTrue();
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void regionsAreConnectedWithLatency() throws IOException, InterruptedException {
    try (var run = new CommandProcess(Map.of(), "devcluster", "--regions", "2")) {
      run.await("web.service.consul SRV");
      String sql = "SELECT region FROM bridge_regions WHERE status = 'current' AND rtt_ms >= 80";
      assertThat(
              Polling.until(
                  () -> {
                    var reader = new Cli();
                    reader.execute("query", "--api-addr", run.api("us-1"), sql);
                    return reader.out().equals("eu\n");
                  },
                  POLL_INTERVAL,
                  TIMEOUT))
          .isTrue();
      assertThat(cli.execute(run.find("(bridge status .*)").split(" ", -1))).as(cli.err()).isZero();
      run.stop();
    }
  }

  @Test
  @Tag("long")
  void deletesTemporaryStateDirectoryOnExit() throws IOException, InterruptedException {
    try (var run = new CommandProcess(Map.of(), "devcluster", "--nodes", "1", "--seed", "7")) {
      run.await("Try:");
      run.await("node1 | ");
      assertThat(run.output()).contains("--seed 7", "1 node is running. Ctrl-C stops it");
      assertThat(run.find("web console is at (\\S+)"))
          .isEqualTo(run.find("  (http://\\S+)") + "/ui");
      Path state = Path.of(run.find("  http://\\S+  (\\S+)")).resolveSibling("");
      assertThat(state).isDirectory();
      run.stop();
      assertThat(state).doesNotExist();
    }
  }

  @Test
  @Tag("long")
  void discoveryOptionServesRegisteredInstanceInDns() throws IOException, InterruptedException {
    try (var run = new CommandProcess(Map.of(), "devcluster", "--nodes", "1", "--discovery")) {
      run.await("web.service.consul SRV");
      String[] register = run.find("(service register .*)").split(" ", -1);
      assertThat(cli.execute(register)).as(cli.err()).isZero();
      var dns =
          new InetSocketAddress("127.0.0.1", Integer.parseInt(run.find("dig \\S+ -p (\\d+)")));
      var resolver = new ServiceResolver(dns, "web");
      assertThat(Polling.until(() -> resolver.ports().contains(9000), POLL_INTERVAL, TIMEOUT))
          .isTrue();
      run.stop();
    }
  }

  @Test
  void rejectsInvalidTopologyArguments() {
    assertThat(cli.execute("devcluster")).isEqualTo(2);
    assertThat(cli.execute("devcluster", "a.txt", "--nodes", "3")).isEqualTo(2);
    assertThat(cli.execute("devcluster", "a.txt", "b.txt")).isEqualTo(2);
    assertThat(cli.execute("devcluster", "--nodes", "33")).isEqualTo(2);
    assertThat(cli.execute("devcluster", "--nodes", "3", "--loss", "200%")).isEqualTo(2);
    assertThat(cli.err())
        .contains(
            "Specify either a topology file or --nodes N",
            "Specify only one topology file",
            "--nodes must be between 1 and 32",
            "less than 100%");
  }

  @Test
  void reportsInvalidOrMissingFiles() throws IOException {
    Path bad = Files.writeString(directory.resolve("bad.txt"), "A -> B\nB to C\n");
    assertThat(cli.execute("devcluster", bad.toString())).isEqualTo(1);
    assertThat(cli.execute("devcluster", directory.resolve("none").toString())).isEqualTo(1);
    assertThat(cli.execute("devcluster", "--nodes", "1", "-s", "/nonexistent")).isEqualTo(1);
    assertThat(cli.err())
        .contains(
            "bad.txt line 2: 'B to C' is not a valid link",
            "none does not exist",
            "the schema directory /nonexistent does not exist")
        .hasLineCount(3);
  }

  /// Runs the command as a child process.
  private final class CommandProcess implements AutoCloseable {
    final Process process;
    private final Path log;

    CommandProcess(Map<String, String> environment, String... arguments) throws IOException {
      log = Files.createTempFile(directory, "output", "");
      var builder =
          new ProcessBuilder(JavaCommand.with(List.of(arguments)))
              .redirectErrorStream(true)
              .redirectOutput(log.toFile());
      builder.environment().putAll(environment);
      process = builder.start();
    }

    String output() {
      try {
        return Files.readString(log);
      } catch (IOException failure) {
        throw new AssertionError(failure);
      }
    }

    void await(String text) throws InterruptedException {
      Polling.until(() -> output().contains(text) || !process.isAlive(), POLL_INTERVAL, TIMEOUT);
      assertThat(output()).contains(text);
    }

    String find(String pattern) {
      Matcher found = Pattern.compile(pattern).matcher(output());
      assertThat(found.find()).as(output()).isTrue();
      return found.group(1);
    }

    String api(String node) {
      return find("(?m)^ +" + node + " +http://(\\S+)");
    }

    /// Sends SIGTERM and checks that the command and all nodes exit.
    void stop() throws InterruptedException {
      List<ProcessHandle> nodes = process.children().toList();
      assertThat(nodes).isNotEmpty();
      process.destroy();
      assertThat(process.waitFor()).as(output()).isZero();
      assertThat(nodes).noneMatch(ProcessHandle::isAlive);
    }

    @Override
    public void close() {
      process.destroyForcibly(); // The nodes exit with it.
      process.onExit().join();
    }
  }
}
