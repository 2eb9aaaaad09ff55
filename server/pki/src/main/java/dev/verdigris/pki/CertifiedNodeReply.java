package dev.verdigris.pki;

import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.text;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.FieldWriter;
import org.jspecify.annotations.Nullable;

/// One node in the reply to [PkiRequest.ListNodes].
public record CertifiedNodeReply(
    String name,
    String id,
    String address,
    String expires,
    boolean isRevoked,
    boolean isSigner,
    boolean isUnattended)
    implements AdminReply {
  public static CertifiedNodeReply fromJson(@Nullable Object json) {
    return new CertifiedNodeReply(
        text(json, "name"),
        text(json, "id"),
        text(json, "addr"),
        text(json, "expires"),
        flag(json, "revoked"),
        flag(json, "signer"),
        flag(json, "unattended"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("name", name);
    json.put("id", id);
    json.put("addr", address);
    json.put("expires", expires);
    json.put("revoked", isRevoked);
    json.put("signer", isSigner);
    json.put("unattended", isUnattended);
  }
}
