package dev.verdigris.agent.users;

import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.FieldWriter;
import dev.verdigris.admin.JsonFields;
import dev.verdigris.admin.RequestArguments;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An admin request in the group `User`. Requests contain hashes, never secrets.
public sealed interface UserRequest extends AdminRequest {
  /// Request `{"User":{"Add":{"name":"app","role":"write"}}}`: Creates a cluster user. Optional
  /// fields: `register`, the lists `read` and `write`, the hashes `token` and `password`, and
  /// `certificate`.
  record Add(String name, Changes changes) implements UserRequest {}

  /// Request `{"User":{"Set":{"name":"app"}}}`: Changes the fields that are given. Also accepts
  /// `"all_tables":true`, and `revoke` with the ID of a credential.
  ///
  /// Request `{"User":{"AddWithPolicy":{…}}}`, `{"User":{"SetWithPolicy":{…}}}`: Like `Add` and
  /// `Set`, with `"no_policy":true` or a `policy`: one line per rule, such as
  /// `service_prefix write blog-`, with the name URL-encoded.
  record Set(String name, Changes changes) implements UserRequest {}

  /// Request `{"User":{"Remove":{"name":"app"}}}`: Removes a cluster user.
  record Remove(String name) implements UserRequest {}

  /// Request `{"User":"List"}`: One
  /// `{name, source, role, register, read, write, password, password_salt, tokens, tokens_expire, certificates, policy, influences_all_services, changes}`
  /// for each user, without hashes. `password_salt` is absent without a password. `policy` lists
  /// rules in HCL, `influences_all_services` is a reason or null, and `changes` lists
  /// `{item, time, node}`.
  record ListUsers() implements UserRequest {}

  /// Request
  /// `{"User":{"Replace":{"users":[{"name":"app","policy":"","token":null,"expiry":null}]}}}`:
  /// Creates or replaces users who have only this policy and token hash, in one transaction. A null
  /// `policy` removes the user. `expiry` is an ISO 8601 time in UTC.
  record Replace(List<Replacement> users) implements UserRequest {}

  /// A user who has a policy, at most one token, and no tables.
  ///
  /// @param policy in its stored form; null to remove the user
  /// @param token a hash
  record Replacement(
      String name, @Nullable String policy, @Nullable String token, @Nullable Instant expiry) {
    public Object toJson() {
      return FieldWriter.object(this::writeTo);
    }

    private void writeTo(FieldWriter json) {
      json.put("name", name);
      json.put("policy", policy);
      json.put("token", token);
      json.put("expiry", expiry == null ? null : expiry.toString());
    }

    private static Replacement of(RequestArguments json) {
      String expiry = json.optional("expiry", String.class);
      return new Replacement(
          json.text("name"),
          json.optional("policy", String.class),
          json.optional("token", String.class),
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

    private Object toJson(String verb, String name) {
      return Map.of(command(verb), FieldWriter.object(json -> writeTo(json, name)));
    }

    private void writeTo(FieldWriter json, String name) {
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
    }

    private static Changes of(RequestArguments json) {
      return new Changes(
          json.optional("role", String.class),
          json.optional("register", Boolean.class),
          json.optionalTexts("read"),
          json.optionalTexts("write"),
          json.flag("all_tables"),
          json.optional("token", String.class),
          json.optional("password", String.class),
          json.optional("certificate", String.class),
          json.optional("revoke", String.class),
          json.optional("policy", String.class),
          json.flag("no_policy"));
    }
  }

  @Override
  default Object toJson() {
    return Map.of(
        "User",
        switch (this) {
          case Add(var name, var changes) -> changes.toJson("Add", name);
          case Set(var name, var changes) -> changes.toJson("Set", name);
          case Remove(var name) -> Map.of("Remove", Map.of("name", name));
          case ListUsers() -> "List";
          case Replace(var users) ->
              Map.of("Replace", Map.of("users", users.stream().map(Replacement::toJson).toList()));
        });
  }

  /// Returns the request that `json` encodes, or null if it encodes another.
  static @Nullable UserRequest fromJson(Object json) {
    if ("List".equals(JsonFields.at(json, "User"))) {
      return new ListUsers();
    }
    RequestArguments.Command command = RequestArguments.Command.in(json, "User");
    if (command == null) {
      return null;
    }
    RequestArguments fields = command.arguments();
    String name = fields.asText("name");
    return switch (command.name()) {
      case "Add", "AddWithPolicy" -> new Add(name, Changes.of(fields));
      case "Set", "SetWithPolicy" -> new Set(name, Changes.of(fields));
      case "Remove" -> new Remove(name);
      case "Replace" ->
          new Replace(
              JsonFields.objects(fields.get("users")).stream()
                  .map(RequestArguments::new)
                  .map(Replacement::of)
                  .toList());
      default -> null;
    };
  }
}
