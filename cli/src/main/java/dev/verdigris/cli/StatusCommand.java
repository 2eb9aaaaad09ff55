package dev.verdigris.cli;

import picocli.CommandLine.Command;

/// Who and where a node is, and how it does.
@Command(name = "status", description = "Print who and where a node is, and how it does.")
final class StatusCommand extends AdminSocketCommand {
  StatusCommand() {
    super("\"Status\"");
  }
}
