package dev.verdigris.cli.admin;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.admin.NodeNameReply;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.Target;
import dev.verdigris.client.AdminClient;
import dev.verdigris.model.ActorId;

/// Resolves a command's argument that is an actor ID or a node name.
final class Actors {
  private Actors() {}

  static ActorId resolve(String idOrName, Target target) {
    try {
      return ActorId.parse(idOrName);
    } catch (IllegalArgumentException _) {
      return named(idOrName, target);
    }
  }

  private static ActorId named(String name, Target target) {
    try (AdminClient admin = target.admin()) {
      for (NodeNameReply node : BasicCommand.NODE_NAMES.fetch(admin, NodeNameReply::fromJson)) {
        if (name.equalsIgnoreCase(node.name())) {
          return ActorId.parse(node.actorId());
        }
      }
    }
    throw new CommandFailedException(
        "'"
            + name
            + "' is not an actor ID or a node name; `verdigris members` lists"
            + " the members");
  }
}
