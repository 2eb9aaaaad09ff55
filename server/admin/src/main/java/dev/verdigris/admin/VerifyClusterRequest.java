package dev.verdigris.admin;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Compares a node's tables with those of all members. The replies are objects with the key
/// `progress`, followed by the report.
///
/// @param table the only table to compare, or null for all
/// @param repair whether to repair the rows whose right state is known
public record VerifyClusterRequest(@Nullable String table, boolean repair) implements AdminRequest {
  @Override
  public Object toJson() {
    var arguments = new LinkedHashMap<String, @Nullable Object>();
    arguments.put("table", table);
    arguments.put("repair", repair);
    return Map.of("Cluster", Map.of("Verify", arguments));
  }

  /// Returns null if `json` is another request, or has an argument of the wrong type.
  public static @Nullable VerifyClusterRequest fromJson(Object json) {
    if (!(JsonFields.at(json, "Cluster", "Verify") instanceof Map<?, ?> arguments)) {
      return null;
    }
    Object table = arguments.get("table");
    Object repair = arguments.get("repair");
    return (table == null || table instanceof String)
            && (repair == null || repair instanceof Boolean)
        ? new VerifyClusterRequest((String) table, Boolean.TRUE.equals(repair))
        : null;
  }
}
