package dev.verdigris.cli;

import picocli.CommandLine.Command;

/// Prints a node's identity, addresses and state.
@Command(name = "status", description = "Show a node's identity, addresses and state.")
final class StatusCommand extends AdminSocketCommand {
  StatusCommand() {
    super("\"Status\"");
  }
}
