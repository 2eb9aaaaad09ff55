package dev.verdigris.cli.admin;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.cli.support.CliCommand;
import picocli.CommandLine.Command;

/// Reports whether a node is healthy, for use by supervisors and monitoring.
@Command(
    name = "health",
    description =
        "Show a node's health, problems and replication lag. Fails if the node has a critical"
            + " problem.")
public final class HealthCommand extends CliCommand implements Runnable {
  HealthCommand() {}

  @Override
  public void run() {
    send(BasicCommand.HEALTH);
  }
}
