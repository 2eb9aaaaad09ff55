package dev.verdigris.cli;

import dev.verdigris.agent.ConsulSetup;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConsulConfig;
import dev.verdigris.consul.ApiRows;
import dev.verdigris.consul.ConsulSync;
import dev.verdigris.logs.Logging;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Services and checks of the local Consul agent, as rows.
@Command(name = "consul", description = "Take services and checks from the local Consul agent.")
final class ConsulCommand extends CommandGroup {
  ConsulCommand() {}

  /// Goes on until SIGTERM or SIGINT, and exits with 0 then.
  @Command(
      name = "sync",
      description = {
        "Keep consul_services and consul_checks as the Consul agent of [consul] has them, through",
        "the node's API. A node that has this section itself does so without this command."
      })
  void sync(@Option(names = "--once", description = "Do it once and end.") boolean once)
      throws IOException, TlsException, InterruptedException {
    Config config = target().configOfNode();
    ConsulConfig consul = config.get(ConsulConfig.class);
    if (!consul.isWanted()) {
      throw new CommandFailed(
          "the configuration has no section [consul.client], which says" + " where Consul is");
    }
    try (ConsulSync sync = ConsulSetup.sync(consul, new ApiRows(target().api()))) {
      if (once) {
        sync.once();
        return;
      }
      Logging.set(config.log().json(), config.log().colors(), config.log().filter());
      Runtime.getRuntime().addShutdownHook(new Thread(ConsulCommand::end, "shutdown"));
      sync.run();
    }
  }

  /// The JVM would report a signal as 128 and its number. A transaction that is under way is
  /// the node's, which ends it.
  private static void end() {
    System.out.flush();
    Runtime.getRuntime().halt(0);
  }
}
