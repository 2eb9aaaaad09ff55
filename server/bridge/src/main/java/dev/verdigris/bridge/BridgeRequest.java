package dev.verdigris.bridge;

import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.RequestArguments;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The admin request `{"Bridge":{"action":ACTION,"name":NAME}}`.
///
/// @param action `status`, `held`, `release` or `discard`
/// @param name the bridge, which `status` ignores
public record BridgeRequest(String action, String name) implements AdminRequest {
  static @Nullable BridgeRequest fromJson(Object json) {
    RequestArguments arguments = RequestArguments.at(json, "Bridge");
    return arguments == null
        ? null
        : new BridgeRequest(arguments.text("action"), arguments.text("name"));
  }

  @Override
  public Object toJson() {
    return Map.of("Bridge", Map.of("action", action, "name", name));
  }
}
