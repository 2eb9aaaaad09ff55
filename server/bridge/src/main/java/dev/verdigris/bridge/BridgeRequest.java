package dev.verdigris.bridge;

import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.RequestArguments;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Request `{"Bridge":{"action":"status"}}`: `{region, state, reason, regions, bridges}`. `regions`
/// has the rows of `bridge_regions`, and each bridge is
/// `{name, direction, table, status, reason, rows, held}`.
///
/// Request `{"Bridge":{"action":"held","name":BRIDGE}}`: One `{change, row}` for each held or
/// discarded change. `change` is `insert`, `update` or `delete`, and `row` is an object with the
/// query's columns.
///
/// Request `{"Bridge":{"action":"release","name":BRIDGE}}`,
/// `{"Bridge":{"action":"discard","name":BRIDGE}}`: A line with the number of changes.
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
