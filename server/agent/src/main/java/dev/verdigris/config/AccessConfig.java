package dev.verdigris.config;

import dev.verdigris.access.User;
import java.util.List;

/// Who may ask.
///
/// @param users also the one who has `api.authorization.bearer-token`
public record AccessConfig(List<User> users) {
  public AccessConfig {
    users = List.copyOf(users);
  }
}
