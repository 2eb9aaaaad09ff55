package dev.verdigris.cli.consul;

import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConsulConfig;
import dev.verdigris.consul.ApiRows;
import dev.verdigris.consul.ConsulSync;
import dev.verdigris.consul.component.ConsulSetup;
import dev.verdigris.logs.Logging;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `consul` command, which copies the local Consul agent's services and checks into tables.
@Command(name = "consul", description = "Copy services and checks from the local Consul agent.")
public final class ConsulCommand extends CommandGroup {
  ConsulCommand() {}

  /// Runs until SIGTERM or SIGINT, and then exits with 0.
  @Command(
      name = "sync",
      description = {
        "Keep the consul_services and consul_checks tables in sync with the Consul agent configured"
            + " in [consul], using the node's HTTP API. A node whose own configuration has this"
            + " section does so automatically."
      })
  void sync(@Option(names = "--once", description = "Sync once and exit.") boolean once)
      throws IOException, TlsException, InterruptedException {
    Config config = target().nodeConfig();
    ConsulConfig consul = config.get(ConsulConfig.class);
    if (!consul.isWanted()) {
      throw new CommandFailedException(
          "the configuration has no [consul.client] section; add one with the address of the Consul"
              + " agent");
    }
    try (ConsulSync sync = ConsulSetup.sync(consul, new ApiRows(target().api()))) {
      if (once) {
        sync.once();
        return;
      }
      Logging.set(config.log().json(), config.log().colors(), config.log().filter());
      Runtime.getRuntime().addShutdownHook(new Thread(ConsulCommand::exitCleanly, "shutdown"));
      sync.run();
    }
  }

  /// Exits with 0, where the JVM would exit with 128 plus the signal number. A transaction in
  /// progress runs on the node, which completes or aborts it.
  private static void exitCleanly() {
    Logging.flush();
    Runtime.getRuntime().halt(0);
  }
}
