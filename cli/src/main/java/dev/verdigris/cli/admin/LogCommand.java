package dev.verdigris.cli.admin;

import dev.verdigris.admin.AdminCommand;
import dev.verdigris.admin.BasicCommand;
import dev.verdigris.cli.support.CommandGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Changes the log filter of a running node.
@Command(name = "log", description = "Change the log level of a running node.")
public final class LogCommand extends CommandGroup {
  LogCommand() {}

  @Command(name = "set", description = "Set the log filter until `log reset` or a restart.")
  void set(
      @Parameters(
              paramLabel = "FILTER",
              description = "Log filter, such as debug or info,http=debug.")
          String filter) {
    send(new AdminCommand.SetLogFilter(filter));
  }

  @Command(name = "reset", description = "Restore the configured log filter.")
  void reset() {
    send(BasicCommand.RESET_LOG_FILTER);
  }
}
