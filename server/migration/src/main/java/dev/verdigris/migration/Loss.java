package dev.verdigris.migration;

import java.util.Locale;

/// Something that clients would notice about a move. The operator accepts it by its name.
///
/// @param name the label of its kind, which for a setting is followed by the setting's name
public record Loss(Kind kind, String name, String description) {
  public static final String SETTING_PREFIX = "setting:";

  public enum Kind {
    // Of the datacenter.
    SKIPPED_ITEMS,
    VAULT,
    SESSIONS,
    AUTH_METHODS,
    MESH,
    PEERING,
    NAMESPACES,
    EVENTS,
    UNCHECKED,
    // Of the agent.
    SETTING,
    DEFINITIONS,
    WATCHES,
    HTTPS,
    UNIX_SOCKET,
    RESPONSE_HEADERS,
    CHECK_TLS,
    ALT_DOMAIN,
    PRIVILEGED_PORT,
    REMOTE_RECURSION,
    // These would admit a client that Consul rejects.
    WRITE_NETWORKS,
    BLOCKED_ENDPOINTS,
    TLS_VERSIONS,
    KEY_LISTING,
    DNS_ACLS,
    ANONYMOUS_ACCESS,
    // Of the moment of a take-over.
    SERVER_IN_USE,
    CONFLICTS,
    CHECK_RESULTS,
    DATACENTERS,
    DIFFERENCES,
    UNPUBLISHED;

    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    Loss of(String description) {
      return new Loss(this, label(), description);
    }
  }

  /// The name needs no quotes in a shell, and has no comma.
  static Loss ofSetting(String setting, String description) {
    return new Loss(
        Kind.SETTING, SETTING_PREFIX + setting.replaceAll("[^\\w.-]", "_"), description);
  }

  @Override
  public String toString() {
    return description + " [" + name + "]";
  }
}
