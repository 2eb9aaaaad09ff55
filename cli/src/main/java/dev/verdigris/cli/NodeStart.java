package dev.verdigris.cli;

import dev.verdigris.agent.Agent;
import dev.verdigris.agent.AgentException;
import dev.verdigris.cli.service.ServiceManager;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigSource;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.BindException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jline.utils.Signals;
import org.jspecify.annotations.Nullable;

/// A node that `verdigris agent` is to run.
///
/// @param target with the options that stand before or after every command
/// @param logLevel null if the configuration says it
record NodeStart(Target target, boolean dev, boolean untilEof, @Nullable String logLevel) {
  /// What the node is to be.
  Config config() throws IOException {
    List<ConfigSource.Option> own =
        logLevel == null
            ? List.of()
            : List.of(new ConfigSource.Option("log.level", logLevel, "--log-level"));
    if (!dev) {
      return target.config(own);
    }
    Config config = target.devConfig(own);
    config.api().bindAddrs().forEach(DevNode::requireFree);
    return config;
  }

  /// Runs it until it is told to stop, which ends the process.
  ///
  /// @throws AgentException if it cannot start, or has failed
  void run(Config config, PrintWriter out)
      throws AgentException, IOException, InterruptedException {
    var manager = ServiceManager.awaits(System.getenv());
    Agent agent = dev ? startAtFreePort(config, manager) : start(config, manager);
    var running = new RunningAgent(agent, manager);
    if (untilEof) {
      RunningAgent.stopAtEndOf(System.in);
    }
    if (dev) {
      introduce(agent, config, out);
    }
    throw running.awaitFailure();
  }

  /// Starts a node for development, which may gossip anywhere: elsewhere than `config` says if
  /// another that began at the same moment has just taken that port.
  Agent startAtFreePort(Config config, ServiceManager manager)
      throws AgentException, IOException, InterruptedException {
    try {
      return start(config, manager);
    } catch (AgentException failure) {
      if (!isTaken(failure)) {
        throw failure;
      }
      return start(config(), manager);
    }
  }

  private static boolean isTaken(AgentException failure) {
    Throwable cause = failure.getCause();
    while (cause != null && !(cause instanceof BindException)) {
      cause = cause.getCause();
    }
    return cause != null;
  }

  /// Starts it, and has it read its configuration again by SIGHUP.
  static Agent start(Config config, ServiceManager manager)
      throws AgentException, InterruptedException {
    manager.starting("opening " + config.db().path());
    var started = new CompletableFuture<Agent>();
    Thread hangup =
        Thread.ofVirtual()
            .name("hangup")
            .unstarted(
                () -> // takes a while
                Signals.register("HUP", () -> started.join().reload()));
    if (!Terminal.isStandardInput()) { // the end of a terminal is to be the node's end
      hangup.start();
    }
    Agent agent = Agent.start(config);
    started.complete(agent);
    hangup.join(); // who is told that the node is ready may signal at once
    return agent;
  }

  private static void introduce(Agent agent, Config config, PrintWriter out) {
    var api = config.api().bindAddrs().getFirst();
    String flag = api.equals(DevNode.API_ADDRESS) ? "" : " --api-addr " + AddressText.of(api);
    out.print(
        """

        A node for development runs here; Ctrl-C stops it. From this folder:
            verdigris query%1$s "SELECT name FROM sqlite_schema"
            verdigris exec%1$s "INSERT INTO ..."
            verdigris query --watch%1$s "SELECT ..."
            verdigris cluster members
        Other nodes join it at %2$s. Everything it keeps is in %3$s.
        """
            .formatted(
                flag,
                AddressText.of(agent.gossipAddress()),
                DevNode.dataFolder(Path.of("")).toAbsolutePath()));
    if (!DevNode.hasSchema(Path.of(""))) {
      out.print(
          "There is no ./schema: only tables created by a file in it, such as"
              + " ./schema/tables.sql, are replicated. They are read at the start"
              + " and by `verdigris reload`.\n");
    }
    out.flush();
  }
}
