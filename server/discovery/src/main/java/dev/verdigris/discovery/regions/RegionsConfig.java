package dev.verdigris.discovery.regions;

import java.util.List;

/// The keys of `[discovery]` that concern regions.
///
/// @param services the lowercase names of the exported services; a final `*` matches any suffix
/// @param exportedMax the most instances that are exported per service
public record RegionsConfig(List<String> services, int exportedMax) {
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
