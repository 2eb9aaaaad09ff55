package dev.verdigris.pki;

import dev.verdigris.admin.AdminRequest;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The admin requests in the group `Pki`.
public sealed interface PkiRequest extends AdminRequest {
  /// The reply is the token's text.
  record CreateToken(long lifetimeSeconds, long uses) implements PkiRequest {}

  record ListTokens() implements PkiRequest {}

  record RevokeToken(String id) implements PkiRequest {}

  record ListNodes() implements PkiRequest {}

  record RevokeNode(String nameOrId) implements PkiRequest {}

  /// Renews the certificate of the node that receives the request.
  record Renew() implements PkiRequest {}

  @Override
  default Object toJson() {
    return Map.of(
        "Pki",
        switch (this) {
          case CreateToken(long seconds, long uses) ->
              Map.of("CreateToken", Map.of("ttl_secs", seconds, "uses", uses));
          case ListTokens _ -> "ListTokens";
          case RevokeToken(String id) -> Map.of("RevokeToken", id);
          case ListNodes _ -> "ListNodes";
          case RevokeNode(String nameOrId) -> Map.of("RevokeNode", nameOrId);
          case Renew _ -> "Renew";
        });
  }

  /// Returns null if `json` is another request, or has an argument of the wrong type.
  static @Nullable PkiRequest fromJson(Object json) {
    Object body = json instanceof Map<?, ?> groups ? groups.get("Pki") : null;
    if (!(body instanceof Map<?, ?> request)) {
      return Stream.<PkiRequest>of(new ListTokens(), new ListNodes(), new Renew())
          .filter(each -> each.toJson().equals(json))
          .findAny()
          .orElse(null);
    }
    if (request.get("CreateToken") instanceof Map<?, ?> limits
        && limits.get("ttl_secs") instanceof Number seconds
        && limits.get("uses") instanceof Number uses) {
      return new CreateToken(seconds.longValue(), uses.longValue());
    }
    if (request.get("RevokeToken") instanceof String id) {
      return new RevokeToken(id);
    }
    return request.get("RevokeNode") instanceof String node ? new RevokeNode(node) : null;
  }
}
