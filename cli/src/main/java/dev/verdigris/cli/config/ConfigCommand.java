package dev.verdigris.cli.config;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.cli.doctor.CertificateChecks;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.config.Config;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import dev.verdigris.discovery.runtime.DefinitionFiles;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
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
          boolean show,
      @Option(
              names = "--with",
              paramLabel = "FILE",
              description =
                  "Validate the configuration as it would be with this file in config.d. An unknown"
                      + " key in the file is an error.")
          @Nullable Path candidate,
      @Option(
              names = "--as",
              paramLabel = "NAME",
              description =
                  "The name that the file of --with will have in config.d, where it replaces a file"
                      + " of that name (default: its own name).")
          @Nullable String name) {
    if (candidate == null && name != null) {
      throw usageError("check", "--as requires --with");
    }
    Config config =
        candidate == null
            ? target().config()
            : target()
                .configWith(
                    candidate, name == null ? String.valueOf(candidate.getFileName()) : name);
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
      printLine(
          "the configuration is valid: "
              + config.files().getFirst()
              + (candidate == null ? "" : " with " + candidate));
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
