package dev.verdigris.pki;

import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.list;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.texts;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.FieldWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The reply to [PkiRequest.Status].
///
/// @param behind the nodes that still use a previous CA
/// @param unreported the addresses of the members that have not reported a certificate
public record CaStatusReply(
    String name,
    String expires,
    boolean isRotating,
    boolean hasCaKey,
    List<Node> signers,
    List<Node> behind,
    List<String> unreported)
    implements AdminReply {
  public static CaStatusReply fromJson(@Nullable Object json) {
    return new CaStatusReply(
        text(json, "ca"),
        text(json, "expires"),
        flag(json, "rotating"),
        flag(json, "has_ca_key"),
        list(json, "signers", Node::fromJson),
        list(json, "behind", Node::fromJson),
        texts(json, "unreported"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("ca", name);
    json.put("expires", expires);
    json.put("rotating", isRotating);
    json.put("has_ca_key", hasCaKey);
    json.put("signers", signers);
    json.put("behind", behind);
    json.put("unreported", unreported);
  }

  public record Node(String name, boolean isUp) implements AdminReply {
    public static Node fromJson(@Nullable Object json) {
      return new Node(text(json, "name"), flag(json, "up"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("name", name);
      json.put("up", isUp);
    }
  }
}
