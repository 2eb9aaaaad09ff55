package dev.verdigris.access;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A user with all of their credentials. Any one of them authenticates the user.
///
/// @param passwords hashes with the same salt and iteration count; see [PasswordHash#isAlike]
/// @param certificates the common names of client certificates
/// @param mayRegister whether the user may register services and checks, whatever their role
/// @param grants the tables to which the user is limited; null if the role applies to all tables
/// @param policy the services, nodes and keys to which the user is limited; null for no limit
public record User(
    String name,
    Role role,
    List<PasswordHash> passwords,
    List<TokenHash> tokens,
    List<String> certificates,
    boolean mayRegister,
    @Nullable Grants grants,
    @Nullable Policy policy) {
  /// The name of the user whose policy applies to requests without a token.
  public static final String ANONYMOUS = "anonymous";

  public User {
    if (policy != null && role == Role.ADMIN) {
      throw new IllegalArgumentException(
          "an admin can change the schema and cannot have a policy; use the role read or write");
    }
    if (grants != null) {
      grants.checkRole(role);
    }
    passwords = List.copyOf(passwords);
    tokens = List.copyOf(tokens);
    certificates = List.copyOf(certificates);
    for (PasswordHash password : passwords) {
      if (!password.isAlike(passwords.getFirst())) {
        throw new IllegalArgumentException(
            "the passwords of " + name + " must have the same salt and iteration count");
      }
    }
  }

  /// Creates a user without a policy.
  public User(
      String name,
      Role role,
      List<PasswordHash> passwords,
      List<TokenHash> tokens,
      List<String> certificates,
      boolean mayRegister,
      @Nullable Grants grants) {
    this(name, role, passwords, tokens, certificates, mayRegister, grants, null);
  }

  /// Creates a user whose role applies to all tables.
  public User(
      String name,
      Role role,
      List<PasswordHash> passwords,
      List<TokenHash> tokens,
      List<String> certificates,
      boolean mayRegister) {
    this(name, role, passwords, tokens, certificates, mayRegister, null);
  }

  /// Creates a user who may register services only if they are an admin.
  public User(
      String name,
      Role role,
      List<PasswordHash> passwords,
      List<TokenHash> tokens,
      List<String> certificates) {
    this(name, role, passwords, tokens, certificates, false);
  }

  /// Returns the admin user that represents the single bearer token of the HTTP API.
  public static User ofBearerToken(String token) {
    return new User("bearer-token", Role.ADMIN, List.of(), List.of(TokenHash.of(token)), List.of());
  }

  public User withoutTokens() {
    return new User(name, role, passwords, List.of(), certificates, mayRegister, grants, policy);
  }

  public Identity identity() {
    return new Identity(name, role, mayRegister, grants, policy);
  }
}
