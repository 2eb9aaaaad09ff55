package dev.verdigris.agent.users;

import dev.verdigris.access.Grants;
import dev.verdigris.access.PasswordHash;
import dev.verdigris.access.Policy;
import dev.verdigris.access.Role;
import dev.verdigris.access.TokenHash;
import dev.verdigris.access.User;
import dev.verdigris.access.UserRecordNames;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads and edits the protected records that hold the cluster's users.
///
/// Every property and credential is a record of its own, so that concurrent changes on different
/// nodes do not undo each other. They belong to an account ID rather than to the name, so that a
/// credential that is added concurrently with a removal does not come back with the name.
///
/// | Record | Value |
/// |---|---|
/// | `enabled` | present once the cluster has had a user |
/// | `name/NAME` | the account ID |
/// | `ID/role`, `ID/register` | the role; `true` or `false` |
/// | `ID/grants` | `all`, or one line per pattern that starts with `read ` or `write ` |
/// | `ID/password`, `ID/token/RANDOM` | a hash |
/// | `ID/certificate/COMMON_NAME` | `true` |
/// | `ID/policy`, `ID/token/policy` | the rules; a [mark][UserRecordNames#POLICY_MARK] that is never updated, so it arrives with the first rules even if those were replaced |
/// | `ID/token/expiry` | the [time][UserRecordNames#EXPIRY] at which all tokens of the user expire |
/// | `ID/origin/user`, and `ID/origin/REST` for `ID/REST` | the time of the write, a hash of the value, and the node |
final class UserRecords {
  static final String SPACE = UserRecordNames.SPACE;

  /// Limits the work of each change, which reads all records.
  private static final int RECORDS_MAX = 100_000;

  private static final String ENABLED = UserRecordNames.ENABLED;
  private static final String NAME = UserRecordNames.NAME;
  private static final String POLICY = UserRecordNames.POLICY;
  private static final String POLICY_MARK = UserRecordNames.POLICY_MARK;
  private static final String EXPIRY = UserRecordNames.EXPIRY;
  private static final String ORIGIN = UserRecordNames.ORIGIN;
  private static final String CREATION = "user";
  private static final int FINGERPRINT_CHARS = 32;
  private static final String ALL_TABLES = "all";
  private static final String READ = "read ";
  private static final String WRITE = "write ";
  private static final int TOKEN_ID_CHARS = 12;
  private static final Pattern VALID_NAME =
      Pattern.compile("[\\p{L}\\p{N}_][\\p{L}\\p{N}_.@-]{0,62}");

  private final SortedMap<String, String> records;

  private final String node;

  /// When and through which node a part of a user was last written.
  ///
  /// @param item `user` for the creation, a property such as `role`, or a credential
  /// @param time null, like `node`, if the release that wrote it recorded neither
  record Origin(String item, @Nullable String time, @Nullable String node) {}

  /// @param node identifies this node in the origins of its edits
  UserRecords(SortedMap<String, String> records, String node) {
    this.records = records;
    this.node = node;
  }

  /// Returns the ID by which operators refer to a token.
  static String idOf(TokenHash token) {
    return token.hex().substring(0, TOKEN_ID_CHARS);
  }

  /// Returns whether the cluster has ever had a user.
  boolean isEnabled() {
    return records.containsKey(ENABLED);
  }

  List<String> names() {
    return below(NAME).keySet().stream().map(key -> key.substring(NAME.length())).toList();
  }

  /// @throws IllegalArgumentException if there is no such user, or the records are incomplete or
  ///     invalid
  User user(String name) {
    String id = accountOf(name);
    String password = records.get(id + "password");
    String certificates = id + "certificate/";
    Role role = role(required(id + "role"));
    Grants grants = grants(required(id + "grants"));
    Policy policy = hasPolicy(id) ? Policy.parse(required(id + POLICY)) : null;
    if ((grants != null || policy != null) && role == Role.ADMIN) {
      role = Role.WRITE; // Concurrent changes can combine these. The narrower one wins.
    } else if (grants != null && role == Role.READ) {
      var tables = new ArrayList<>(grants.read());
      tables.addAll(grants.write());
      grants = new Grants(tables, List.of());
    }
    return new User(
        name,
        role,
        password == null ? List.of() : List.of(PasswordHash.parse(password)),
        tokens(id).values().stream().map(TokenHash::parse).toList(),
        below(certificates).keySet().stream()
            .map(key -> key.substring(certificates.length()))
            .toList(),
        Boolean.parseBoolean(records.get(id + "register")),
        grants,
        policy);
  }

  /// Returns when the tokens of a user expire, or null if they do not.
  @Nullable Instant expiry(String name) {
    String text = records.get(accountOf(name) + EXPIRY);
    try {
      return text == null ? null : Instant.parse(text);
    } catch (DateTimeParseException _) {
      return Instant.EPOCH;
    }
  }

  private boolean hasPolicy(String id) {
    return records.containsKey(id + POLICY_MARK) || records.containsKey(id + POLICY);
  }

  /// Returns a copy of the records that hold an account's tokens.
  private Map<String, String> tokens(String id) {
    var tokens = new TreeMap<>(below(id + "token/"));
    tokens.remove(id + POLICY_MARK);
    tokens.remove(id + EXPIRY);
    return tokens;
  }

  /// Returns the origin of a user, followed by those of its properties and credentials.
  List<Origin> origins(String name) {
    String id = accountOf(name);
    var origins = new ArrayList<>(List.of(origin(id, CREATION, CREATION, name)));
    below(id)
        .forEach((key, value) -> {
          String property = key.substring(id.length());
          if (!property.startsWith(ORIGIN) && !property.equals(POLICY_MARK)) {
            String item =
                property.startsWith("token/") && !property.equals(EXPIRY)
                    ? "token " + idOf(TokenHash.parse(value))
                    : property.replaceFirst("/", " ");
            origins.add(origin(id, property, item, value));
          }
        });
    return origins;
  }

  /// The hash reveals that an earlier release has changed the value, and left the origin as it was.
  private Origin origin(String id, String property, String item, String value) {
    String[] fields = records.getOrDefault(id + ORIGIN + property, "").split(" ", 3);
    return fields.length == 3 && fields[1].equals(idOf(TokenHash.of(value)))
        ? new Origin(item, fields[0], fields[2])
        : new Origin(item, null, null);
  }

  /// Keeps the origin of a value that is repeated, so that a script that runs again writes nothing.
  private void put(String id, String property, String value) {
    if (!value.equals(records.put(id + property, value))) {
      putOrigin(id, property, value);
    }
  }

  private void putOrigin(String id, String property, String value) {
    records.put(
        id + ORIGIN + property, Instant.now() + " " + idOf(TokenHash.of(value)) + " " + node);
  }

  private boolean delete(String id, String property) {
    records.remove(id + ORIGIN + property);
    return records.remove(id + property) != null;
  }

  /// Returns the records of a user that let a client log in, by a hash that no later record has.
  Map<String, String> fingerprints(String name) {
    var fingerprints = new HashMap<String, String>();
    if (records.containsKey(NAME + name)) {
      String id = accountOf(name);
      var keys = new ArrayList<>(tokens(id).keySet());
      keys.addAll(below(id + "certificate/").keySet());
      keys.addAll(List.of(NAME + name, id + "password"));
      keys.removeIf(key -> !records.containsKey(key));
      for (String key : keys) {
        String origin =
            key.startsWith(id) ? records.get(id + ORIGIN + key.substring(id.length())) : "";
        String unique = key + "\n" + records.get(key) + "\n" + origin;
        fingerprints.put(TokenHash.of(unique).hex().substring(0, FINGERPRINT_CHARS), key);
      }
    }
    return fingerprints;
  }

  /// Deletes the users and credentials that have one of these [#fingerprints].
  void removeRevoked(Set<String> revoked) {
    for (String name : revoked.isEmpty() ? List.<String>of() : names()) {
      fingerprints(name)
          .forEach((fingerprint, key) -> {
            if (revoked.contains(fingerprint)) {
              records.remove(key);
            }
          });
    }
  }

  void add(String name, UserRequest.Changes changes) {
    if (!VALID_NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "'" + name + "' is not a valid user name: use 1 to 63 letters, digits and _ . @ -");
    }
    if (records.containsKey(NAME + name)) {
      throw new IllegalArgumentException(
          "the user " + name + " exists; change it with `verdigris user set`, or add --or-update");
    }
    if (changes.role() == null) {
      throw new IllegalArgumentException("a new user needs a role: read, write or admin");
    }
    records.put(ENABLED, "true");
    records.put(NAME + name, UUID.randomUUID().toString());
    putOrigin(accountOf(name), CREATION, name);
    put(accountOf(name), "grants", ALL_TABLES);
    set(name, changes);
  }

  void set(String name, UserRequest.Changes changes) {
    String id = accountOf(name);
    setPermissions(id, changes);
    setPolicy(id, changes);
    if (changes.register() != null
        && changes.register() != Boolean.parseBoolean(records.get(id + "register"))) {
      put(id, "register", changes.register().toString());
    }
    if (changes.revoke() != null) {
      revoke(name, changes.revoke());
    }
    if (changes.token() != null) {
      addToken(id, TokenHash.parse(changes.token()).text());
    }
    if (changes.password() != null) {
      put(id, "password", PasswordHash.parse(changes.password()).text());
    }
    if (changes.certificate() != null) {
      put(id, "certificate/" + changes.certificate(), "true");
    }
    if (records.size() > RECORDS_MAX && changes.revoke() == null) {
      throw new IllegalArgumentException(
          "the limit of "
              + RECORDS_MAX
              + " user records is reached; remove unused users or tokens");
    }
  }

  /// Ignores an account that has lost its name, because two nodes have added the user concurrently.
  private void addToken(String id, String hash) {
    if (tokens(id).containsValue(hash)) {
      return;
    }
    if (records.containsValue(hash)
        && names().stream().anyMatch(name -> tokens(accountOf(name)).containsValue(hash))) {
      throw new IllegalArgumentException("a user already has this token");
    }
    put(id, "token/" + UUID.randomUUID(), hash);
  }

  /// Makes a user exactly as specified, or removes it. A user who already has just that token keeps
  /// the account, so that no node rejects the token in between.
  void replace(UserRequest.Replacement next) {
    String name = next.name();
    String token = next.token();
    String policy = next.policy();
    if (records.containsKey(NAME + name) && (policy == null || !hasOnlyToken(name, token))) {
      remove(name);
    }
    if (policy == null) {
      return;
    }
    boolean exists = records.containsKey(NAME + name);
    var changes =
        new UserRequest.Changes(
            "read",
            false,
            List.of(),
            List.of(),
            false,
            exists ? null : token,
            null,
            null,
            null,
            policy,
            false);
    if (exists) {
      set(name, changes);
    } else {
      add(name, changes);
    }
    if (next.expiry() == null) {
      delete(accountOf(name), EXPIRY);
    } else {
      put(accountOf(name), EXPIRY, next.expiry().toString());
    }
  }

  private boolean hasOnlyToken(String name, @Nullable String token) {
    String id = accountOf(name);
    return List.copyOf(tokens(id).values()).equals(Stream.ofNullable(token).toList())
        && !records.containsKey(id + "password")
        && below(id + "certificate/").isEmpty();
  }

  private void setPermissions(String id, UserRequest.Changes changes) {
    if (changes.role() != null) {
      put(id, "role", role(changes.role()).name().toLowerCase(Locale.ROOT));
    }
    if (changes.read() != null || changes.write() != null) {
      if (changes.allTables()) {
        throw new IllegalArgumentException("specify either all tables or a list of tables");
      }
      var lines = new ArrayList<String>();
      Objects.requireNonNullElse(changes.read(), List.of())
          .forEach(table -> lines.add(READ + table));
      Objects.requireNonNullElse(changes.write(), List.of())
          .forEach(table -> lines.add(WRITE + table));
      if (lines.stream().anyMatch(line -> line.chars().anyMatch(Character::isISOControl))) {
        throw new IllegalArgumentException("a table name must not contain control characters");
      }
      put(id, "grants", String.join("\n", lines));
    } else if (changes.allTables()) {
      put(id, "grants", ALL_TABLES);
    } else if (changes.role() == null) {
      return;
    }
    Grants grants = grants(required(id + "grants"));
    if (grants != null) {
      grants.checkRole(role(required(id + "role")));
    }
  }

  private void setPolicy(String id, UserRequest.Changes changes) {
    if (changes.policy() != null && changes.noPolicy()) {
      throw new IllegalArgumentException("specify either a policy or no policy");
    } else if (changes.policy() != null) {
      put(id, POLICY, Policy.parse(changes.policy()).text());
      records.put(id + POLICY_MARK, "policy");
    } else if (changes.noPolicy()) {
      delete(id, POLICY);
      delete(id, POLICY_MARK);
    }
    if ((changes.policy() != null || changes.role() != null)
        && hasPolicy(id)
        && role(required(id + "role")) == Role.ADMIN) {
      throw new IllegalArgumentException(
          "an admin can change the schema and cannot have a policy; use the role read or write");
    }
  }

  private void revoke(String name, String credential) {
    String id = accountOf(name);
    boolean wasRemoved = false;
    for (Map.Entry<String, String> token : tokens(id).entrySet()) {
      if (idOf(TokenHash.parse(token.getValue())).equals(credential)) {
        wasRemoved |= delete(id, token.getKey().substring(id.length()));
      }
    }
    if (!(wasRemoved
        || (credential.equals("password") && delete(id, "password"))
        || delete(id, "certificate/" + credential))) {
      throw new IllegalArgumentException(
          "the user " + name + " has no such credential; `verdigris user list` shows their IDs");
    }
  }

  void remove(String name) {
    below(accountOf(name)).clear();
    records.remove(NAME + name);
  }

  /// Returns the prefix of a user's records.
  private String accountOf(String name) {
    String id = records.get(NAME + name);
    if (id == null) {
      throw new IllegalArgumentException(
          "the cluster has no user " + name + "; `verdigris user list` shows the users");
    }
    return id + "/";
  }

  private String required(String key) {
    String value = records.get(key);
    if (value == null) {
      throw new IllegalArgumentException("the record " + key + " has not been replicated yet");
    }
    return value;
  }

  /// @param prefix ends with a slash, which `0` follows in ASCII
  private SortedMap<String, String> below(String prefix) {
    return records.subMap(prefix, prefix.substring(0, prefix.length() - 1) + "0");
  }

  private static Role role(String text) {
    return switch (text) {
      case "read" -> Role.READ;
      case "write" -> Role.WRITE;
      case "admin" -> Role.ADMIN;
      default ->
          throw new IllegalArgumentException(
              "'" + text + "' is not a role: use read, write or admin");
    };
  }

  private static @Nullable Grants grants(String text) {
    return text.equals(ALL_TABLES) ? null : new Grants(patterns(text, READ), patterns(text, WRITE));
  }

  private static List<String> patterns(String text, String kind) {
    return text.lines()
        .filter(line -> line.startsWith(kind))
        .map(line -> line.substring(kind.length()))
        .toList();
  }
}
