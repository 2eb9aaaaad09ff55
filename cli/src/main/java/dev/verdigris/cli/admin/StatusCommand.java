package dev.verdigris.cli.admin;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.cli.support.CliCommand;
import picocli.CommandLine.Command;

/// Prints a node's identity, addresses and state.
@Command(name = "status", description = "Show a node's identity, addresses and state.")
public final class StatusCommand extends CliCommand implements Runnable {
  StatusCommand() {}

  @Override
  public void run() {
    send(BasicCommand.STATUS);
  }
}
