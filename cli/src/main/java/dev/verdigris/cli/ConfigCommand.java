package dev.verdigris.cli;

import dev.verdigris.cli.doctor.Certificates;
import dev.verdigris.config.Config;
import dev.verdigris.config.Effective;
import java.io.PrintWriter;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// What a node is told, looked at without one.
@Command(name = "config", description = "Look at the configuration of a node.")
final class ConfigCommand extends CommandGroup {
  @Spec private CommandSpec spec;

  ConfigCommand() {}

  @Command(
      name = "check",
      description =
          "Say all that is wrong with the configuration, without" + " starting or asking a node.")
  void check(
      @Option(
              names = "--show",
              description =
                  "Print every key with its value and where it" + " comes from, but no secrets.")
          boolean show) {
    Config config = target().config();
    PrintWriter err = spec.commandLine().getErr();
    config.warnings().forEach(oddity -> err.println("warning: " + oddity));
    Certificates.examine(config, Instant.now())
        .forEach(found -> err.println("warning: " + found.problem()));
    err.flush();
    if (show) {
      config.keys().stream().map(Effective::toml).forEach(line -> out().print(line + "\n"));
    } else {
      out().print("the configuration is valid: " + config.files().getFirst() + "\n");
    }
    out().flush();
  }

  @Command(
      name = "show",
      description =
          "Print every key as the running node goes by it, with its"
              + " value and where it comes from, but no secrets.")
  void show() {
    askForText("\"Config\"");
  }
}
