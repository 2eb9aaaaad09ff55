package dev.verdigris.logs;

import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// Maps the targets of a log filter to logger names.
///
/// A target is a package name (`http`, `dev.verdigris.http`), the name of the equivalent Corrosion
/// module (`corro_agent::api::public`), or the full name of any other logger.
final class Targets {
  private static final String OURS = "dev.verdigris";

  /// The logger for membership and sync events.
  private static final String CLUSTER = "verdigris.cluster";

  private static final List<String> ALL = List.of(OURS, CLUSTER);

  /// The server and the node library that it runs.
  private static final List<String> AGENT = List.of(OURS + ".agent", OURS + ".node");

  /// The targets that Verdigris defines.
  private static final Map<String, List<String>> PARTS =
      Map.ofEntries(
          Map.entry("verdigris", ALL),
          Map.entry(OURS, ALL),
          Map.entry("cluster", List.of(CLUSTER)),
          Map.entry("admin", List.of(OURS + ".admin")),
          Map.entry("agent", AGENT),
          Map.entry(OURS + ".agent", AGENT),
          Map.entry("consul", List.of(OURS + ".consul")),
          Map.entry("http", List.of(OURS + ".http")),
          Map.entry("live", List.of(OURS + ".live")),
          Map.entry("net", List.of(OURS + ".net")),
          Map.entry("sqlite", List.of(OURS + ".sqlite")),
          Map.entry("store", List.of(OURS + ".store")));

  /// The modules of Corrosion and of its dependencies, matched by prefix.
  private static final Map<String, List<String>> MODULES =
      Map.ofEntries(
          Map.entry("corro", ALL),
          Map.entry("corro_admin", List.of(OURS + ".admin")),
          Map.entry("corro_agent::api::peer", List.of(CLUSTER, OURS + ".agent", OURS + ".node")),
          Map.entry("corro_agent::api::public", List.of(OURS + ".http")),
          Map.entry("corro_agent::api::public::pubsub", List.of(OURS + ".http", OURS + ".live")),
          Map.entry("corro_agent::broadcast", List.of(CLUSTER)),
          Map.entry("corro_agent::transport", List.of(OURS + ".net")),
          Map.entry("corro_types::pubsub", List.of(OURS + ".live")),
          Map.entry("corro_types::schema", List.of(OURS + ".store")),
          Map.entry("corro_types::sqlite", List.of(OURS + ".sqlite", OURS + ".store")),
          Map.entry("foca", List.of(CLUSTER)),
          Map.entry("quinn", List.of(OURS + ".net", "io.netty.handler.codec.quic")),
          Map.entry("rusqlite", List.of(OURS + ".sqlite")));

  private Targets() {}

  /// Returns whether `target` is known or qualified, as opposed to a bare word that may be a
  /// misspelled level.
  static boolean isKnown(String target) {
    return target.contains(".")
        || target.contains("::")
        || PARTS.containsKey(target)
        || !loggers(target).equals(List.of(target));
  }

  /// Returns the loggers that `target` selects. Each includes its descendants.
  static List<String> loggers(String target) {
    List<String> part = PARTS.get(target);
    return part != null
        ? part
        : MODULES.entrySet().stream()
            .filter(module -> target.startsWith(module.getKey()))
            .max(Comparator.comparingInt(module -> module.getKey().length()))
            .map(Map.Entry::getValue)
            .orElse(List.of(target.replace("::", ".")));
  }
}
