package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.list;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.textOrNull;

import dev.verdigris.consul.ConsulClient;
import java.io.IOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One of Consul's tokens.
///
/// @param secret null in the lists of older releases
/// @param expiry null if it does not expire
/// @param isLegacy whether it has rules of its own instead of policies
/// @param roles their IDs
record AclToken(
    String accessor,
    @Nullable String secret,
    @Nullable Instant expiry,
    boolean isLegacy,
    List<String> roles,
    AclGrants grants) {
  /// Replaces a secret in the responses to a token without `acl = "write"`.
  private static final String HIDDEN_SECRET = "<hidden>";

  static AclToken fromJson(@Nullable Object json) {
    String expiration = text(json, "ExpirationTime");
    return new AclToken(
        text(json, "AccessorID"),
        textOrNull(json, "SecretID"),
        expiration.isEmpty() || expiration.startsWith("0001-")
            ? null
            : OffsetDateTime.parse(expiration).toInstant(),
        flag(json, "Legacy") || !text(json, "Rules").isEmpty(),
        list(json, "Roles", each -> text(each, "ID")),
        AclGrants.fromJson(json));
  }

  /// @param accessor an accessor ID, or `self` for the client's own token
  static AclToken read(ConsulClient api, String accessor) throws IOException {
    return fromJson(api.get("acl/token/" + ConsulClient.encode(accessor)));
  }

  boolean isSecretHidden() {
    return HIDDEN_SECRET.equals(secret);
  }

  /// Omits the secret, so that it cannot reach a log.
  @Override
  public String toString() {
    return "AclToken[" + accessor + "]";
  }
}
