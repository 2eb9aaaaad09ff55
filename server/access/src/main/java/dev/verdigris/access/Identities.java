package dev.verdigris.access;

import dev.verdigris.access.Login.Proof;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// The users there are: tells who somebody is from what they show, and what they may do.
///
/// Safe for any thread. The users may be replaced while all goes on.
public final class Identities {
  private record KnownToken(byte[] hash, User user, TokenHash token) {}

  private record Known(
      Map<String, User> users, List<KnownToken> tokens, DecoyCredentials stranger) {}

  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile Known known;

  public Identities(List<User> users) {
    known = known(users);
  }

  /// Goes by other users from now on, and tells those who listen.
  public void use(List<User> users) {
    known = known(users);
    listeners.forEach(Runnable::run);
  }

  private static Known known(List<User> users) {
    var byName = new LinkedHashMap<String, User>();
    var tokens = new ArrayList<KnownToken>();
    for (User user : users) {
      if (byName.put(user.name(), user) != null) {
        throw new IllegalArgumentException("two users are called " + user.name());
      }
      user.tokens().forEach(token -> tokens.add(new KnownToken(token.bytes(), user, token)));
    }
    return new Known(byName, List.copyOf(tokens), DecoyCredentials.among(users));
  }

  /// Has `listener` run after each change, on the thread that makes it; it must not wait. Those
  /// who have logged in ask [#now] then.
  ///
  /// @return ends that
  public Runnable onChange(Runnable listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  /// As whom the owner of a login may go on: with another role perhaps.
  ///
  /// @return null if the proof is no longer good, because it or its user was removed
  public @Nullable Identity now(Login login) {
    if (login.proof() instanceof Proof.None) {
      return trust(login.identity().name()).identity();
    }
    Login again = login(login.identity().name(), login.proof());
    return again == null ? null : again.identity();
  }

  /// @return null if `proof` does not prove somebody to be `user`
  @Nullable Login login(String user, Proof proof) {
    User asked = known.users().get(user);
    return asked != null && has(asked, proof) ? new Login(asked.identity(), proof) : null;
  }

  private static boolean has(User user, Proof proof) {
    return switch (proof) {
      case Proof.Password(var hash) -> user.passwords().contains(hash);
      case Proof.Token(var hash) -> user.tokens().contains(hash);
      case Proof.Certificate(var commonName) -> user.certificates().contains(commonName);
      case Proof.None() -> true;
    };
  }

  /// Whether anybody has a token; if not, nobody can be asked for one.
  public boolean haveTokens() {
    return !known.tokens().isEmpty();
  }

  /// Who has `token`. How long it takes does not tell how much of it is right.
  ///
  /// @return null if nobody has
  public @Nullable Login byToken(String token) {
    byte[] sent = PasswordHash.sha256(token.getBytes(StandardCharsets.UTF_8));
    KnownToken found = null;
    for (KnownToken each : known.tokens()) {
      if (MessageDigest.isEqual(each.hash(), sent)) {
        found = each;
      }
    }
    return found == null
        ? null
        : new Login(found.user().identity(), new Proof.Token(found.token()));
  }

  /// Whether a client certificate proves somebody to be `user`.
  ///
  /// @param commonName of a certificate whose signature was checked
  /// @return null if it does not
  public @Nullable Login byCertificate(String user, String commonName) {
    return login(user, new Proof.Certificate(commonName));
  }

  /// Takes somebody at their word, where the configuration says so. Who is no user may do
  /// everything: there is nothing to keep them from claiming to be one who may.
  public Login trust(String user) {
    User asked = known.users().get(user);
    return new Login(
        asked == null ? new Identity(user, Role.ADMIN) : asked.identity(), new Proof.None());
  }

  /// The hashes that a password is compared with, at least one and all alike; for somebody who
  /// has no password, one that nothing fits.
  List<PasswordHash> passwords(String user) {
    Known now = known;
    User asked = now.users().get(user);
    return asked == null || asked.passwords().isEmpty()
        ? List.of(now.stranger().hash(user))
        : asked.passwords();
  }
}
