package dev.verdigris.cli.config;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.cli.doctor.CertificateChecks;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.config.Config;
import dev.verdigris.config.EffectiveSetting;
import java.io.PrintWriter;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// The `config` command, which validates and prints a node's configuration.
@Command(name = "config", description = "Validate or show a node's configuration.")
public final class ConfigCommand extends CommandGroup {
  @Spec private CommandSpec spec;

  ConfigCommand() {}

  @Command(
      name = "check",
      description =
          "Validate the configuration and report all errors. No node is started or contacted.")
  void check(
      @Option(
              names = "--show",
              description = "Print every setting with its value and source. Secrets are hidden.")
          boolean show) {
    Config config = target().config();
    PrintWriter err = spec.commandLine().getErr();
    config.warnings().forEach(warning -> err.println("warning: " + warning));
    CertificateChecks.examine(config, Instant.now())
        .forEach(finding -> err.println("warning: " + finding.problem()));
    err.flush();
    if (show) {
      config.settings().stream()
          .map(EffectiveSetting::toml)
          .forEach(line -> out().print(line + "\n"));
    } else {
      out().print("the configuration is valid: " + config.files().getFirst() + "\n");
    }
    out().flush();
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
