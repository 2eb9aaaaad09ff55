package dev.verdigris.cli;

import picocli.CommandLine.Command;

/// Reports whether a node is healthy, for use by supervisors and monitoring.
@Command(
    name = "health",
    description =
        "Show a node's health and replication lag. Fails if the node cannot write to its disk.")
final class HealthCommand extends AdminSocketCommand {
  HealthCommand() {
    super("\"Health\"");
  }
}
