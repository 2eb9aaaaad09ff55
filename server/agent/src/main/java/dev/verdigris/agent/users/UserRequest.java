package dev.verdigris.agent.users;

import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.JsonFields;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An admin request in the group `User`. Requests contain hashes, never secrets.
public sealed interface UserRequest extends AdminRequest {
  /// Creates a user.
  record Add(String name, Changes changes) implements UserRequest {}

  /// Changes an existing user.
  record Set(String name, Changes changes) implements UserRequest {}

  record Remove(String name) implements UserRequest {}

  record ListUsers() implements UserRequest {}

  /// Creates, replaces and removes users in one transaction.
  record Replace(List<Replacement> users) implements UserRequest {}

  /// A user who has a policy, at most one token, and no tables.
  ///
  /// @param policy in its stored form; null to remove the user
  /// @param token a hash
  record Replacement(
      String name, @Nullable String policy, @Nullable String token, @Nullable Instant expiry) {
    public Map<String, @Nullable Object> toJson() {
      var json = new LinkedHashMap<String, @Nullable Object>();
      json.put("name", name);
      json.put("policy", policy);
      json.put("token", token);
      json.put("expiry", expiry == null ? null : expiry.toString());
      return json;
    }

    private static Replacement of(Map<?, ?> json) {
      String expiry = Changes.field(json, "expiry", String.class);
      return new Replacement(
          JsonFields.text(json, "name"),
          Changes.field(json, "policy", String.class),
          Changes.field(json, "token", String.class),
          expiry == null ? null : Instant.parse(expiry));
    }
  }

  /// What to change about a user. A null component changes nothing.
  ///
  /// @param read with `write`, replaces all grants if either is not null
  /// @param allTables whether to remove all grants, so that the role applies to all tables
  /// @param token the hash of a token to add
  /// @param password the hash of a password, which replaces the current one
  /// @param certificate the common name of a client certificate to add
  /// @param revoke the ID of a credential to remove
  /// @param policy the [stored form][dev.verdigris.access.Policy#text] of a policy, which replaces the current one
  /// @param noPolicy whether to remove the policy
  record Changes(
      @Nullable String role,
      @Nullable Boolean register,
      @Nullable List<String> read,
      @Nullable List<String> write,
      boolean allTables,
      @Nullable String token,
      @Nullable String password,
      @Nullable String certificate,
      @Nullable String revoke,
      @Nullable String policy,
      boolean noPolicy) {
    /// Creates changes that leave the policy as it is.
    public Changes(
        @Nullable String role,
        @Nullable Boolean register,
        @Nullable List<String> read,
        @Nullable List<String> write,
        boolean allTables,
        @Nullable String token,
        @Nullable String password,
        @Nullable String certificate,
        @Nullable String revoke) {
      this(
          role,
          register,
          read,
          write,
          allTables,
          token,
          password,
          certificate,
          revoke,
          null,
          false);
    }

    /// The command may be newer than the running node. One without policies would ignore their
    /// fields and grant too much, but rejects a request that it does not know.
    private String command(String verb) {
      return policy == null && !noPolicy ? verb : verb + "WithPolicy";
    }

    private Map<String, @Nullable Object> toJson(String name) {
      var json = new LinkedHashMap<String, @Nullable Object>();
      json.put("name", name);
      json.put("role", role);
      json.put("register", register);
      json.put("read", read);
      json.put("write", write);
      json.put("all_tables", allTables);
      json.put("token", token);
      json.put("password", password);
      json.put("certificate", certificate);
      json.put("revoke", revoke);
      json.put("policy", policy);
      json.put("no_policy", noPolicy);
      return json;
    }

    private static Changes of(Map<?, ?> json) {
      return new Changes(
          field(json, "role", String.class),
          field(json, "register", Boolean.class),
          strings(json, "read"),
          strings(json, "write"),
          Boolean.TRUE.equals(field(json, "all_tables", Boolean.class)),
          field(json, "token", String.class),
          field(json, "password", String.class),
          field(json, "certificate", String.class),
          field(json, "revoke", String.class),
          field(json, "policy", String.class),
          Boolean.TRUE.equals(field(json, "no_policy", Boolean.class)));
    }

    private static @Nullable List<String> strings(Map<?, ?> json, String key) {
      List<?> list = field(json, key, List.class);
      return list == null ? null : list.stream().map(String::valueOf).toList();
    }

    /// Ignoring a malformed field could create a user without the intended limits.
    private static <T> @Nullable T field(Map<?, ?> json, String key, Class<T> type) {
      Object value = json.get(key);
      if (value != null && !type.isInstance(value)) {
        throw new IllegalArgumentException(
            "the field " + key + " must be a " + type.getSimpleName());
      }
      return type.cast(value);
    }
  }

  @Override
  default Object toJson() {
    return Map.of(
        "User",
        switch (this) {
          case Add(var name, var changes) -> Map.of(changes.command("Add"), changes.toJson(name));
          case Set(var name, var changes) -> Map.of(changes.command("Set"), changes.toJson(name));
          case Remove(var name) -> Map.of("Remove", Map.of("name", name));
          case ListUsers() -> "List";
          case Replace(var users) ->
              Map.of("Replace", Map.of("users", users.stream().map(Replacement::toJson).toList()));
        });
  }

  /// Returns the request that `json` encodes, or null if it encodes another.
  static @Nullable UserRequest fromJson(Object json) {
    Object command = json instanceof Map<?, ?> request ? request.get("User") : null;
    if ("List".equals(command)) {
      return new ListUsers();
    }
    if (!(command instanceof Map<?, ?> named
        && named.size() == 1
        && named.values().iterator().next() instanceof Map<?, ?> fields)) {
      return null;
    }
    String name = Objects.toString(fields.get("name"), "");
    return switch (String.valueOf(named.keySet().iterator().next())) {
      case "Add", "AddWithPolicy" -> new Add(name, Changes.of(fields));
      case "Set", "SetWithPolicy" -> new Set(name, Changes.of(fields));
      case "Remove" -> new Remove(name);
      case "Replace" ->
          new Replace(
              JsonFields.objects(fields.get("users")).stream().map(Replacement::of).toList());
      default -> null;
    };
  }
}
