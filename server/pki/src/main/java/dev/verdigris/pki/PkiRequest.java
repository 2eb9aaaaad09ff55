package dev.verdigris.pki;

import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.RequestArguments;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The admin requests in the group `Pki`.
public sealed interface PkiRequest extends AdminRequest {
  /// Request `{"Pki":{"CreateToken":{"ttl_secs":N,"uses":N}}}`: The new join token, as a string.
  /// `uses` may be `"unlimited"`. Optional: `replace` and `signer` (booleans), and `authority` (the
  /// CA's key).
  record CreateToken(TokenLimits limits, Authority authority) implements PkiRequest {}

  /// Request `{"Pki":"ListTokens"}`: For each usable token,
  /// `{id, expires, uses_left, replace, signer}`.
  record ListTokens() implements PkiRequest {}

  /// Request `{"Pki":{"RevokeToken":"ID"}}`: Makes the token unusable.
  record RevokeToken(String id) implements PkiRequest {}

  /// Request `{"Pki":"ListNodes"}`: For each node with an unexpired certificate,
  /// `{name, id, addr, expires, revoked, signer, unattended}`.
  record ListNodes() implements PkiRequest {}

  /// Request `{"Pki":{"RevokeNode":"NAME"}}`:
  /// [Revokes](../operations/certificates.md#revoke-a-node) the nodes with this name or ID.
  record RevokeNode(String nameOrId) implements PkiRequest {}

  /// Request `{"Pki":"Renew"}`: Replaces this node's key and certificate.
  record Renew() implements PkiRequest {}

  /// Request `{"Pki":{"AddSigner":"AUTHORITY"}}`: Makes this node a signer.
  record AddSigner(Authority authority) implements PkiRequest {}

  /// Request `{"Pki":{"Rotate":"AUTHORITY"}}`: Starts to
  /// [replace the CA](../operations/certificates.md#replace-the-ca).
  record Rotate(Authority authority) implements PkiRequest {}

  /// Request `{"Pki":"Status"}`:
  /// `{ca, expires, rotating, has_ca_key, signers, behind, unreported}`. `signers` and `behind`
  /// list `{name, up}`. `unreported` has the addresses of members that have not reported a
  /// certificate.
  record Status() implements PkiRequest {}

  /// What permits a request that adds signers or replaces the CA.
  ///
  /// @param secret a signer token, the root's key as PKCS #8 in Base64, or empty for the key in the
  ///     node's directory
  record Authority(String secret) {
    @Override
    public String toString() {
      return "Authority";
    }
  }

  @Override
  default Object toJson() {
    return Map.of(
        "Pki",
        switch (this) {
          case CreateToken(TokenLimits limits, Authority authority) ->
              Map.of(
                  "CreateToken",
                  Map.of(
                      "ttl_secs", limits.lifetime().toSeconds(),
                      "uses", limits.uses() == TokenLimits.UNLIMITED ? "unlimited" : limits.uses(),
                      "replace", limits.replaces(),
                      "signer", limits.addsSigners(),
                      "authority", authority.secret()));
          case ListTokens _ -> "ListTokens";
          case RevokeToken(String id) -> Map.of("RevokeToken", id);
          case ListNodes _ -> "ListNodes";
          case RevokeNode(String nameOrId) -> Map.of("RevokeNode", nameOrId);
          case Renew _ -> "Renew";
          case AddSigner(Authority authority) -> Map.of("AddSigner", authority.secret());
          case Rotate(Authority authority) -> Map.of("Rotate", authority.secret());
          case Status _ -> "Status";
        });
  }

  /// Returns null if `json` is another request, or has an invalid argument.
  static @Nullable PkiRequest fromJson(Object json) {
    RequestArguments request = RequestArguments.at(json, "Pki");
    if (request == null) {
      return Stream.<PkiRequest>of(new ListTokens(), new ListNodes(), new Renew(), new Status())
          .filter(each -> each.toJson().equals(json))
          .findAny()
          .orElse(null);
    }
    RequestArguments token = RequestArguments.at(json, "Pki", "CreateToken");
    if (token != null) {
      return createToken(token);
    }
    if (request.get("RevokeToken") instanceof String id) {
      return new RevokeToken(id);
    }
    if (request.get("AddSigner") instanceof String secret) {
      return new AddSigner(new Authority(secret));
    }
    if (request.get("Rotate") instanceof String secret) {
      return new Rotate(new Authority(secret));
    }
    return request.get("RevokeNode") instanceof String node ? new RevokeNode(node) : null;
  }

  private static @Nullable PkiRequest createToken(RequestArguments token) {
    Object count =
        "unlimited".equals(token.get("uses")) ? (Object) TokenLimits.UNLIMITED : token.get("uses");
    if (!(token.get("ttl_secs") instanceof Number seconds && count instanceof Number uses)) {
      return null;
    }
    try {
      return new CreateToken(
          new TokenLimits(
              Duration.ofSeconds(seconds.longValue()),
              uses.longValue(),
              Boolean.TRUE.equals(token.get("replace")),
              Boolean.TRUE.equals(token.get("signer"))),
          new Authority(token.get("authority") instanceof String secret ? secret : ""));
    } catch (IllegalArgumentException _) {
      return null;
    }
  }
}
