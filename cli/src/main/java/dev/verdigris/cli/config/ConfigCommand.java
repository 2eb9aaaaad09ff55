package dev.verdigris.cli.config;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.cli.doctor.CertificateChecks;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.config.Config;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import dev.verdigris.discovery.runtime.DefinitionFiles;
import java.time.Instant;
import java.util.ArrayList;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The `config` command, which validates and prints a node's configuration.
@Command(name = "config", description = "Validate or show a node's configuration.")
public final class ConfigCommand extends CommandGroup {

  ConfigCommand() {}

  @Command(
      name = "check",
      description =
          "Validate the configuration, its queries and its service definition files, and report all"
              + " errors. No node is started or contacted.")
  void check(
      @Option(
              names = "--show",
              description = "Print every setting with its value and source. Secrets are hidden.")
          boolean show) {
    Config config = target().config();
    config.warnings().forEach(warning -> printNotice("warning: " + warning));
    CertificateChecks.examine(config, Instant.now())
        .forEach(finding -> printNotice("warning: " + finding.problem()));
    if (show) {
      config.settings().forEach(setting -> printLine(setting.toml()));
    }
    DiscoveryConfig discovery = config.get(DiscoveryConfig.class);
    Consumer<String> warn = notice -> printNotice("warning: " + notice);
    var errors =
        new ArrayList<>(
            DefinitionFiles.check(discovery.services(), discovery.servicePaths(), warn));
    errors.addAll(QueryChecks.check(config, warn));
    if (!errors.isEmpty()) {
      throw new CommandFailedException(String.join("\n", errors));
    }
    if (!show) {
      printLine("the configuration is valid: " + config.files().getFirst());
    }
  }

  @Command(
      name = "show",
      description =
          "Print the effective settings of the running node with their values and sources. Secrets"
              + " are hidden.")
  void show() {
    sendAndPrintText(BasicCommand.CONFIG);
  }
}
