package dev.verdigris.config;

import dev.verdigris.access.User;
import java.util.List;

/// The users who may access the node.
///
/// @param users includes the implicit user that `api.authorization.bearer-token` defines
public record AccessConfig(List<User> users) {
  public AccessConfig {
    users = List.copyOf(users);
  }
}
