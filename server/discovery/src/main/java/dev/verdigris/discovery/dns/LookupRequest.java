package dev.verdigris.discovery.dns;

import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.JsonFields;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Request `{"Service":{"Lookup":{"message":"BASE64"}}}`: The response to a DNS query about the
/// catalog, in Base64, even if the node serves no DNS address.
///
/// @param message the query in Base64. The reply is the response in the same form
public record LookupRequest(String message) implements AdminRequest {
  @Override
  public Object toJson() {
    return Map.of("Service", Map.of("Lookup", Map.of("message", message)));
  }

  /// Returns the request that `json` encodes, or null if it encodes another.
  static @Nullable LookupRequest fromJson(Object json) {
    return JsonFields.at(json, "Service", "Lookup", "message") instanceof String message
        ? new LookupRequest(message)
        : null;
  }
}
