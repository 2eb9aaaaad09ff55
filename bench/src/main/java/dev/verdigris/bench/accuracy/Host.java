package dev.verdigris.bench.accuracy;

import dev.verdigris.bench.harness.HttpConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A network namespace with one agent and one instance, or with [several][#defineServices].
final class Host {
  private static final int CONSUL_API_PORT = 8500;
  private static final int STOP_TIMEOUT_SECONDS = 30;
  private static final Duration START_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration THROTTLED_PAUSE = Duration.ofMillis(90);
  private static final Duration THROTTLED_RUN = Duration.ofMillis(10);
  private static final int LOG_LINES_SHOWN = 15;

  /// Starts at 1; also the last byte of the address.
  final int number;

  final String address;
  final Path home;
  final Namespace namespace;
  final Instance instance;

  private volatile boolean isRunning = true;
  private List<String> command = List.of();
  private @Nullable Process agent;
  private volatile Check check = Check.HTTP;

  /// Creates the host, and connects it to a bridge in the namespace of process 1.
  Host(Path directory, String bridge, int number) throws IOException, InterruptedException {
    this.number = number;
    String link = bridge + number;
    address = "10.77.0." + number;
    home = Files.createDirectory(directory.resolve(link));
    Files.createDirectory(disk());
    namespace = new Namespace();
    namespace.execute("ip", "link", "add", "eth0", "type", "veth", "peer", link, "netns", "1");
    Isolation.execute("ip", "link", "set", link, "master", bridge, "up");
    namespace.execute("ip", "address", "add", address + "/24", "dev", "eth0");
    namespace.execute("ip", "link", "set", "eth0", "up");
    namespace.execute("ip", "link", "set", "lo", "up");
    instance = new Instance(namespace, Instance.PORT);
    instance.start();
    defineService(Check.HTTP, false);
    Thread.ofPlatform().daemon().start(this::renewTtl);
  }

  /// Returns the name of the host's node.
  String name() {
    return "host" + number;
  }

  /// Returns the directory that contains the agent's data directory.
  Path disk() {
    return home.resolve("disk");
  }

  Path log() {
    return home.resolve("log");
  }

  Path definition() {
    return home.resolve("service.json");
  }

  /// Writes the definition file, which is the same for both products.
  void defineService(Check newCheck, boolean probeRemotely) throws IOException {
    check = newCheck;
    Files.writeString(
        definition(),
        """
        {"service": {"name": "%s", "port": %d, "meta": {%s}, "check": %s}}
        """
            .formatted(
                Instance.SERVICE,
                Instance.PORT,
                probeRemotely ? "\"probe_remotely\": \"true\"" : "",
                newCheck.definition(address)));
  }

  /// Defines numbered services instead of the one of [#instance], and starts their instances.
  void defineServices(int count) throws IOException, InterruptedException {
    var services = new StringJoiner(",", "{\"services\": [", "]}");
    for (int i = 0; i < count; i++) {
      int port = Instance.PORT + 1 + i;
      new Instance(namespace, port).start();
      services.add(
          """
          {"name": "%1$s", "port": %3$d,
           "check": {"http": "http://%2$s:%3$d/", "interval": "10s", "timeout": "2s"}}
          """
              .formatted(Instance.SERVICE + i, address, port));
    }
    Files.writeString(definition(), services.toString());
  }

  /// Sends the heartbeats of an instance with a TTL check, for as long as it works.
  private void renewTtl() {
    try {
      while (true) {
        Thread.sleep(Check.RENEWAL_INTERVAL);
        if (check == Check.TTL && instance.works()) {
          try {
            request("PUT", "/v1/agent/check/pass/" + Check.TTL.id(), "");
          } catch (IOException _) {
            // The agent is down or does not have the check yet. The next heartbeat is the retry.
          }
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Sets the agent's command line, and starts it.
  void install(String... agentCommand) throws IOException, InterruptedException {
    command = List.of(agentCommand);
    startAgent();
  }

  void startAgent() throws IOException, InterruptedException {
    agent = spawn(command);
  }

  /// Waits until a started agent serves its API.
  void awaitAgent() throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (System.nanoTime() - start < START_TIMEOUT.toNanos()) {
      try {
        request("GET", "/v1/agent/checks", "");
        return;
      } catch (IOException _) {
        Thread.sleep(Sampler.INTERVAL);
      }
    }
    throw failed("the agent did not start within " + START_TIMEOUT.toSeconds() + " s");
  }

  /// Waits until a started agent serves its API, and has then used less than a fifth of a core for a second.
  void awaitIdleAgent() throws IOException, InterruptedException {
    awaitAgent();
    for (int second = 0; second < START_TIMEOUT.toSeconds(); second++) {
      Duration before = agentCpuTime();
      Thread.sleep(Duration.ofSeconds(1));
      if (agentCpuTime().minus(before).toMillis() < 200) {
        return;
      }
    }
    throw failed("the agent is still busy " + START_TIMEOUT.toSeconds() + " s after its start");
  }

  /// Sends SIGKILL to the agent, if one has been started, without waiting for it to exit.
  void killAgent() {
    if (agent != null) {
      agent.destroyForcibly();
    }
  }

  /// @throws IOException if the agent has exited
  Duration agentCpuTime() throws IOException {
    if (!agent().isAlive()) {
      throw failed("the agent has exited");
    }
    return agent().info().totalCpuDuration().orElseThrow();
  }

  /// Starts a program whose output is appended to the host's log.
  Process spawn(List<String> program) throws IOException, InterruptedException {
    var log = ProcessBuilder.Redirect.appendTo(log().toFile());
    return namespace.call(
        new ProcessBuilder(program).redirectErrorStream(true).redirectOutput(log)::start);
  }

  /// Sends `TERM` or `KILL`, and waits for the agent to exit.
  void stopAgent(Signal signal) throws IOException, InterruptedException {
    signalAgent(signal);
    awaitExit();
  }

  void awaitExit() throws IOException, InterruptedException {
    if (!agent().waitFor(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw failed("the agent did not exit within " + STOP_TIMEOUT_SECONDS + " s");
    }
  }

  void pauseAgent() throws IOException {
    signalAgent(Signal.STOP);
  }

  void resumeAgent() throws IOException {
    signalAgent(Signal.CONT);
  }

  /// Lets the agent run for 10 of every 100 ms, as on a host whose CPU is busy with other work.
  void throttleAgent(Duration duration) throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (System.nanoTime() - start < duration.toNanos()) {
      pauseAgent();
      Thread.sleep(THROTTLED_PAUSE);
      resumeAgent();
      Thread.sleep(THROTTLED_RUN);
    }
  }

  /// Stops the agent and the instance. The kernel still accepts connections to both.
  void hang() throws IOException {
    isRunning = false;
    pauseAgent();
    instance.hang();
  }

  void resume() throws IOException {
    instance.resume();
    resumeAgent();
    isRunning = true;
  }

  /// Returns whether the host's applications run, and so send queries. They do without an agent too.
  boolean isRunning() {
    return isRunning;
  }

  void setRunning(boolean running) {
    isRunning = running;
  }

  /// Sends a request to the agent's Consul API, with the admin token if the agent has one, and
  /// returns the body of the response.
  ///
  /// @throws IOException if the status is not 200
  String request(String method, String path, String body) throws IOException, InterruptedException {
    Path token = Product.dataDirectory(this).resolve("pki/admin-token");
    String query = Files.exists(token) ? "?token=" + Files.readString(token).strip() : "";
    try (var connection = namespace.call(() -> new HttpConnection(CONSUL_API_PORT))) {
      return connection.call(method, path + query, body);
    }
  }

  /// Returns an exception that includes the end of the host's log.
  IOException failed(String problem) throws IOException {
    List<String> log = Files.readAllLines(log());
    List<String> tail = log.subList(Math.max(0, log.size() - LOG_LINES_SHOWN), log.size());
    return new IOException(problem + "; log of host " + number + ":\n" + String.join("\n", tail));
  }

  void signalAgent(Signal signal) throws IOException {
    if (!signal.sendTo(agent().pid())) {
      throw failed("cannot send SIG" + signal + " to the agent");
    }
  }

  private Process agent() {
    return Objects.requireNonNull(agent);
  }
}
