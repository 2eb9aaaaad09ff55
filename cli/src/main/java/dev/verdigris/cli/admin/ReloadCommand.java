package dev.verdigris.cli.admin;

import dev.verdigris.admin.AdminCommand;
import dev.verdigris.cli.support.CliCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Makes a running node reload its configuration and schema files.
@Command(name = "reload", description = "Reload a running node's configuration and schema files.")
public final class ReloadCommand extends CliCommand implements Runnable {
  @Option(
      names = "--allow-destructive",
      description =
          "Allow schema changes that remove or alter columns, change primary keys, or drop"
              + " replicated tables that no schema file defines. Without this option, such changes"
              + " are rejected with a list of what would be lost.")
  private boolean allowDestructive;

  ReloadCommand() {}

  @Override
  public void run() {
    send(new AdminCommand.Reload(allowDestructive));
  }
}
