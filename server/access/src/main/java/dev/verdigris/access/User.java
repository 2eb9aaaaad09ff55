package dev.verdigris.access;

import java.util.List;

/// Somebody as the configuration has them, with all that proves to be them: any one will do.
///
/// @param passwords alike in salt and iterations: [PasswordHash#isAlike]
/// @param certificates common names of client certificates
public record User(
    String name,
    Role role,
    List<PasswordHash> passwords,
    List<TokenHash> tokens,
    List<String> certificates) {
  public User {
    passwords = List.copyOf(passwords);
    tokens = List.copyOf(tokens);
    certificates = List.copyOf(certificates);
    for (PasswordHash password : passwords) {
      if (!password.isAlike(passwords.getFirst())) {
        throw new IllegalArgumentException("the passwords of " + name + " are not alike");
      }
    }
  }

  /// The one who has the single token that every request to the HTTP API may have to carry.
  public static User ofBearerToken(String token) {
    return new User("bearer-token", Role.ADMIN, List.of(), List.of(TokenHash.of(token)), List.of());
  }

  Identity identity() {
    return new Identity(name, role);
  }
}
