package dev.verdigris.cli;

import picocli.CommandLine.Command;

/// Exists for compatibility with Corrosion. Verdigris has no compression dictionaries to reload.
@Command(
    name = "reload-dicts",
    description =
        "Do nothing (accepted for Corrosion compatibility). Verdigris does not use compression"
            + " dictionaries.")
final class ReloadDictsCommand extends AdminSocketCommand {
  ReloadDictsCommand() {
    super("\"ReloadDicts\"");
  }
}
