package dev.verdigris.cli;

import picocli.CommandLine.Command;

/// Corrosion's; a node of ours says where its own counters are.
@Command(
    name = "plumtree",
    description =
        "Counters of Corrosion's way to broadcast, which is not" + " ours: see `cluster stats`.")
final class PlumtreeCommand extends CommandGroup {
  PlumtreeCommand() {}

  @Command(name = "stats", description = "Fails, and says where the counters are.")
  void stats() {
    ask("{\"Plumtree\":\"Stats\"}");
  }
}
