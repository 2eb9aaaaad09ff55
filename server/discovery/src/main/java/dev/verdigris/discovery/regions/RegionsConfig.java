package dev.verdigris.discovery.regions;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The keys of `[discovery]` that concern regions.
///
/// @param services the lowercase names of the exported services; a final `*` matches any suffix
/// @param exportedMax the most instances in the summary of a service
/// @param lastKnownMax how long the instances of a silent region remain a last resort
/// @param wanAddress this node's address for other regions; null for its usual one
/// @param translatesWan whether lookups return the WAN addresses of other regions' instances
public record RegionsConfig(
    List<String> services,
    int exportedMax,
    Duration lastKnownMax,
    @Nullable String wanAddress,
    boolean translatesWan) {
  static final Duration LAST_KNOWN_DEFAULT = Duration.ofMinutes(10);

  public RegionsConfig(List<String> services, int exportedMax) {
    this(services, exportedMax, LAST_KNOWN_DEFAULT, null, false);
  }
}
