package dev.verdigris.config;

import static dev.verdigris.component.config.AccessKeys.BEARER_TOKEN;
import static dev.verdigris.component.config.AccessKeys.CERTIFICATES;
import static dev.verdigris.component.config.AccessKeys.PASSWORDS;
import static dev.verdigris.component.config.AccessKeys.TOKENS;
import static dev.verdigris.component.config.AccessKeys.USERS;
import static dev.verdigris.component.config.AccessKeys.credentials;

import dev.verdigris.access.Grants;
import dev.verdigris.access.PasswordHash;
import dev.verdigris.access.Role;
import dev.verdigris.access.TokenHash;
import dev.verdigris.access.User;
import dev.verdigris.component.config.AccessKeys;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Section;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `[[access.users]]`: the users, their credentials and their roles.
final class AccessSection implements Section<AccessConfig> {
  private static final String SECTION = "access";

  private static final Key<String> NAME =
      Key.of(USERS + ".*.name", Types.TEXT).required().reloadable().describe("A unique user name.");
  private static final Key<Role> ROLE =
      Key.of(USERS + ".*.role", Types.choice(Role.class))
          .required()
          .reloadable()
          .describe("`read`, `write` or `admin`.");
  private static final Key<Boolean> REGISTER =
      Key.of(USERS + ".*.register", Types.FLAG)
          .orElse(false)
          .reloadable()
          .describe(
              "Lets the user register services and checks, whatever their role. An `admin`"
                  + " always may.");

  private static final Key<List<String>> READ =
      Key.of(USERS + ".*.read", Types.listOf(Types.TEXT))
          .reloadable()
          .describeDefault("all tables")
          .describe(
              "Tables that the user may read. Either list limits the user to its"
                  + " [grants](../operations/access.md#grants).");
  private static final Key<List<String>> WRITE =
      Key.of(USERS + ".*.write", Types.listOf(Types.TEXT))
          .reloadable()
          .describeDefault("all tables")
          .describe("Tables that the user may read and write.");

  @Override
  public Class<AccessConfig> type() {
    return AccessConfig.class;
  }

  @Override
  public List<Key<?>> keys() {
    return List.of(
        AccessKeys.REQUIRED, NAME, ROLE, REGISTER, READ, WRITE, PASSWORDS, TOKENS, CERTIFICATES);
  }

  @Override
  public void check(Values values) {
    rejectMisspelledKeys(values);
    var names = new HashSet<String>();
    values.find(BEARER_TOKEN).ifPresent(token -> names.add(User.ofBearerToken(token).name()));
    var tokens = new HashSet<TokenHash>();
    for (String user : values.names(USERS)) {
      String name = values.find(NAME, user).orElse("");
      if (!name.isEmpty() && !names.add(name)) {
        values.reject(
            NAME,
            user,
            USERS + " has two users named " + name + ": merge their credentials into one entry");
      }
      checkGrants(values, user, name);
      List<PasswordHash> passwords = credentials(PASSWORDS, values, user);
      if (passwords.stream().anyMatch(password -> !password.isAlike(passwords.getFirst()))) {
        values.reject(
            PASSWORDS,
            user,
            "the passwords of "
                + name
                + " must use the same salt and iteration count to be valid at the same time: create"
                + " the new one with `verdigris access password --user "
                + name
                + "`");
      }
      for (TokenHash token : credentials(TOKENS, values, user)) {
        if (!tokens.add(token)) {
          values.reject(TOKENS, user, "a token of " + name + " is listed more than once");
        }
      }
      if (passwords.isEmpty()
          && credentials(TOKENS, values, user).isEmpty()
          && credentials(CERTIFICATES, values, user).isEmpty()) {
        values.warn(
            "the user "
                + name
                + " has no credentials: add the output of `verdigris access password` or `verdigris"
                + " access token`");
      }
    }
  }

  private static void checkGrants(Values values, String user, String name) {
    try {
      Grants grants = grants(values, user);
      if (grants != null) {
        values.find(ROLE, user).ifPresent(grants::checkRole);
      }
    } catch (IllegalArgumentException invalid) {
      values.reject(
          values.find(WRITE, user).isPresent() ? WRITE : READ,
          user,
          "the grants of " + name + " are invalid: " + invalid.getMessage());
    }
  }

  private static @Nullable Grants grants(Values values, String user) {
    Optional<List<String>> read = values.find(READ, user);
    Optional<List<String>> write = values.find(WRITE, user);
    return read.isEmpty() && write.isEmpty()
        ? null
        : new Grants(read.orElse(List.of()), write.orElse(List.of()));
  }

  /// Rejects unknown keys that resemble access keys, because ignoring a misspelled user could leave
  /// the API unauthenticated.
  private static void rejectMisspelledKeys(Values values) {
    for (Setting unknown : values.misspellings(TOKENS, SECTION)) {
      values.reject(
          unknown,
          unknown.name()
              + " ("
              + unknown.origin()
              + ") is an unknown key, and ignoring it could leave the API unauthenticated: the keys"
              + " of [["
              + USERS
              + "]] are name,"
              + " role, register, read, write, passwords, tokens and certificates");
    }
  }

  @Override
  public AccessConfig read(Values values) {
    Stream<User> users =
        values.names(USERS).stream()
            .map(user ->
                new User(
                    values.get(NAME, user),
                    values.get(ROLE, user),
                    credentials(PASSWORDS, values, user),
                    credentials(TOKENS, values, user),
                    credentials(CERTIFICATES, values, user),
                    values.get(REGISTER, user),
                    grants(values, user)));
    return new AccessConfig(
        Stream.concat(users, values.find(BEARER_TOKEN).map(User::ofBearerToken).stream()).toList(),
        values.find(AccessKeys.REQUIRED).orElse(null));
  }
}
