package dev.verdigris.cli.consul;

import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConsulConfig;
import dev.verdigris.consul.ApiRows;
import dev.verdigris.consul.ConsulHttp;
import dev.verdigris.consul.ConsulSync;
import dev.verdigris.consul.component.ConsulSetup;
import dev.verdigris.logs.Logging;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/// The `consul` command: the steps of a move from Consul, and the mirror as a separate process.
@Command(
    name = "consul",
    description = "Move from Consul, or copy services and checks from the local Consul agent.")
public final class ConsulCommand extends CommandGroup {
  private static final String DRY_RUN = "Show what would change, and change nothing.";

  ConsulCommand() {}

  @Command(
      name = "import",
      description =
          "Copy Consul's keys, prepared queries, external services and tokens into the cluster. A"
              + " repeat copies later changes and deletions. Exits with 1 if there are conflicts.")
  int importData(
      @Option(names = "--dry-run", description = DRY_RUN) boolean isDryRun,
      @Option(
              names = "--exclude",
              paramLabel = "PREFIX",
              description =
                  "Leave out the keys with this prefix, now and in later imports. Repeatable.")
          @Nullable List<String> excluded,
      @Option(names = "--overwrite", description = "Resolve conflicts with Consul's values.")
          boolean overwrites,
      @Option(
              names = "--write-back",
              description = "Also copy the keys that only Verdigris has changed to Consul.")
          boolean writesBack)
      throws IOException, TlsException {
    LocalNode node = LocalNode.of(target());
    var options =
        new ClusterImport.Options(
            isDryRun, overwrites, writesBack, excluded == null ? List.of() : excluded);
    int conflicts =
        new ClusterImport(ConsulAgent.read(consulBeside(node)), node, options, report(), progress())
            .run();
    if (conflicts > 0) {
      printNotice(
          "verdigris: left "
              + conflicts
              + " conflicts unchanged; make both sides equal, or add --overwrite");
    }
    return conflicts == 0 ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  private ConsulHttp consulBeside(LocalNode node) throws IOException, TlsException {
    return ConsulSetup.http(
        ConsulEnvironment.read(
            target().context().environment(), node.config().get(ConsulConfig.class)));
  }

  private Report report() {
    return new Report(this::printLine);
  }

  private Progress progress() {
    return new Progress(this::printNotice);
  }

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
