package dev.verdigris.pki;

import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.numberOrNull;
import static dev.verdigris.admin.JsonFields.text;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.FieldWriter;
import org.jspecify.annotations.Nullable;

/// One token in the reply to [PkiRequest.ListTokens].
///
/// @param usesLeft null if the token is unlimited
public record JoinTokenReply(
    String id, String expires, @Nullable Long usesLeft, boolean replaces, boolean addsSigners)
    implements AdminReply {
  public static JoinTokenReply fromJson(@Nullable Object json) {
    return new JoinTokenReply(
        text(json, "id"),
        text(json, "expires"),
        numberOrNull(json, "uses_left"),
        flag(json, "replace"),
        flag(json, "signer"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("id", id);
    json.put("expires", expires);
    json.put("uses_left", usesLeft == null ? "unlimited" : usesLeft);
    json.put("replace", replaces);
    json.put("signer", addsSigners);
  }
}
