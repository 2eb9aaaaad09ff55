package dev.verdigris.cli.admin;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.admin.HealthReply;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.JsonOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Reports whether a node is healthy, for use by supervisors and monitoring.
@Command(
    name = "health",
    description =
        "Fail if the node has a critical problem, for scripts. Prints a part of what `status`"
            + " prints.")
public final class HealthCommand extends CliCommand implements Runnable {
  @Mixin private JsonOption json;

  HealthCommand() {}

  @Override
  public void run() {
    send(BasicCommand.HEALTH, json, reply -> StatusText.of(HealthReply.fromJson(reply)));
  }
}
