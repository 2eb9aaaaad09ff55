package dev.verdigris.config;

import dev.verdigris.access.PasswordHash;
import dev.verdigris.access.Role;
import dev.verdigris.access.TokenHash;
import dev.verdigris.access.User;
import java.util.HashSet;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// `[[access.users]]`: who may ask, and what they may do.
final class AccessSection implements Section<AccessConfig> {
  private static final String SECTION = "access";
  private static final String USERS = SECTION + ".users";

  private static final Key<String> NAME = Key.of(USERS + ".*.name", Types.TEXT).required().live();
  private static final Key<Role> ROLE =
      Key.of(USERS + ".*.role", Types.choice(Role.class)).required().live();
  private static final Key<List<PasswordHash>> PASSWORDS =
      Key.of(
              USERS + ".*.passwords",
              Types.listOf(hash(PasswordHash::parse, "`verdigris access password`")))
          .secret()
          .live();
  private static final Key<List<TokenHash>> TOKENS =
      Key.of(USERS + ".*.tokens", Types.listOf(hash(TokenHash::parse, "`verdigris access token`")))
          .secret()
          .live();
  private static final Key<List<String>> CERTIFICATES =
      Key.of(USERS + ".*.certificates", Types.listOf(Types.TEXT)).live();

  /// @param command that makes one
  private static <T> Type<T> hash(Function<String, T> parser, String command) {
    return setting -> {
      try {
        return parser.apply(String.valueOf(setting.value()));
      } catch (IllegalArgumentException _) {
        throw new InvalidValueException(
            setting,
            "what "
                + command
                + " prints: secrets do not stand here"
                + " themselves, only their hashes");
      }
    };
  }

  /// Whether anybody has what a PostgreSQL listener asks for.
  ///
  /// @param withCertificate whether a certificate is enough there
  static boolean canLogIn(Values values, boolean withCertificate) {
    return values.names(USERS).stream()
        .anyMatch(
            user ->
                !all(PASSWORDS, values, user).isEmpty()
                    || withCertificate && !all(CERTIFICATES, values, user).isEmpty());
  }

  private static <T> List<T> all(Key<List<T>> key, Values values, String user) {
    return values.find(key, user).orElse(List.of());
  }

  static boolean hasUsers(Values values) {
    return values.has(USERS);
  }

  /// Whether the HTTP API asks for one of the users' tokens.
  static boolean haveTokens(Values values) {
    return values.names(USERS).stream().anyMatch(user -> !all(TOKENS, values, user).isEmpty());
  }

  @Override
  public Class<AccessConfig> type() {
    return AccessConfig.class;
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(NAME, ROLE, PASSWORDS, TOKENS, CERTIFICATES);
  }

  @Override
  public void check(Values values) {
    refuseMisspelled(values);
    var names = new HashSet<String>();
    values
        .find(ApiSection.BEARER_TOKEN)
        .ifPresent(token -> names.add(User.ofBearerToken(token).name()));
    var tokens = new HashSet<TokenHash>();
    for (String user : values.names(USERS)) {
      String name = values.find(NAME, user).orElse("");
      if (!name.isEmpty() && !names.add(name)) {
        values.refuse(
            NAME,
            user,
            "two of " + USERS + " are called " + name + ": put what proves to be them into one");
      }
      List<PasswordHash> passwords = all(PASSWORDS, values, user);
      if (passwords.stream().anyMatch(password -> !password.isAlike(passwords.getFirst()))) {
        values.refuse(
            PASSWORDS,
            user,
            "the passwords of "
                + name
                + " cannot be good at the"
                + " same time, as they were made apart: make the new one with"
                + " `verdigris access password --user "
                + name
                + "`");
      }
      for (TokenHash token : all(TOKENS, values, user)) {
        if (!tokens.add(token)) {
          values.refuse(TOKENS, user, "a token of " + name + " is there twice");
        }
      }
      if (passwords.isEmpty()
          && all(TOKENS, values, user).isEmpty()
          && all(CERTIFICATES, values, user).isEmpty()) {
        values.warn(
            "the user "
                + name
                + " has no way to prove who they are: add what"
                + " `verdigris access password` or `verdigris access token` prints");
      }
    }
  }

  /// Users whose key is misspelled would leave the API open to all.
  private static void refuseMisspelled(Values values) {
    for (Setting unknown : values.unknown()) {
      if (Keys.isIn(SECTION, unknown.name())
          || Keys.meantBy(unknown.name())
              .filter(key -> key.startsWith(TOKENS.path()))
              .isPresent()) {
        values.refuse(
            unknown,
            unknown.name()
                + " ("
                + unknown.origin()
                + ") is no key, and"
                + " may leave the API open to all: those of [["
                + USERS
                + "]] are name,"
                + " role, passwords, tokens and certificates");
      }
    }
  }

  @Override
  public AccessConfig read(Values values) {
    Stream<User> users =
        values.names(USERS).stream()
            .map(
                user ->
                    new User(
                        values.get(NAME, user),
                        values.get(ROLE, user),
                        all(PASSWORDS, values, user),
                        all(TOKENS, values, user),
                        all(CERTIFICATES, values, user)));
    return new AccessConfig(
        Stream.concat(users, values.find(ApiSection.BEARER_TOKEN).map(User::ofBearerToken).stream())
            .toList());
  }
}
