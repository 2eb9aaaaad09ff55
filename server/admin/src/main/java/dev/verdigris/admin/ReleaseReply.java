package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.text;

import org.jspecify.annotations.Nullable;

/// The reply to [BasicCommand#VERSION].
public record ReleaseReply(String version) implements AdminReply {
  public static ReleaseReply fromJson(@Nullable Object json) {
    return new ReleaseReply(text(json, "version"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("version", version);
  }
}
