package dev.verdigris.access;

import java.util.Arrays;
import java.util.List;

/// Generates password hashes for users that do not exist, so that a login attempt does not reveal
/// whether a user name exists.
///
/// As with real users, a name always gets the same salt, even after a restart and on all nodes with
/// the same users. The salt is therefore derived from the first configured password, of which only
/// hashes leave the node.
///
/// @param model a real hash, whose iteration count and salt length are imitated
record DecoyCredentials(PasswordHash model) {
  private static final PasswordHash DEFAULT_MODEL =
      new PasswordHash(
          PasswordHash.ITERATIONS,
          PasswordHash.encode(new byte[PasswordHash.SALT_BYTES]),
          PasswordHash.encode(new byte[32]),
          PasswordHash.encode(new byte[32]));

  static DecoyCredentials forUsers(List<User> users) {
    return new DecoyCredentials(
        users.stream()
            .flatMap(user -> user.passwords().stream())
            .findFirst()
            .orElse(DEFAULT_MODEL));
  }

  PasswordHash hash(String name) {
    byte[] secret = PasswordHash.decode(model.serverKey());
    byte[] salt =
        Arrays.copyOf(
            PasswordHash.hmac(secret, "salt of " + name), PasswordHash.decode(model.salt()).length);
    return new PasswordHash(
        model.iterations(),
        PasswordHash.encode(salt),
        PasswordHash.encode(PasswordHash.hmac(secret, "stored key of " + name)),
        PasswordHash.encode(PasswordHash.hmac(secret, "server key of " + name)));
  }
}
