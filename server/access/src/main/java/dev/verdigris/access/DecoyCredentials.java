package dev.verdigris.access;

import java.util.Arrays;
import java.util.List;

/// Makes up what is kept of the passwords of users that do not exist, so that asking for a name
/// does not tell whether it is one.
///
/// The same name always has the same salt, as real ones do: also after a restart, and on all nodes
/// with the same users. So it comes from the first password there is, of which only hashes leave
/// the node.
///
/// @param model what real ones look like
record DecoyCredentials(PasswordHash model) {
  private static final PasswordHash OF_NOBODY =
      new PasswordHash(
          PasswordHash.ITERATIONS,
          PasswordHash.encode(new byte[PasswordHash.SALT_BYTES]),
          PasswordHash.encode(new byte[32]),
          PasswordHash.encode(new byte[32]));

  static DecoyCredentials among(List<User> users) {
    return new DecoyCredentials(
        users.stream().flatMap(user -> user.passwords().stream()).findFirst().orElse(OF_NOBODY));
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
