package dev.verdigris.component.config;

import dev.verdigris.access.PasswordHash;
import dev.verdigris.access.TokenHash;
import java.util.List;
import java.util.function.Function;

/// The keys that hold credentials. A listener's section consults them to warn if it would accept
/// every client or none.
public final class AccessKeys {
  public static final String USERS = "access.users";

  public static final Key<List<PasswordHash>> PASSWORDS =
      Key.of(
              USERS + ".*.passwords",
              Types.listOf(hash(PasswordHash::parse, "`verdigris access password`")))
          .secret()
          .reloadable()
          .describe("Accepted password hashes, from `verdigris access password` or PostgreSQL.");
  public static final Key<List<TokenHash>> TOKENS =
      Key.of(USERS + ".*.tokens", Types.listOf(hash(TokenHash::parse, "`verdigris access token`")))
          .secret()
          .reloadable()
          .describe("Accepted token hashes, from `verdigris access token`.");
  public static final Key<List<String>> CERTIFICATES =
      Key.of(USERS + ".*.certificates", Types.listOf(Types.TEXT))
          .reloadable()
          .describe("Accepted common names of client certificates.");

  /// Corrosion's single token, which defines one more user.
  public static final Key<String> BEARER_TOKEN =
      Key.of("api.authorization.bearer-token", Types.TEXT)
          .withAliases("api.authorization.bearer", "api.authz.bearer-token", "api.authz.bearer")
          .secret()
          .reloadable()
          .describe(
              "An admin token. If set, every request needs this token or a user's, except the"
                  + " [probes](http.md#liveness-and-readiness).");

  /// Whether clients need a token even if no user has one. If it is not set, they need one once the
  /// cluster has had a user.
  public static final Key<Boolean> REQUIRED =
      Key.of("access.required", Types.FLAG)
          .reloadable()
          .describeDefault("`true` once the cluster has had a user")
          .describe("Require a token even if no user has one.");

  private AccessKeys() {}

  /// Returns whether the configuration alone makes clients of the HTTP APIs send a token.
  public static boolean requiresToken(Values values) {
    return values.find(REQUIRED).orElse(false)
        || values.isSet(BEARER_TOKEN)
        || anyUserHas(TOKENS, values);
  }

  /// @param command the command that prints such a hash
  private static <T> Type<T> hash(Function<String, T> parser, String command) {
    return setting -> {
      try {
        return parser.apply(String.valueOf(setting.value()));
      } catch (IllegalArgumentException _) {
        throw new InvalidValueException(
            setting,
            "a hash printed by "
                + command
                + " (the configuration must not contain the secret itself)");
      }
    };
  }

  /// Returns the credentials of one kind that a user has.
  public static <T> List<T> credentials(Key<List<T>> key, Values values, String user) {
    return values.find(key, user).orElse(List.of());
  }

  /// Returns whether any user has a credential of the given kind.
  public static <T> boolean anyUserHas(Key<List<T>> key, Values values) {
    return values.names(USERS).stream().anyMatch(user -> !credentials(key, values, user).isEmpty());
  }
}
