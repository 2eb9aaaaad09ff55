package dev.verdigris.access;

import dev.verdigris.access.Login.Credential;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// The users of a node. Authenticates credentials and returns the user's role.
///
/// Thread-safe. The users can be replaced at any time.
public final class Identities {

  private record Registry(
      Map<String, User> users,
      Map<TokenHash, User> tokens,
      DecoyCredentials decoys,
      boolean requiresToken) {}

  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final LoginGuard guard = new LoginGuard(this, System::nanoTime);
  private final RefusalLog refusals = new RefusalLog();
  private final AuditLog audit = new AuditLog(System::currentTimeMillis);
  private volatile Registry registry;

  public Identities(List<User> users) {
    registry = index(users, false);
  }

  /// Returns the guard through which listeners authenticate their clients.
  public LoginGuard guard() {
    return guard;
  }

  /// Returns the log to which listeners report missing permissions.
  public RefusalLog refusals() {
    return refusals;
  }

  /// Returns the log to which listeners report changes to services and deletions of keys.
  public AuditLog audit() {
    return audit;
  }

  /// Returns the user whose policy applies to the Consul API's requests without a token, if any.
  public @Nullable Identity anonymous() {
    User found = registry.users().get(User.ANONYMOUS);
    return found == null || found.policy() == null ? null : found.identity();
  }

  /// Replaces the users and notifies the listeners.
  public void replaceUsers(List<User> users) {
    replaceUsers(users, false);
  }

  /// @param requiresToken whether clients need a token even if no user has one
  public void replaceUsers(List<User> users, boolean requiresToken) {
    registry = index(users, requiresToken);
    listeners.forEach(Runnable::run);
  }

  private static Registry index(List<User> users, boolean requiresToken) {
    var byName = new LinkedHashMap<String, User>();
    var tokens = new HashMap<TokenHash, User>();
    for (User user : users) {
      if (byName.put(user.name(), user) != null) {
        throw new IllegalArgumentException("duplicate user name: " + user.name());
      }
      user.tokens().forEach(token -> tokens.putIfAbsent(token, user));
    }
    return new Registry(
        byName, tokens, DecoyCredentials.forUsers(users), requiresToken || !tokens.isEmpty());
  }

  /// Registers `listener`, which runs after each change on the thread that made it, and must not
  /// block. Listeners use it to check existing logins with [#revalidate].
  ///
  /// @return an action that removes the listener
  public Runnable onChange(Runnable listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  /// Returns the current identity of an existing login, whose role may have changed.
  ///
  /// @return null if the credential or its user was removed
  public @Nullable Identity revalidate(Login login) {
    if (login.credential() instanceof Credential.None) {
      return trust(login.identity().name()).identity();
    }
    Login current = login(login.identity().name(), login.credential());
    return current == null ? null : current.identity();
  }

  /// @return null if `credential` is not a credential of `user`
  @Nullable Login login(String user, Credential credential) {
    User found = registry.users().get(user);
    return found != null && has(found, credential) ? new Login(found.identity(), credential) : null;
  }

  private static boolean has(User user, Credential credential) {
    return switch (credential) {
      case Credential.Password(var hash) -> user.passwords().contains(hash);
      case Credential.Token(var hash) -> user.tokens().contains(hash);
      case Credential.Certificate(var commonName) -> user.certificates().contains(commonName);
      case Credential.None() -> true;
    };
  }

  /// Returns whether clients of the HTTP APIs need a token.
  public boolean requiresToken() {
    return registry.requiresToken();
  }

  /// Authenticates a token. Only its hash is compared, so the timing reveals nothing that helps to
  /// construct one.
  ///
  /// @return null if no user has this token
  public @Nullable Login byToken(String token) {
    return byToken(TokenHash.of(token));
  }

  /// Does the same for a token from the node's own configuration.
  public @Nullable Login byToken(TokenHash hash) {
    User found = registry.tokens().get(hash);
    return found == null ? null : new Login(found.identity(), new Credential.Token(hash));
  }

  /// Authenticates `user` with a client certificate.
  ///
  /// @param commonName the common name of a certificate whose signature has been verified
  /// @return null if the certificate does not belong to the user
  public @Nullable Login byCertificate(String user, String commonName) {
    return login(user, new Credential.Certificate(commonName));
  }

  /// Accepts a user name without a credential, for listeners that are configured that way. An
  /// unknown name gets the admin role, because the client could claim an admin's name anyway.
  public Login trust(String user) {
    User found = registry.users().get(user);
    return new Login(
        found == null ? new Identity(user, Role.ADMIN) : found.identity(), new Credential.None());
  }

  /// Returns the hashes to check a password against: at least one, all with the same salt and
  /// iteration count. For a user without a password, returns a decoy that no password matches.
  List<PasswordHash> passwords(String user) {
    Registry current = registry;
    User found = current.users().get(user);
    return found == null || found.passwords().isEmpty()
        ? List.of(current.decoys().hash(user))
        : found.passwords();
  }
}
