package dev.verdigris.discovery.admin;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.FieldWriter;
import dev.verdigris.admin.JsonFields;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Request `{"Kv":{"Deleted":{"key":K,"recurse":true}}}`, `{"Kv":{"Recover":{…}}}`: Lists or
/// [recovers deleted keys](../guides/kv.md#recover-deleted-keys), and sends
/// `{key, deleted_at, at_limit}` for each. `at_limit` is true if the size limit may have removed
/// other keys of that deletion. Optional: `since`, in Unix milliseconds.
///
/// Request `{"Kv":{"Erase":{"key":K,"recurse":false}}}`:
/// [Erases the value of a deleted key](../guides/kv.md#erase-a-leaked-secret) on all nodes. Sends
/// the same reply if this node had the value.
///
/// See [Reply].
///
/// @param since only keys that were deleted at or after this time are selected
public record DeletedKeysRequest(
    Action action, String key, boolean isPrefix, @Nullable Instant since) implements AdminRequest {
  private static final String GROUP = "Kv";

  public enum Action {
    LIST("Deleted"),
    RECOVER("Recover"),
    /// Applies to one key, and replies with its entry if this node had one.
    ERASE("Erase");

    private final String wireName;

    Action(String wireName) {
      this.wireName = wireName;
    }
  }

  /// A key that is deleted, or has been recovered or erased.
  ///
  /// @param isAtLimit whether the size limit may have removed other keys of the same deletion
  public record Reply(String key, Instant deletedAt, boolean isAtLimit) implements AdminReply {
    public static Reply fromJson(@Nullable Object json) {
      return new Reply(
          JsonFields.text(json, "key"),
          Instant.parse(JsonFields.text(json, "deleted_at")),
          JsonFields.flag(json, "at_limit"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("at_limit", isAtLimit);
      json.put("deleted_at", deletedAt.toString());
      json.put("key", key);
    }
  }

  @Override
  public Object toJson() {
    return Map.of(GROUP, Map.of(action.wireName, FieldWriter.object(this::writeArguments)));
  }

  private void writeArguments(FieldWriter json) {
    json.put("key", key);
    json.put("recurse", isPrefix);
    json.putIfPresent("since", since == null ? null : since.toEpochMilli());
  }

  /// An unknown or mistyped argument is rejected, since ignoring it would write more than intended.
  public static @Nullable DeletedKeysRequest fromJson(Object json) {
    for (Action action : Action.values()) {
      Object arguments = JsonFields.at(json, GROUP, action.wireName);
      var request =
          new DeletedKeysRequest(
              action,
              JsonFields.text(arguments, "key"),
              JsonFields.flag(arguments, "recurse"),
              JsonFields.at(arguments, "since") instanceof Long millis
                  ? Instant.ofEpochMilli(millis)
                  : null);
      if (request.toJson().equals(json)) {
        return request;
      }
    }
    return null;
  }
}
