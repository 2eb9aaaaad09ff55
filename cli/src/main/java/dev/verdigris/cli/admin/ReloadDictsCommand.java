package dev.verdigris.cli.admin;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.cli.support.AdminSocketCommand;
import picocli.CommandLine.Command;

/// Exists for compatibility with Corrosion. Verdigris has no compression dictionaries to reload.
@Command(
    name = "reload-dicts",
    description =
        "Do nothing (accepted for Corrosion compatibility). Verdigris does not use compression"
            + " dictionaries.")
public final class ReloadDictsCommand extends AdminSocketCommand {
  ReloadDictsCommand() {
    super(BasicCommand.RELOAD_DICTS);
  }
}
