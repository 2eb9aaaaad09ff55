package dev.verdigris.cli.admin;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.cli.support.CommandGroup;
import picocli.CommandLine.Command;

/// Exists for compatibility with Corrosion. The node responds by pointing to `cluster stats`.
@Command(
    name = "plumtree",
    description = "Unsupported Corrosion command. Use `cluster stats` instead.")
public final class PlumtreeCommand extends CommandGroup {
  PlumtreeCommand() {}

  @Command(
      name = "stats",
      description = "Always fails because Verdigris does not use Corrosion's Plumtree broadcast.")
  void stats() {
    send(BasicCommand.PLUMTREE_STATS);
  }
}
