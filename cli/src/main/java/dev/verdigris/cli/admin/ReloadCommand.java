package dev.verdigris.cli.admin;

import dev.verdigris.admin.AdminCommand;
import dev.verdigris.cli.support.AdminOutput;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// Makes a running node reload its configuration and schema files.
@Command(name = "reload", description = "Reload a running node's configuration and schema files.")
public final class ReloadCommand implements Callable<Integer> {
  @Option(
      names = "--allow-destructive",
      description =
          "Allow schema changes that remove or alter columns, change primary keys, or drop"
              + " replicated tables that no schema file defines. Without this option, such changes"
              + " are rejected with a list of what would be lost.")
  private boolean allowDestructive;

  @Spec private CommandSpec spec;

  ReloadCommand() {}

  @Override
  public Integer call() {
    AdminOutput.send(spec, new AdminCommand.Reload(allowDestructive));
    return ExitCode.OK;
  }
}
