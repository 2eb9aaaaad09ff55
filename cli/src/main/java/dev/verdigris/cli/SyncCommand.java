package dev.verdigris.cli;

import dev.verdigris.model.ActorId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// What a node holds of every actor, and what it lacks.
@Command(
    name = "sync",
    description = "Ask a node what it holds of every other's versions, and what it lacks.")
final class SyncCommand extends CommandGroup {
  SyncCommand() {}

  @Command(name = "generate", description = "Print heads, gaps and partial versions.")
  void generate() {
    ask("{\"Sync\":\"Generate\"}");
  }

  @Command(
      name = "lag",
      description = {
        "Print how many versions the node knows of and does not hold, and for how long; then the",
        "same of each actor that it is behind."
      })
  void lag() {
    ask("{\"Sync\":\"Lag\"}");
  }

  @Command(
      name = "check-bookie-consistency",
      description = {
        "Compare the versions that the node's protocols know of with those in its database."
      })
  void checkBooks() {
    ask("{\"Sync\":\"CheckBookieConsistency\"}");
  }

  @Command(
      name = "reconcile-gaps",
      description = {
        "Have the node's protocols take over what the database says of versions and gaps."
      })
  void reconcileGaps() {
    ask("{\"Sync\":\"ReconcileGaps\"}");
  }

  @Command(
      name = "process-buffered-changes",
      description = {"Merge a version that has come whole and waits, or say what it waits for."})
  void processBuffered(
      @Parameters(paramLabel = "ACTOR", description = "Who wrote it.") ActorId actor,
      @Parameters(paramLabel = "VERSION", description = "From 1.") long version,
      @Option(
              names = "--chunk-size",
              paramLabel = "N",
              description = "For scripts written for Corrosion: a version is merged at once.")
          int size) {
    ask("{\"Sync\":{\"ProcessBufferedChanges\":" + ActorCommand.json(actor, version) + "}}");
  }
}
