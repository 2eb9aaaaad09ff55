package dev.verdigris.logs;

import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// Maps the targets of a log filter to logger names.
///
/// A target is a package name (`http`, `dev.verdigris.http`), the name of the equivalent Corrosion
/// module (`corro_agent::api::public`), or the full name of any other logger.
final class Targets {
  private static final String ROOT_PACKAGE = "dev.verdigris";

  /// The logger for membership and sync events.
  private static final String CLUSTER = "verdigris.cluster";

  private static final List<String> ALL = List.of(ROOT_PACKAGE, CLUSTER);

  /// The server and the node library that it runs.
  private static final List<String> AGENT =
      List.of(ROOT_PACKAGE + ".agent", ROOT_PACKAGE + ".node");

  /// The targets that Verdigris defines.
  private static final Map<String, List<String>> VERDIGRIS_TARGETS =
      Map.ofEntries(
          Map.entry("verdigris", ALL),
          Map.entry(ROOT_PACKAGE, ALL),
          Map.entry("cluster", List.of(CLUSTER)),
          Map.entry("admin", List.of(ROOT_PACKAGE + ".admin")),
          Map.entry("agent", AGENT),
          Map.entry(ROOT_PACKAGE + ".agent", AGENT),
          Map.entry("consul", List.of(ROOT_PACKAGE + ".consul")),
          Map.entry("http", List.of(ROOT_PACKAGE + ".http")),
          Map.entry("live", List.of(ROOT_PACKAGE + ".live")),
          Map.entry("net", List.of(ROOT_PACKAGE + ".net")),
          Map.entry("sqlite", List.of(ROOT_PACKAGE + ".sqlite")),
          Map.entry("store", List.of(ROOT_PACKAGE + ".store")));

  /// The modules of Corrosion and of its dependencies, matched by prefix.
  private static final Map<String, List<String>> CORROSION_MODULES =
      Map.ofEntries(
          Map.entry("corro", ALL),
          Map.entry("corro_admin", List.of(ROOT_PACKAGE + ".admin")),
          Map.entry(
              "corro_agent::api::peer",
              List.of(CLUSTER, ROOT_PACKAGE + ".agent", ROOT_PACKAGE + ".node")),
          Map.entry("corro_agent::api::public", List.of(ROOT_PACKAGE + ".http")),
          Map.entry(
              "corro_agent::api::public::pubsub",
              List.of(ROOT_PACKAGE + ".http", ROOT_PACKAGE + ".live")),
          Map.entry("corro_agent::broadcast", List.of(CLUSTER)),
          Map.entry("corro_agent::transport", List.of(ROOT_PACKAGE + ".net")),
          Map.entry("corro_types::pubsub", List.of(ROOT_PACKAGE + ".live")),
          Map.entry("corro_types::schema", List.of(ROOT_PACKAGE + ".store")),
          Map.entry(
              "corro_types::sqlite", List.of(ROOT_PACKAGE + ".sqlite", ROOT_PACKAGE + ".store")),
          Map.entry("foca", List.of(CLUSTER)),
          Map.entry("quinn", List.of(ROOT_PACKAGE + ".net", "io.netty.handler.codec.quic")),
          Map.entry("rusqlite", List.of(ROOT_PACKAGE + ".sqlite")));

  private Targets() {}

  /// Returns whether `target` is known or qualified, as opposed to a bare word that may be a
  /// misspelled level.
  static boolean isKnown(String target) {
    return target.contains(".")
        || target.contains("::")
        || VERDIGRIS_TARGETS.containsKey(target)
        || !loggers(target).equals(List.of(target));
  }

  /// Returns the loggers that `target` selects. Each includes its descendants.
  static List<String> loggers(String target) {
    List<String> known = VERDIGRIS_TARGETS.get(target);
    return known != null
        ? known
        : CORROSION_MODULES.entrySet().stream()
            .filter(module -> target.startsWith(module.getKey()))
            .max(Comparator.comparingInt(module -> module.getKey().length()))
            .map(Map.Entry::getValue)
            .orElse(List.of(target.replace("::", ".")));
  }
}
