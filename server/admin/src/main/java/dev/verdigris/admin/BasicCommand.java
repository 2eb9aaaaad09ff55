package dev.verdigris.admin;

import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The server's commands that have no arguments, each with its name on the wire. Where Corrosion
/// has the same command, the name is Corrosion's.
public enum BasicCommand implements AdminCommand {
  PING("Ping"),
  /// The identity, addresses and health of the node; replies with a [StatusReply].
  STATUS("Status"),
  /// The health and lag of the node; fails if the node is unhealthy.
  HEALTH("Health"),
  /// Lists the node's problems, even while its event loop or writer is stalled.
  PROBLEMS("Problems"),
  VERSION("Version"),
  /// Copies the write-ahead log into the database and truncates it.
  CHECKPOINT("Checkpoint"),
  /// Shuts the process down gracefully.
  SHUTDOWN("Shutdown"),
  /// The counters of the node and its components.
  STATS("Stats"),
  /// A digest of all replicated rows; replies with a [DigestReply].
  DIGEST("Digest"),
  /// The rows that violate a constraint because of concurrent writes.
  CONFLICTS("Conflicts"),
  /// The effective configuration, as TOML text.
  CONFIG("Config"),
  /// Reloads Corrosion's compression dictionaries, which Verdigris does not have.
  RELOAD_DICTS("ReloadDicts"),
  /// Corrosion's broadcast statistics, which Verdigris does not have.
  PLUMTREE_STATS("Plumtree", "Stats"),
  MEMBERS("Cluster", "Members"),
  MEMBERSHIP_STATES("Cluster", "MembershipStates"),
  /// Replies with a [HostReply] for each host, including this one.
  HOSTS("Cluster", "Hosts"),

  /// The actor ID and the name of each node that has a name.
  NODE_NAMES("Cluster", "Names"),
  REJOIN("Cluster", "Rejoin"),
  /// Does nothing. It remains for programs that were written for release 0.4.0.
  CONFIRM_MEMBERS("Cluster", "ConfirmMembers"),
  /// How far this node and each member are behind.
  CLUSTER_LAG("Cluster", "Lag"),
  /// The peers that the node is trying to reach without success.
  UNREACHABLE_PEERS("Cluster", "Unreached"),
  /// The versions that the node has of every actor; replies with a [SyncStateReply].
  SYNC_STATE("Sync", "Generate"),
  /// How far this node is behind, in total and for each actor.
  SYNC_LAG("Sync", "Lag"),
  /// Compares the version vectors in memory with those in the database.
  CHECK_VERSIONS("Sync", "CheckBookieConsistency"),
  /// Replaces the version vectors in memory with those in the database.
  RECONCILE_GAPS("Sync", "ReconcileGaps"),
  /// The tables, and the stored data that the schema does not cover.
  SCHEMA_STATE("Schema", "State"),
  /// The replicated tables and their indexes, as SQL text.
  SCHEMA_SQL("Schema", "Sql"),
  LIST_LIVE_QUERIES("Subs", "List"),
  /// The stack of each platform thread, as text.
  THREADS("Threads"),
  /// The end of the log, as text.
  RECENT_LOG("Log", "Recent"),
  /// Restores the configured log filter.
  RESET_LOG_FILTER("Log", "Reset");

  private final @Nullable String group;
  private final String wireName;

  BasicCommand(String wireName) {
    this(null, wireName);
  }

  BasicCommand(@Nullable String group, String wireName) {
    this.group = group;
    this.wireName = wireName;
  }

  @Override
  public Object toJson() {
    return group == null ? wireName : Map.of(group, wireName);
  }

  static @Nullable BasicCommand fromJson(Object json) {
    return Stream.of(values())
        .filter(command -> command.toJson().equals(json))
        .findFirst()
        .orElse(null);
  }
}
