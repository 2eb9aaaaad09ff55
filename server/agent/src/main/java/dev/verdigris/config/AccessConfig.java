package dev.verdigris.config;

import dev.verdigris.access.User;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The users who may access the node.
///
/// @param users includes the implicit user that `api.authorization.bearer-token` defines
/// @param required the value of `access.required`; null if it is not set
public record AccessConfig(List<User> users, @Nullable Boolean required) {
  public AccessConfig {
    users = List.copyOf(users);
  }

  /// Creates the section without `access.required`.
  public AccessConfig(List<User> users) {
    this(users, null);
  }
}
