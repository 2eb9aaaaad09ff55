package dev.verdigris.cli.admin;

import dev.verdigris.admin.AdminCommand;
import dev.verdigris.admin.BasicCommand;
import dev.verdigris.admin.LagReply;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.cli.support.JsonOption;
import dev.verdigris.cli.support.ListColumn;
import dev.verdigris.cli.support.ListFormat;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `sync` command, which reports and repairs a node's record of the versions it has and is
/// missing.
@Command(name = "sync", description = "Inspect which versions a node has and which it is missing.")
public final class SyncCommand extends CommandGroup {
  SyncCommand() {}

  @Command(
      name = "generate",
      description =
          "Print the sync state: the latest version of each actor, gaps and partial versions.")
  void generate(@Mixin JsonOption json) {
    send(BasicCommand.SYNC_STATE, json);
  }

  @Command(
      name = "lag",
      description = {
        "Show how many known versions the node is missing and for how long, in total and per actor."
      })
  void lag(@Mixin ListFormat format) {
    List<ListColumn<LagReply>> columns =
        List.of(
            new ListColumn<>(
                "name", row -> row instanceof LagReply.OfActor actor ? actor.name() : "(total)"),
            new ListColumn<>(
                "actor", row -> row instanceof LagReply.OfActor actor ? actor.actorId() : null),
            new ListColumn<>("versions", LagReply::knownVersions),
            new ListColumn<>("seconds", LagReply::knownSeconds));
    sendAndPrintList(
        BasicCommand.SYNC_LAG, LagReply::fromJson, format, columns, "the node reports no lag");
  }

  @Command(
      name = "check-bookie-consistency",
      description = {
        "Check that the node's in-memory version vector matches the one in its database."
      })
  void checkVersionVector(@Mixin JsonOption json) {
    send(BasicCommand.CHECK_VERSIONS, json);
  }

  @Command(
      name = "reconcile-gaps",
      description = {"Reload the in-memory version vector and its gaps from the database."})
  void reconcileGaps() {
    send(BasicCommand.RECONCILE_GAPS);
  }

  @Command(
      name = "process-buffered-changes",
      description = {
        "Apply a fully received version that is still buffered, or report why it cannot be applied."
      })
  void processBuffered(
      @Parameters(
              paramLabel = "ACTOR",
              description = "Actor ID or name of the node that wrote the version.")
          String actor,
      @Parameters(paramLabel = "VERSION", description = "Version number, starting at 1.")
          long version,
      @Option(
              names = "--chunk-size",
              paramLabel = "N",
              description =
                  "Ignored (accepted for Corrosion compatibility). A version is applied in one"
                      + " step.")
          int size) {
    send(
        new AdminCommand.MergeParkedVersion(
            ActorCommand.versionId(Actors.resolve(actor, target()), version)));
  }
}
