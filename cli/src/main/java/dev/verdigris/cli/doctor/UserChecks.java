package dev.verdigris.cli.doctor;

import dev.verdigris.access.User;
import dev.verdigris.agent.users.UserReply;
import java.util.List;

/// Lists the users whose leaked token could redirect any traffic.
final class UserChecks {
  private static final int NAMED_MAX = 20;

  private UserChecks() {}

  static List<Finding> examine(List<UserReply> users) {
    String hostAdmin = User.ofBearerToken("").name(); // Every host has one, for its own commands.
    List<String> broad =
        users.stream()
            .filter(user -> user.influenceOnAllServices() != null && !user.name().equals(hostAdmin))
            .map(user -> user.name() + " (" + user.influenceOnAllServices() + ")")
            .toList();
    return broad.isEmpty()
        ? List.of()
        : List.of(
            Finding.notice(
                Finding.count(broad.size(), "user", "users")
                    + " can influence every service: "
                    + String.join(", ", broad.subList(0, Math.min(broad.size(), NAMED_MAX)))
                    + (broad.size() > NAMED_MAX ? ", …" : ""),
                "unless that is intended, limit each with `verdigris user set NAME --services"
                    + " NAMES` or --policy, or to its tables with --read and --write"));
  }
}
