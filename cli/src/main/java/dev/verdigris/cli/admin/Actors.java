package dev.verdigris.cli.admin;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.Target;
import dev.verdigris.client.AdminClient;
import dev.verdigris.model.ActorId;
import java.util.Map;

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
      for (Object each : BasicCommand.NODE_NAMES.send(admin)) {
        if (each instanceof Map<?, ?> node
            && name.equalsIgnoreCase(String.valueOf(node.get("name")))) {
          return ActorId.parse(String.valueOf(node.get("id")));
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
