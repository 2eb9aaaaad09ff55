package dev.verdigris.cli.admin;

import dev.verdigris.admin.AdminCommand;
import dev.verdigris.cli.output.Outline;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.cli.support.JsonOption;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The `actor` command, which reports what a node has stored for one actor.
@Command(
    name = "actor",
    description = "Inspect the versions that a node has received from one actor.")
public final class ActorCommand extends CommandGroup {
  ActorCommand() {}

  @Command(
      name = "version",
      description = {"Show whether a version is complete, partial or missing on this node."})
  void version(
      @Parameters(
              paramLabel = "ACTOR",
              description = "Actor ID or name of the node that wrote the version.")
          String actor,
      @Parameters(paramLabel = "VERSION", description = "Version number, starting at 1.")
          long version,
      @Mixin JsonOption json) {
    send(
        new AdminCommand.DescribeVersion(versionId(Actors.resolve(actor, target()), version)),
        json,
        state -> state == null ? "missing" : Outline.of(state));
  }

  static AdminCommand.VersionId versionId(ActorId actor, long version) {
    if (version < 1) {
      throw new CommandFailedException("the version must be at least 1, not " + version);
    }
    return new AdminCommand.VersionId(actor, new DbVersion(version));
  }
}
