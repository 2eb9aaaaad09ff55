package dev.verdigris.config;

import org.jspecify.annotations.Nullable;
import dev.verdigris.access.User;
import java.util.List;

/// The users who may access the node.
///
/// @param users includes the implicit user that `api.authorization.bearer-token` defines
/// @param required the value of `access.required`; null if it is not set
public record AccessConfig(List<User> users, @Nullable Boolean required) {
  public AccessConfig {
    users = List.copyOf(users);
  }
}
