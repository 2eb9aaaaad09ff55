package dev.verdigris.node.status;

import java.util.Locale;

/// The kinds of problem that a node reports, most severe first. Programs and alert rules depend on
/// the [codes][#code], so a constant is never renamed.
///
/// Each has a cause and a remedy in Markdown, with links relative to `docs/reference`. The page
/// `problems.md` is generated from them, and `verdigris doctor` prints the remedy.
public enum ProblemCode {
  CORRUPT_DATABASE(
      true,
      "A query, a write or the background scan found a damaged page.",
      "Check the disk. Then stop the node, move its database away and start it again, so that"
          + " it syncs from its peers, or [restore a"
          + " backup](../operations/recovery.md#corrupt-database)."),
  DIVERGENCE(
      true,
      "Rows differ from a peer's although both nodes have applied the same transactions, and"
          + " the rows have not been repaired.",
      "Run `verdigris cluster verify` to list the rows, and add `--repair` to [repair"
          + " them](../operations/verify.md#unrepaired-divergence)."),
  DISK_FAILING(
      true,
      "The disk rejects commits or checkpoints.",
      "[Free space or repair the disk](../operations/storage.md#full-or-failing-disk)."),
  WRITER_STALLED(
      true,
      "Writes have waited for 30 s behind a single transaction, migration, vacuum or disk"
          + " operation.",
      "If the message identifies a statement, [cancel"
          + " it](../operations/limits.md#find-and-cancel-a-statement) with `verdigris statements"
          + " cancel ID`, and set `limits.write_timeout_secs`. Let a migration or vacuum finish."
          + " Otherwise check the disk's latency, and restart the node."),
  EVENT_LOOP_STALLED(
      true,
      "The thread that replicates has not responded for 10 s.",
      "Run `verdigris doctor --bundle FILE` for a bug report, and restart the node."),
  CERTIFICATE_INVALID(
      true,
      "This node was [revoked](../operations/certificates.md#revoke-a-node), or its"
          + " automatically renewed certificate has expired, is not valid yet or is from a replaced"
          + " CA. On an [unattended host](../operations/fleet.md#unattended-hosts), also if another"
          + " cluster has replaced its signers.",
      "If the certificate is not valid yet, correct the clock. Otherwise run `verdigris join"
          + " --force` with a new token."),
  ROW_TOO_LARGE(
      true,
      "Peers have a [row that this node cannot hold](http.md#large-rows), so it lacks that"
          + " transaction.",
      "Raise this node's memory limit to 384 MiB, or delete the [large row](http.md#large-rows)"
          + " on another node and wait two minutes."),
  COMPONENT_FAILING(true, "A server component cannot do its work.", "Follow its message."),
  CHANGES_REJECTED(
      true,
      "10,000 remote transactions are parked (stored but not applied), so the node rejects"
          + " further ones that it cannot apply.",
      "[Remove the cause](schema.md#parked-versions)."),
  STALE(
      true,
      "The node lacks deletes whose tombstones a peer has collected, so that peer does not"
          + " accept its changes.",
      "Wait for the [automatic"
          + " recovery](replication.md#when-a-host-returns-after-the-retention). If"
          + " the problem lasts, check the log."),

  DUPLICATE_ACTOR(
      false,
      "Two copies of a node's database have been in use, and this node is still recovering.",
      "Wait for the [automatic"
          + " recovery](../operations/recovery.md#restored-or-copied-database-files). If it takes"
          + " more than five minutes, check the log."),
  PARKED_VERSIONS(
      false,
      "Remote transactions cannot be applied, so clients do not see them.",
      "[Remove the cause](schema.md#parked-versions), which `verdigris doctor` shows."),
  /// All nodes often have the same triggers, so this must not take a node out of service.
  SCHEMA_MISMATCH(
      false,
      "The node cannot apply the cluster's definition of a table, or a local trigger no longer"
          + " fits the schema.",
      "[Remove the cause](schema.md#local-objects-and-remote-ddl), which the message gives. If"
          + " the problem remains, run `verdigris reload`."),
  LIMIT_NEAR(
      false,
      "The node stores 800 of at most 1,000 tables that its schema files do not define, or a"
          + " table has had 3,200 of at most 4,000 columns, including dropped ones. It is checked"
          + " every 10 minutes.",
      "Define the tables on this node, or copy the rows to a new table."),

  DISK_NEARLY_FULL(
      false,
      "[Free space is low](../operations/storage.md#low-disk-space).",
      "Free space or enlarge the disk."),
  /// The certificates of all nodes often expire together, so this must not take a node out of service.
  CERTIFICATE_EXPIRING(
      false,
      "A certificate that a listener presents or trusts [expires soon](security.md#expiry), or"
          + " has expired.",
      "Replace the file, or remove an unused CA from it. If the node"
          + " [renews](../operations/certificates.md#renewal) the certificate, start a signer."),
  NO_SIGNER(
      false,
      "For 20 s, no [signer](../operations/certificates.md#signers) has been up, or this node's"
          + " attempts to renew its certificate have failed. Hosts cannot join, and the message has"
          + " the time until the first certificate expires.",
      "Start a signer, and allow TCP to its gossip port. If all are lost, [add"
          + " one](../operations/certificates.md#add-or-replace-a-signer) with `verdigris ca"
          + " add-signer --ca-key FILE` on any node."),
  DUPLICATE_NODE_NAME(
      false,
      "Another node registers services under this node's name.",
      "Give each node its own name."),
  INVALID_SERVICE_FILE(
      false,
      "A service definition file cannot be loaded.",
      "Correct the file that the message specifies."),

  ADDRESS_UNAVAILABLE(
      false,
      "A listener's address does not exist on this host, as before a container bridge is"
          + " created. The node serves its other addresses, and tries this one every second.",
      "Create the interface, or correct the address."),

  CONSUL_FAILING(
      false,
      "The node cannot [mirror](../guides/consul.md) its Consul agent, or cannot publish moved"
          + " hosts in Consul.",
      "Start the agent, or correct its address or the token."),

  DNS_ZONE_FAILING(
      false,
      "The query of a [SQL zone](dns.md#sql-zones) fails, so the zone answers SERVFAIL; or a"
          + " [changed query](discovery.md#changing-a-query) cannot run yet.",
      "Correct the query, or create its tables."),

  DNS_RECURSOR_FAILING(
      false,
      "A [recursor](dns.md#failing-recursors) does not respond. If no other does, names outside"
          + " the node's zones do not resolve.",
      "Start that server and check the firewall, or correct `discovery.dns_recursors`."),

  SQL_SERVICES_FAILING(
      false,
      "A query of the [SQL services](discovery.md#while-a-query-has-no-result) fails or is"
          + " still loading, so lookups of its services fail; or a [changed"
          + " query](discovery.md#changing-a-query) cannot run yet.",
      "Correct the query, or create its tables."),

  TEMPLATE_FAILING(
      false,
      "A [template](../guides/templates.md#find-out-why-a-file-is-out-of-date) has been failing for"
          + " 10 s, so its file or its proxy is out of date. The message has the error output of"
          + " the check or command.",
      "Correct the row or the template, or start the proxy."),

  REGIONS_INCOMPLETE(
      false,
      "Services of another region are invalid or exceed a [limit](discovery.md#limits), and are"
          + " skipped; or the tables for regions cannot be read or written.",
      "Raise the [memory limit](../operations/limits.md#memory-limit), or export fewer services"
          + " there."),

  BRIDGE_PAUSED(
      false,
      "A [circuit breaker](regions.md#circuit-breaker) holds changes back from other regions.",
      "List them with `verdigris --gateway bridge held NAME`, and release or discard them."),

  BRIDGE_FAILING(
      false,
      "This gateway cannot run a bridge, or cannot copy some of its rows.",
      "See the message and `verdigris --gateway bridge status`."),

  NO_GATEWAY(
      false,
      "No gateway of this region is running, so data from other regions is old.",
      "Start one, and see `verdigris --gateway bridge status`."),

  CLUSTER_ID_MISMATCH(
      false,
      "This node has no peers, and a signer has another cluster ID.",
      "If the node [missed a rollback](../operations/backup.md#roll-back-the-whole-cluster),"
          + " reseed it or empty its database."),

  OUTDATED_PEER(
      false,
      "A member runs a release that is too old to share a cluster with this one. The message"
          + " lists up to ten members.",
      "[Upgrade it](../operations/upgrade.md)."),

  INBOUND_BLOCKED(
      false,
      "This node can connect to peers that cannot connect to it. The message has its address"
          + " and port, and up to ten of the peers.",
      "[Open that port](network.md#if-incoming-connections-are-blocked) in the"
          + " firewalls between the hosts, or correct `gossip.external_addr` if peers must use"
          + " another address."),

  UDP_BLOCKED(
      false,
      "Peers respond only over TCP, because UDP is blocked or the path's MTU is below 1,228 bytes."
          + " The message lists up to ten of them.",
      "[Allow UDP](network.md#ports) to the gossip port,"
          + " and its responses, between the hosts. The nodes then return to UDP automatically."),

  NOT_CAUGHT_UP(
      false,
      "The node has not [caught up](../operations/cluster.md#catching-up) since it started.",
      "Watch the lag in `verdigris status`. If the node has no peers, check `gossip.bootstrap`."),
  ISOLATED(
      false,
      "The node has bootstrap peers or known members, and none is up.",
      "Start the other nodes, or check `gossip.bootstrap`, [the network and the"
          + " certificates](../operations/troubleshooting.md#nodes-cannot-connect)."
          + " [Remove](../operations/cluster.md#remove-a-node) nodes that are gone.");

  private final boolean critical;
  private final String cause;
  private final String remedy;

  ProblemCode(boolean critical, String cause, String remedy) {
    this.critical = critical;
    this.cause = cause;
    this.remedy = remedy;
  }

  /// Returns the stable name, such as `corrupt_database`.
  public String code() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns whether the problem makes the node unhealthy, so that clients should use another one.
  public boolean isCritical() {
    return critical;
  }

  public String cause() {
    return cause;
  }

  public String remedy() {
    return remedy;
  }
}
