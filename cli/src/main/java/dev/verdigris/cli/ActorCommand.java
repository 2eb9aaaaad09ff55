package dev.verdigris.cli;

import dev.verdigris.model.ActorId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// What a node holds of one actor.
@Command(name = "actor", description = "Ask a node what it holds of one actor.")
final class ActorCommand extends CommandGroup {
  ActorCommand() {}

  @Command(
      name = "version",
      description = {"Print whether a version is held whole, in part, or not at all."})
  void version(
      @Parameters(paramLabel = "ACTOR", description = "Who wrote it.") ActorId actor,
      @Parameters(paramLabel = "VERSION", description = "From 1.") long version) {
    ask("{\"Actor\":{\"Version\":" + json(actor, version) + "}}");
  }

  static String json(ActorId actor, long version) {
    if (version < 1) {
      throw new CommandFailed("versions count from 1: there is no " + version);
    }
    return "{\"actor_id\":\"" + actor.toUuidString() + "\",\"version\":" + version + "}";
  }
}
