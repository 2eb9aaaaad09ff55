package dev.verdigris.cli.consul;

import dev.verdigris.cli.output.Shell;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.cli.support.Interruption;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConsulConfig;
import dev.verdigris.consul.ApiRows;
import dev.verdigris.consul.ConsulSync;
import dev.verdigris.consul.component.ConsulSetup;
import dev.verdigris.logs.Logging;
import dev.verdigris.migration.ImportOptions;
import dev.verdigris.migration.Migration;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The `consul` command: the steps of a move from Consul, and the mirror as a separate process.
@Command(
    name = "consul",
    description = "Move from Consul, or copy services and checks from the local Consul agent.")
public final class ConsulCommand extends CommandGroup {
  private static final String DRY_RUN = "Show what would change, and change nothing.";

  ConsulCommand() {}

  @Command(
      name = "check",
      description =
          "List what a move from the local Consul agent's datacenter carries over, what needs a"
              + " decision, and what is not supported. Needs no node, and changes nothing. Exits"
              + " with 1 if something in use is neither supported nor accepted.")
  int check(@Mixin ConsulConfigOption configuration, @Mixin AcceptOption accept)
      throws IOException, TlsException {
    return migration().check(configuration.paths(), accept.accepted())
        ? ExitCode.OK
        : ExitCode.SOFTWARE;
  }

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
    var options =
        new ImportOptions(
            isDryRun, overwrites, writesBack, excluded == null ? List.of() : excluded);
    int conflicts = migration().importData(options);
    if (conflicts > 0) {
      printNotice(
          "verdigris: conflicts: " + conflicts + "; make both sides equal, or add --overwrite");
    } else {
      printNotice(options.isDryRun() ? "Nothing was changed." : "The import is complete.");
    }
    return conflicts == 0 ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  @Command(
      name = "compare",
      description =
          "Ask Consul and this node for every node, service, prepared query and key, and list the"
              + " differences. Exits with 0 only if there are none.")
  int compare() throws IOException, TlsException, InterruptedException {
    int differences = migration().compare();
    printLine(differences == 0 ? "no differences" : "differences: " + differences);
    return differences == 0 ? ExitCode.OK : ExitCode.SOFTWARE;
  }

  @Command(
      name = "take-over",
      description =
          "Move this host: copy its registrations with their status, wait until its Consul agent"
              + " stops, and serve the agent's ports.")
  void takeOver(
      @Mixin ConsulConfigOption configuration,
      @Mixin AcceptOption accept,
      @Option(
              names = "--exec",
              paramLabel = "COMMAND",
              description =
                  "Shell command that stops the agent or, with --undo, starts it. By default, you"
                      + " are asked to do that.")
          @Nullable String command,
      @Option(
              names = "--undo",
              description = "Return the ports, the registrations and the changed keys to Consul.")
          boolean isUndo,
      @Option(names = "--dry-run", description = DRY_RUN) boolean isDryRun,
      @Option(
              names = "--force",
              description =
                  "Accept all losses, including those that admit clients that Consul rejects.")
          boolean isForced)
      throws IOException, TlsException, InterruptedException {
    try (var interruption = Interruption.install()) {
      var options =
          new Migration.HostOptions(
              configuration.paths(), command, isDryRun, interruption::isRequested);
      if (isUndo) {
        migration().undoTakeOver(options);
      } else {
        migration()
            .takeOver(
                options,
                isForced ? _ -> true : accept.accepted(),
                undoCommand(configuration.paths()));
      }
    }
  }

  private String undoCommand(List<Path> agentFiles) {
    var line = new StringBuilder("verdigris");
    Path config = target().configFile();
    if (config != null) {
      line.append(" --config ").append(Shell.quote(config));
    }
    line.append(" consul take-over --undo");
    agentFiles.forEach(each -> line.append(" --consul-config ").append(Shell.quote(each)));
    return line.toString();
  }

  @Command(
      name = "finish",
      description =
          "Make this host's move final: remove the settings, token and key with which the node"
              + " connected to Consul.")
  void finish() throws IOException {
    migration().finish();
  }

  private Migration migration() {
    return new Migration(
        new TargetLocator(target()),
        target().context().environment(),
        this::printLine,
        this::printNotice);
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
