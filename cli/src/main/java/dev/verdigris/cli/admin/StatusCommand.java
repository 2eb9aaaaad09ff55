package dev.verdigris.cli.admin;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.admin.StatusReply;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.JsonOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Prints a node's identity, addresses and state.
@Command(
    name = "status",
    description = "Show this node's health, problems, replication lag, addresses and identity.")
public final class StatusCommand extends CliCommand implements Runnable {
  @Mixin private JsonOption json;

  StatusCommand() {}

  @Override
  public void run() {
    send(BasicCommand.STATUS, json, reply -> StatusText.of(StatusReply.fromJson(reply)));
  }
}
