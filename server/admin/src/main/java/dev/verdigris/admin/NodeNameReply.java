package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.text;

import org.jspecify.annotations.Nullable;

/// One node in the reply to [BasicCommand#NODE_NAMES].
public record NodeNameReply(String actorId, String name) implements AdminReply {
  public static NodeNameReply fromJson(@Nullable Object json) {
    return new NodeNameReply(text(json, "id"), text(json, "name"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("id", actorId);
    json.put("name", name);
  }
}
