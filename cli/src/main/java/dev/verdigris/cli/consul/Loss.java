package dev.verdigris.cli.consul;

import java.util.Locale;

/// Something that clients would notice about a move. The operator accepts it by the name of its kind.
record Loss(Kind kind, String description) {
  enum Kind {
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
    DIFFERENCES,
    UNPUBLISHED;

    String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    Loss of(String description) {
      return new Loss(this, description);
    }
  }

  @Override
  public String toString() {
    return description + " [" + kind.label() + "]";
  }
}
