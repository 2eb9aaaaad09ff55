package dev.verdigris.agent;

import dev.verdigris.access.Role;
import dev.verdigris.access.TokenHash;
import dev.verdigris.access.User;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// How the node itself gets into its HTTP API, to read.
///
/// @param token made up at the start, and told to nobody
record InternalApiToken(String token) {
  private static final int TOKEN_BYTES = 32;

  static InternalApiToken create() {
    var bytes = new byte[TOKEN_BYTES];
    new SecureRandom().nextBytes(bytes);
    return new InternalApiToken(HexFormat.of().formatHex(bytes));
  }

  /// The users, and the node as one more if they need a token. One that nobody else needs would
  /// close the API to all others.
  List<User> with(List<User> users) {
    if (users.stream().allMatch(user -> user.tokens().isEmpty())) {
      return users;
    }
    var all = new ArrayList<>(users);
    all.add(new User("(this node)", Role.READ, List.of(), List.of(TokenHash.of(token)), List.of()));
    return all;
  }

  /// Keeps the token out of logs.
  @Override
  public String toString() {
    return "OwnAccess";
  }
}
