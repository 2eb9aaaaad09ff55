package dev.verdigris.agent.users;

import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.list;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.textOrNull;
import static dev.verdigris.admin.JsonFields.texts;
import static dev.verdigris.admin.JsonFields.textsOrNull;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.FieldWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One user in the reply to [UserRequest.ListUsers].
///
/// @param read null, like `write`, if the role applies to all tables
/// @param passwordSalt in Base64, as every client gets it at a login; null without a password
/// @param tokens their IDs
/// @param policy its rules in HCL; null if the user has none
/// @param influenceOnAllServices why the user can influence every service, or null
public record UserReply(
    String name,
    String source,
    String role,
    boolean mayRegister,
    @Nullable List<String> read,
    @Nullable List<String> write,
    boolean hasPassword,
    @Nullable String passwordSalt,
    List<String> tokens,
    @Nullable String tokensExpire,
    List<String> certificates,
    @Nullable List<String> policy,
    @Nullable String influenceOnAllServices,
    List<Change> changes)
    implements AdminReply {
  public static UserReply fromJson(@Nullable Object json) {
    return new UserReply(
        text(json, "name"),
        text(json, "source"),
        text(json, "role"),
        flag(json, "register"),
        textsOrNull(json, "read"),
        textsOrNull(json, "write"),
        flag(json, "password"),
        textOrNull(json, "password_salt"),
        texts(json, "tokens"),
        textOrNull(json, "tokens_expire"),
        texts(json, "certificates"),
        textsOrNull(json, "policy"),
        textOrNull(json, "influences_all_services"),
        list(json, "changes", Change::fromJson));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("name", name);
    json.put("source", source);
    json.put("role", role);
    json.put("register", mayRegister);
    json.put("read", read);
    json.put("write", write);
    json.put("password", hasPassword);
    json.putIfPresent("password_salt", passwordSalt);
    json.put("tokens", tokens);
    json.put("tokens_expire", tokensExpire);
    json.put("certificates", certificates);
    json.put("policy", policy);
    json.put("influences_all_services", influenceOnAllServices);
    json.put("changes", changes);
  }

  /// When and through which node a part of the user was written, if that is known.
  public record Change(String item, @Nullable String time, @Nullable String node)
      implements AdminReply {
    public static Change fromJson(@Nullable Object json) {
      return new Change(text(json, "item"), textOrNull(json, "time"), textOrNull(json, "node"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("item", item);
      json.put("time", time);
      json.put("node", node);
    }
  }
}
