package dev.verdigris.cli.nodes;

import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.BasicCommand;
import dev.verdigris.admin.DigestReply;
import dev.verdigris.admin.StatsReply;
import dev.verdigris.admin.SyncStateReply;
import dev.verdigris.client.AdminClient;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.VerdigrisClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node that runs as a child process.
public final class NodeProcess {
  /// A node that is not ready after this time has failed.
  static final Duration READY_TIMEOUT = Duration.ofMinutes(2);

  /// The time that a node is given to shut down gracefully.
  static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration READY_POLL_INTERVAL = Duration.ofMillis(20);
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);
  private static final int LOG_LINES_SHOWN = 12;
  private static final int LOG_BYTES_READ = 64 * 1024;

  private final String name;
  private final NodeFiles files;
  private final boolean detached;
  private volatile @Nullable Ports ports;
  private @Nullable VerdigrisClient client;
  private @Nullable Process process;

  /// @param detached whether the node may outlive this process. Otherwise it stops when this
  ///     process exits, even if it is killed
  NodeProcess(String name, NodeFiles files, boolean detached) {
    this.name = name;
    this.files = files;
    this.detached = detached;
  }

  public String name() {
    return name;
  }

  /// Returns the node's name in the service catalog, which allows no spaces.
  public String catalogName() {
    return name.replace(" ", "");
  }

  public NodeFiles files() {
    return files;
  }

  /// Sets the node's addresses. Call this before [#start].
  ///
  /// @param token the API token; null if none is required
  void setAddresses(Ports assignedPorts, @Nullable String token) {
    ports = assignedPorts;
    client = new VerdigrisClient(api(), token);
  }

  Ports ports() {
    Ports known = ports;
    if (known == null) {
      throw new IllegalStateException(name + " has no ports yet");
    }
    return known;
  }

  /// Starts the process without waiting for it to become ready.
  public synchronized void start() throws IOException {
    var arguments = new ArrayList<>(List.of("agent", "--config", files.config().toString()));
    if (!detached) {
      arguments.add("--until-eof");
    }
    var builder =
        new ProcessBuilder(command(arguments))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(files.log().toFile()));
    if (detached) {
      builder.redirectInput(Path.of("/dev/null").toFile());
    }
    // Variables such as `VERDIGRIS__API__BIND_ADDR` configure a single node and must not apply to
    // every child.
    builder.environment().keySet().removeIf(variable -> variable.indexOf("__") > 0);
    process = builder.start();
  }

  /// Returns the command line. A detached node ignores SIGHUP so that it survives the closing of
  /// the terminal.
  private List<String> command(List<String> arguments) {
    List<String> java = JavaCommand.with(arguments);
    if (!detached) {
      return java;
    }
    var command = new ArrayList<>(List.of("/bin/sh", "-c", "trap '' HUP; exec \"$@\"", "sh"));
    command.addAll(java);
    return command;
  }

  /// Waits until the node serves requests.
  ///
  /// @throws NodeFailedException if the node exits or the wait times out
  public void awaitReady() throws InterruptedException {
    boolean ready =
        Polling.until(
            () -> {
              requireRunning();
              return respondsToPing();
            },
            READY_POLL_INTERVAL,
            READY_TIMEOUT);
    if (!ready) {
      throw failed("is not ready after " + READY_TIMEOUT.toSeconds() + " s");
    }
  }

  private boolean respondsToPing() {
    try {
      sendAdminRequest(BasicCommand.PING);
      return true;
    } catch (ClientException _) {
      return false;
    }
  }

  /// @throws NodeFailedException if the process has exited
  public void requireRunning() {
    if (!isRunning()) {
      throw failed("exited");
    }
  }

  public synchronized boolean isRunning() {
    return process != null && process.isAlive();
  }

  synchronized long pid() {
    return process == null ? -1 : process.pid();
  }

  /// Returns the address of the HTTP API.
  public URI api() {
    return URI.create("http://" + Ports.HOST + ":" + ports().api());
  }

  /// Returns the address of the DNS server, which runs if the cluster has service discovery.
  public InetSocketAddress dns() {
    return new InetSocketAddress(InetAddress.ofLiteral(Ports.HOST), ports().dns());
  }

  /// Returns the address of the Consul API, which runs if the cluster has service discovery.
  public URI consulApi() {
    return URI.create("http://" + Ports.HOST + ":" + ports().consulApi());
  }

  /// Returns a client for the HTTP API.
  public VerdigrisClient client() {
    if (client == null) {
      throw new IllegalStateException(name + " has no address yet");
    }
    return client;
  }

  /// Sends a request to the admin socket.
  ///
  /// @return the values of the response, in order
  /// @throws ClientException if the node is unreachable or rejects the request
  public List<@Nullable Object> sendAdminRequest(AdminRequest command) {

    try (AdminClient admin = AdminClient.connect(files.adminSocket())) {
      return command.send(admin);
    }
  }

  /// Fetches the node's statistics and sync state.
  public NodeStatus status() {
    return new NodeStatus(
        StatsReply.fromJson(sendAdminRequest(BasicCommand.STATS).getFirst()),
        SyncStateReply.fromJson(sendAdminRequest(BasicCommand.SYNC_STATE).getFirst()));
  }

  public DigestReply digest() {
    return DigestReply.fromJson(sendAdminRequest(BasicCommand.DIGEST).getFirst());
  }

  /// Returns the number of peers that the node considers up.
  ///
  /// @throws ClientException if the node is unreachable
  public int peers() {
    return (int) StatsReply.fromJson(sendAdminRequest(BasicCommand.STATS).getFirst()).peers();
  }

  /// Kills the process with SIGKILL, so that it cannot clean up.
  public synchronized void kill() throws InterruptedException {
    if (process != null) {
      process.destroyForcibly();
      process.waitFor(EXIT_TIMEOUT);
    }
  }

  /// Sends SIGTERM, followed by SIGKILL if the node does not exit in time.
  ///
  /// @return the exit code
  public int stop() throws InterruptedException {
    Process running = currentProcess();
    if (running == null) {
      return 0;
    }
    running.destroy();
    if (!running.waitFor(STOP_TIMEOUT)) {
      running.destroyForcibly();
    }
    return running.waitFor();
  }

  /// Requests a graceful shutdown without waiting. It does not send a signal, because Ctrl-C may
  /// already have sent one and a second signal terminates a node immediately.
  void requestShutdown() {
    Process child = currentProcess();
    if (child == null) {
      return;
    }
    try {
      child.getOutputStream().close();
      if (!child.isAlive()) {
        sendAdminRequest(BasicCommand.SHUTDOWN); // The user may have restarted it manually.
      }
    } catch (IOException | ClientException _) {
      // The node has already exited.
    }
  }

  private synchronized @Nullable Process currentProcess() {
    return process;
  }

  /// Waits up to `limit` for the process to exit.
  void awaitExit(Duration limit) throws InterruptedException {
    Process running = currentProcess();
    if (running != null) {
      running.waitFor(limit);
    }
  }

  public NodeFailedException failed(String problem) {
    return new NodeFailedException(
        name
            + " "
            + problem
            + "; last lines of "
            + files.log()
            + ":\n"
            + String.join("\n", lastLogLines()));
  }

  boolean logMentions(String text) {
    return lastLogLines().stream().anyMatch(line -> line.contains(text));
  }

  private List<String> lastLogLines() {
    try (FileChannel log = FileChannel.open(files.log())) {
      // The log in a persistent directory may be large.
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
