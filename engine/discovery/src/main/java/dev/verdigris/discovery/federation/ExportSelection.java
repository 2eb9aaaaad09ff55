package dev.verdigris.discovery.federation;

import java.util.List;

/// What a gateway exports.
///
/// @param services the lowercase names of the exported services; a final `*` matches any suffix
/// @param summaryMax the most instances in a [Summary]
public record ExportSelection(List<String> services, int summaryMax) {
  boolean exports(String service) {
    for (String each : services) {
      if (each.endsWith("*")
          ? service.regionMatches(0, each, 0, each.length() - 1)
          : service.equals(each)) {
        return true;
      }
    }
    return false;
  }
}
