package dev.verdigris.cli.admin;

import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.model.ActorId;
import picocli.CommandLine.Command;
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
      @Parameters(paramLabel = "ACTOR", description = "ID of the actor that wrote the version.")
          ActorId actor,
      @Parameters(paramLabel = "VERSION", description = "Version number, starting at 1.")
          long version) {
    send("{\"Actor\":{\"Version\":" + json(actor, version) + "}}");
  }

  static String json(ActorId actor, long version) {
    if (version < 1) {
      throw new CommandFailedException("the version must be at least 1, not " + version);
    }
    return "{\"actor_id\":\"" + actor.toUuidString() + "\",\"version\":" + version + "}";
  }
}
