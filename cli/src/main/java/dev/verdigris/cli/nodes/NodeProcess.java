package dev.verdigris.cli.nodes;

import dev.verdigris.client.AdminClient;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.VerdigrisClient;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A node in a process of its own.
public final class NodeProcess {
  /// A node that does not serve after this long has failed.
  static final Duration READY_TIMEOUT = Duration.ofMinutes(2);

  /// What a node may take to leave when it is told to.
  static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration READY_PAUSE = Duration.ofMillis(20);
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);
  private static final int LOG_LINES_SHOWN = 12;
  private static final int LOG_BYTES_READ = 64 * 1024;

  private final String name;
  private final NodeFiles files;
  private final boolean outlivesUs;
  private volatile @Nullable Ports ports;
  private @Nullable VerdigrisClient client;
  private @Nullable Process process;
  private boolean yields;

  /// @param outlivesUs if not, the node ends when this process does, even if that is killed
  NodeProcess(String name, NodeFiles files, boolean outlivesUs) {
    this.name = name;
    this.files = files;
    this.outlivesUs = outlivesUs;
  }

  public String name() {
    return name;
  }

  public NodeFiles files() {
    return files;
  }

  /// Says where the node listens; to be told before it is started.
  ///
  /// @param token what its API wants to be shown; null if nothing
  void serve(Ports at, @Nullable String token) {
    ports = at;
    client = new VerdigrisClient(api(), token);
  }

  Ports ports() {
    Ports known = ports;
    if (known == null) {
      throw new IllegalStateException(name + " has no ports yet");
    }
    return known;
  }

  /// From its next start on the node takes the processor only while no other wants it. For a node
  /// that stands for one on a machine of its own.
  public synchronized void yieldToOthers() {
    yields = true;
  }

  /// Starts the process and does not wait for it.
  public synchronized void start() throws IOException {
    var arguments = new ArrayList<>(List.of("agent", "--config", files.config().toString()));
    if (!outlivesUs) {
      arguments.add("--until-eof");
    }
    var builder =
        new ProcessBuilder(command(arguments))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(files.log().toFile()));
    if (outlivesUs) {
      builder.redirectInput(Path.of("/dev/null").toFile());
    }
    // `VERDIGRIS__API__BIND_ADDR` and its like are about one node, not about all that we start.
    builder.environment().keySet().removeIf(variable -> variable.indexOf("__") > 0);
    process = builder.start();
  }

  /// A node that is to outlive us ignores that our terminal goes away.
  private List<String> command(List<String> arguments) {
    var java = new ArrayList<String>(yields ? List.of("nice", "-n", "19") : List.of());
    java.addAll(JavaCommand.with(arguments));
    if (!outlivesUs) {
      return java;
    }
    var command = new ArrayList<>(List.of("/bin/sh", "-c", "trap '' HUP; exec \"$@\"", "sh"));
    command.addAll(java);
    return command;
  }

  /// Waits until the node serves.
  ///
  /// @throws NodeFailed if it ended, or takes too long
  public void awaitReady() throws InterruptedException {
    boolean ready =
        Waiting.until(
            () -> {
              requireRunning();
              return answers();
            },
            READY_PAUSE,
            READY_TIMEOUT);
    if (!ready) {
      throw failed("does not serve after " + READY_TIMEOUT.toSeconds() + " s");
    }
  }

  private boolean answers() {
    try {
      ask("\"Ping\"");
      return true;
    } catch (ClientException _) {
      return false;
    }
  }

  /// @throws NodeFailed if the process has ended
  public void requireRunning() {
    if (!isRunning()) {
      throw failed("ended");
    }
  }

  public synchronized boolean isRunning() {
    return process != null && process.isAlive();
  }

  /// CPU time of the process so far; zero if it does not run or the system does not tell.
  public synchronized Duration cpu() {
    return process == null
        ? Duration.ZERO
        : process.info().totalCpuDuration().orElse(Duration.ZERO);
  }

  synchronized long pid() {
    return process == null ? -1 : process.pid();
  }

  /// Where the HTTP API is.
  public URI api() {
    return URI.create("http://" + Ports.HOST + ":" + ports().api());
  }

  /// The HTTP API.
  public VerdigrisClient client() {
    if (client == null) {
      throw new IllegalStateException(name + " has no address yet");
    }
    return client;
  }

  /// Asks on the admin socket.
  ///
  /// @return the values of the answer, in order
  /// @throws ClientException if the node cannot be asked, or refuses
  List<@Nullable Object> ask(String command) {
    var values = new ArrayList<@Nullable Object>();
    try (AdminClient admin = AdminClient.connect(files.adminSocket())) {
      admin.ask(
          command,
          new AdminClient.Replies() {
            @Override
            public void log(String message) {
              // For operators.
            }

            @Override
            public void json(@Nullable Object value) {
              values.add(value);
            }
          });
    }
    return values;
  }

  /// What the node says of itself.
  public NodeStatus status() {
    return new NodeStatus(
        NodeStatus.map(ask("\"Stats\"")), NodeStatus.map(ask("{\"Sync\":\"Generate\"}")));
  }

  public ContentDigest digest() {
    Map<?, ?> digest = NodeStatus.map(ask("\"Digest\""));
    return new ContentDigest(
        NodeStatus.number(digest, "row_count"),
        String.valueOf(digest.get("rows")),
        String.valueOf(digest.get("clocks")));
  }

  /// How many others it sees.
  ///
  /// @throws ClientException if the node cannot be asked
  public int peers() {
    return (int) NodeStatus.number(NodeStatus.map(ask("\"Stats\"")), "peers");
  }

  /// SIGKILL: the process gets no chance to tidy up.
  public synchronized void kill() throws InterruptedException {
    if (process != null) {
      process.destroyForcibly();
      process.waitFor(EXIT_TIMEOUT);
    }
  }

  /// SIGTERM, and SIGKILL if that does not help.
  ///
  /// @return the exit code
  public int stop() throws InterruptedException {
    Process running = running();
    if (running == null) {
      return 0;
    }
    running.destroy();
    if (!running.waitFor(STOP_TIMEOUT)) {
      running.destroyForcibly();
    }
    return running.waitFor();
  }

  /// Tells it to leave, and does not wait. Not with a signal: Ctrl-C has sent one to all who are
  /// at the terminal, and a second one ends a node at once.
  void leave() {
    Process ours = running();
    if (ours == null) {
      return;
    }
    try {
      ours.getOutputStream().close();
      if (!ours.isAlive()) {
        ask("\"Shutdown\""); // Somebody may have started it again by hand.
      }
    } catch (IOException | ClientException _) {
      // It has ended.
    }
  }

  private synchronized @Nullable Process running() {
    return process;
  }

  /// Waits until it has ended, or for as long as `limit`.
  void awaitEnd(Duration limit) throws InterruptedException {
    Process running = running();
    if (running != null) {
      running.waitFor(limit);
    }
  }

  public NodeFailed failed(String what) {
    return new NodeFailed(
        name
            + " "
            + what
            + "; the end of "
            + files.log()
            + ":\n"
            + String.join("\n", lastLogLines()));
  }

  boolean logMentions(String text) {
    return lastLogLines().stream().anyMatch(line -> line.contains(text));
  }

  private List<String> lastLogLines() {
    try (FileChannel log = FileChannel.open(files.log())) {
      // Of a folder that stays it may be long.
      log.position(Math.max(0, log.size() - LOG_BYTES_READ));
      List<String> lines =
          new String(Channels.newInputStream(log).readAllBytes(), StandardCharsets.UTF_8)
              .lines()
              .toList();
      return lines.subList(Math.max(0, lines.size() - LOG_LINES_SHOWN), lines.size());
    } catch (IOException failure) {
      return List.of("(unreadable: " + failure + ")");
    }
  }
}
