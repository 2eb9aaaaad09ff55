package dev.verdigris.cli;

import picocli.CommandLine.Command;

/// Corrosion's; there is nothing to reload here.
@Command(
    name = "reload-dicts",
    description =
        "For scripts written for Corrosion: a node of" + " ours compresses without dictionaries.")
final class ReloadDictsCommand extends AdminSocketCommand {
  ReloadDictsCommand() {
    super("\"ReloadDicts\"");
  }
}
