package dev.verdigris.node.status;

import java.util.Locale;

/// The kinds of problem that a node reports, most severe first. Programs and alert rules depend on
/// the [codes][#code], so a constant is never renamed.
public enum ProblemCode {
  /// SQLite found a damaged page in the database file.
  CORRUPT_DATABASE(true),
  /// This node's rows differ from a peer's although both have applied the same versions.
  DIVERGENCE(true),
  /// The disk rejects commits or checkpoints.
  DISK_FAILING(true),
  /// The writer has not finished its current job for a long time.
  WRITER_STALLED(true),
  /// The event loop has not responded for a long time.
  EVENT_LOOP_STALLED(true),
  /// This node's certificate was revoked or has expired, so peers reject it.
  CERTIFICATE_INVALID(true),
  /// This node is missing a transaction, because it has too little memory to receive one of its rows.
  ROW_TOO_LARGE(true),
  /// A server component cannot do its work.
  COMPONENT_FAILING(true),
  /// So many remote transactions are parked that further ones are rejected.
  CHANGES_REJECTED(true),
  /// This node lacks deletions whose tombstones a peer has collected, so that peer rejects its changes.
  STALE(true),

  /// Another node runs with this node's actor ID.
  DUPLICATE_ACTOR(false),
  /// Remote transactions are stored but cannot be applied.
  PARKED_VERSIONS(false),
  /// This node cannot apply the cluster's definition of a table, or its triggers do not fit it. All
  /// nodes often have the same triggers, so this must not take a node out of service.
  SCHEMA_MISMATCH(false),
  /// Past tables or columns use 80 % of a limit.
  LIMIT_NEAR(false),

  /// The disk that holds the database has little free space.
  DISK_NEARLY_FULL(false),
  /// A certificate that a listener presents or trusts expires soon, or has expired. The certificates of
  /// all nodes often expire together, so this must not take a node out of service.
  CERTIFICATE_EXPIRING(false),
  /// No signer is up, or none renews this node's certificate.
  NO_SIGNER(false),
  /// Another live node has this node's name in the discovery catalog.
  DUPLICATE_NODE_NAME(false),
  /// A file with service definitions cannot be applied.
  INVALID_SERVICE_FILE(false),

  /// A listener waits for an address that this host does not have.
  ADDRESS_UNAVAILABLE(false),

  /// The mirror cannot read its Consul agent, or this node cannot publish instances in Consul.
  CONSUL_FAILING(false),

  /// The query of a DNS zone fails, so the zone is not served.
  DNS_ZONE_FAILING(false),

  /// A server in `discovery.dns_recursors` does not respond.
  DNS_RECURSOR_FAILING(false),

  /// A query that defines services has no result, so lookups of those services fail.
  SQL_SERVICES_FAILING(false),

  /// A template's file, or the program that loads it, is out of date.
  TEMPLATE_FAILING(false),

  /// Services of another region are skipped, or the tables for regions cannot be used.
  REGIONS_INCOMPLETE(false),

  /// The circuit breaker of a bridge between regions holds changes back.
  BRIDGE_PAUSED(false),

  /// This gateway cannot run a bridge, or cannot copy some of its rows.
  BRIDGE_FAILING(false),

  /// This region has gateways, and none of them is running.
  NO_GATEWAY(false),

  /// This node has no peers, and a signer has another cluster ID, as after a missed rollback.
  CLUSTER_ID_MISMATCH(false),

  /// A live member runs a release that is older than the previous one.
  OUTDATED_PEER(false),

  /// This node can connect to peers that cannot connect to it.
  INBOUND_BLOCKED(false),

  /// Peers respond only over TCP, because UDP packets to or from them are dropped.
  UDP_BLOCKED(false),

  /// This node may still be missing data that its peers had when it started.
  NOT_CAUGHT_UP(false),
  /// This node should have peers but has none.
  ISOLATED(false);

  private final boolean critical;

  ProblemCode(boolean critical) {
    this.critical = critical;
  }

  /// Returns the stable name, such as `corrupt_database`.
  public String code() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns whether the problem makes the node unhealthy, so that clients should use another one.
  public boolean isCritical() {
    return critical;
  }
}
