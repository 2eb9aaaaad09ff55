package dev.verdigris.crr.types;

import java.util.Set;

/// The tables of the discovery catalog whose rows a host publishes, and publishes again if they are lost.
/// Only their tombstones are collected by default.
public final class HostOwnedTables {
  private static final Set<String> NAMES =
      Set.of(
          "discovery_nodes",
          "discovery_services",
          "discovery_checks",
          "discovery_deregistrations",
          "discovery_exports",
          "discovery_detail_exports",
          "discovery_remote_services",
          "discovery_remote_details",
          "discovery_interests");

  private HostOwnedTables() {}

  public static boolean contains(String table) {
    return NAMES.contains(table);
  }
}
