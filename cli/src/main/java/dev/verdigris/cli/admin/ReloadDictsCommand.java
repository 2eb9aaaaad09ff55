package dev.verdigris.cli.admin;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.cli.support.CliCommand;
import picocli.CommandLine.Command;

/// Exists for compatibility with Corrosion. Verdigris has no compression dictionaries to reload.
@Command(
    name = "reload-dicts",
    description =
        "Do nothing (accepted for Corrosion compatibility). Verdigris does not use compression"
            + " dictionaries.")
public final class ReloadDictsCommand extends CliCommand implements Runnable {
  ReloadDictsCommand() {}

  @Override
  public void run() {
    send(BasicCommand.RELOAD_DICTS);
  }
}
