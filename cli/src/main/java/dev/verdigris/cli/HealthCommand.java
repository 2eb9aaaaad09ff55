package dev.verdigris.cli;

import picocli.CommandLine.Command;

/// Whether a node is well: for whoever supervises it.
@Command(
    name = "health",
    description =
        "Print whether a node is well and how far it is"
            + " behind; fails if its disk does not take what is written.")
final class HealthCommand extends AdminSocketCommand {
  HealthCommand() {
    super("\"Health\"");
  }
}
