package dev.verdigris.cli.agent;

import dev.verdigris.agent.Agent;
import dev.verdigris.agent.AgentException;
import dev.verdigris.cli.db.CorrosionConversion;
import dev.verdigris.cli.output.Terminal;
import dev.verdigris.cli.service.ServiceManager;
import dev.verdigris.cli.support.DevNode;
import dev.verdigris.cli.support.Target;
import dev.verdigris.config.AddressText;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigSource;
import dev.verdigris.console.ConsoleConfig;
import dev.verdigris.http.component.ApiSettings;
import dev.verdigris.logs.Logging;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.BindException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jline.utils.Signals;
import org.jspecify.annotations.Nullable;

/// The settings with which `verdigris agent` starts a node.
///
/// @param target the global options
/// @param logLevel the log filter, or null to use the configured one
/// @param replacesCorrosion whether a Corrosion database is converted instead of rejected
public record NodeLauncher(
    Target target,
    boolean dev,
    boolean untilEof,
    @Nullable String logLevel,
    boolean replacesCorrosion) {
  public NodeLauncher(Target target, boolean dev, boolean untilEof, @Nullable String logLevel) {
    this(target, dev, untilEof, logLevel, false);
  }

  /// Loads the node's configuration and applies the command-line overrides.
  public Config config() throws IOException {
    List<ConfigSource.Option> overrides =
        logLevel == null
            ? List.of()
            : List.of(new ConfigSource.Option("log.level", logLevel, "--log-level"));
    if (!dev) {
      return target.config(overrides);
    }
    Config config = target.devConfig(overrides);
    config.api().bindAddrs().forEach(DevNode::requireFree);
    return config;
  }

  /// Runs the node until it is stopped, which ends the process.
  ///
  /// @throws AgentException if the node cannot start or fails later
  public void run(PrintWriter out) throws AgentException, IOException, InterruptedException {
    run(out, _ -> {});
  }

  /// @param onStart receives the running node, and must not block
  public void run(PrintWriter out, Consumer<Agent> onStart)
      throws AgentException, IOException, InterruptedException {
    var manager = ServiceManager.fromEnvironment(System.getenv());
    try {
      Config config;
      Agent agent;
      try {
        config = config();
        if (replacesCorrosion) {
          Logging.set(config.log().json(), config.log().colors(), config.log().filter());
          CorrosionConversion.runIfNeeded(config.db().path(), manager::notifyStarting);
        }
        agent = dev ? startAtFreePort(config, manager) : start(config, manager);
      } catch (AgentException | IOException | RuntimeException failure) {
        // The next start will probably fail too. A client that is refused can try another server.
        manager.sockets().releaseUnused();
        throw failure;
      }
      var running = new RunningAgent(agent, manager);
      PeriodicGcTuner.start();
      onStart.accept(agent);
      if (untilEof) {
        RunningAgent.exitOnEof(System.in);
      }
      if (dev) {
        Logging.flush();
        printWelcome(agent, config, out);
      }
      throw running.awaitFailure();
    } finally {
      Logging.flush(); // the log precedes the error message
    }
  }

  /// Starts a development node. If another process took the gossip port after `config` was created,
  /// retries once with a different port.
  public Agent startAtFreePort(Config config, ServiceManager manager)
      throws AgentException, IOException, InterruptedException {
    try {
      return start(config, manager);
    } catch (AgentException failure) {
      if (!isAddressInUse(failure)) {
        throw failure;
      }
      return start(config(), manager);
    }
  }

  private static boolean isAddressInUse(AgentException failure) {
    Throwable cause = failure.getCause();
    while (cause != null && !(cause instanceof BindException)) {
      cause = cause.getCause();
    }
    return cause != null;
  }

  /// Starts the node and registers SIGHUP to reload its configuration.
  public static Agent start(Config config, ServiceManager manager)
      throws AgentException, InterruptedException {
    manager.notifyStarting("opening " + config.db().path());
    var started = new CompletableFuture<Agent>();
    Thread hangup =
        Thread.ofVirtual()
            .name("hangup")
            .unstarted(
                () -> // slow, so it runs in parallel
                Signals.register("HUP", () -> started.join().reload()));
    if (!Terminal.isStandardInput()) { // in a terminal, a hangup must stop the node
      hangup.start();
    }
    Agent agent = Agent.start(config, manager.sockets());
    started.complete(agent);
    hangup.join(); // a supervisor may send SIGHUP as soon as the node is ready
    return agent;
  }

  private static void printWelcome(Agent agent, Config config, PrintWriter out) {
    var api = config.api().bindAddrs().getFirst();
    String flag = api.equals(DevNode.API_ADDRESS) ? "" : " --api-addr " + AddressText.of(api);
    out.print(
        """

        A development node is running. Press Ctrl-C to stop it. From this directory, try:
            verdigris query%1$s "SELECT name FROM sqlite_schema"
            verdigris exec%1$s "INSERT INTO ..."
            verdigris query --watch%1$s "SELECT ..."
            verdigris members
        Other nodes join it at %2$s. Its data is in %3$s.
        """
            .formatted(
                flag,
                AddressText.of(agent.gossipAddress()),
                DevNode.dataDirectory(Path.of("")).toAbsolutePath()));
    if (config.get(ConsoleConfig.class).isEnabled()) {
      out.print(
          "The web console is at "
              + (config.get(ApiSettings.class).tls() == null ? "http://" : "https://")
              + AddressText.of(agent.apiAddresses().getFirst())
              + ConsoleConfig.PATH
              + "\n");
    }
    if (!DevNode.hasSchema(Path.of(""))) {
      out.print(
          "There is no ./schema directory. Only tables defined in a file there, such as"
              + " ./schema/tables.sql, are replicated. The files are read at startup and by"
              + " `verdigris reload`.\n");
    }
    out.flush();
  }
}
