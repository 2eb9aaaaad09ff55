package dev.verdigris.admin;

import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The server's commands that have no arguments, each with its name on the wire. Where Corrosion
/// has the same command, the name is Corrosion's. The first paragraph of each comment is the
/// command's entry in `docs/reference/admin.md`.
public enum BasicCommand implements AdminCommand {
  /// Nothing.
  PING("Ping"),
  /// `{version, actor_id, pid, started, cluster_id, api, gossip, database, database_bytes, database_free_bytes, wal_bytes, live_queries}`,
  /// the health fields, and `conflicts` and `recently_discarded_writes` if there are any.
  ///
  /// See [StatusReply].
  STATUS("Status"),
  /// `{health, members, behind, waiting, problems}`, followed by an error if the node is `unwell`.
  HEALTH("Health"),
  /// The list `problems`, as in [`/v1/health`](http.md#get-v1health). The node responds even while
  /// its event loop or writer is stalled.
  PROBLEMS("Problems"),
  /// `{version}`
  VERSION("Version"),
  /// Checkpoints and empties the write-ahead log. Fails if a reader blocks it for 10 s.
  CHECKPOINT("Checkpoint"),
  /// Shuts down gracefully. Fails if the node is still starting, or is embedded in another program.
  SHUTDOWN("Shutdown"),
  /// [Statistics](#statistics).
  STATS("Stats"),
  /// `{row_count, rows, clocks}`, to [compare replicas](replication.md#compare-digests).
  ///
  /// See [DigestReply].
  DIGEST("Digest"),
  /// Up to 1,000 [conflicts](../guides/constraints.md#list-conflicts), each
  /// `{kind, table_name, key, columns, value, other_table, other_key, since}`. Logs the total if
  /// there are more. Then the newest 1,000
  /// [discarded writes](../concepts/consistency.md#discarded-writes), each
  /// `{kind: "discarded", id, table_name, key, columns, value, since, actor, cause, winner_value, winner_written_at, winner_actor}`,
  /// with values cut at 256 characters or bytes. A blob is a string such as `x'00ff'`.
  CONFLICTS("Conflicts"),
  /// The effective configuration as TOML, with sources and without secrets. Keys that await a
  /// restart show their old values.
  CONFIG("Config"),
  /// Does nothing, because Verdigris does not have Corrosion's compression dictionaries.
  RELOAD_DICTS("ReloadDicts"),
  /// Fails with a pointer to `"Stats"`, because Verdigris does not have Corrosion's broadcast
  /// statistics.
  PLUMTREE_STATS("Plumtree", "Stats"),
  /// For each active peer,
  /// `{id, state: {addr, ts, cluster_id, ring, last_sync_ts, member_id}, rtts}`. `rtts` has up to
  /// 20 round-trip times in milliseconds, newest first. `ring` is 0 (nearest) to 5, or null if
  /// unmeasured. A peer with service discovery also has `release`; so does its membership state.
  MEMBERS("Cluster", "Members"),
  /// For each known member that has been neither removed nor replaced by another actor at its
  /// address, `{id: {id, addr, ts, cluster_id, member_id}, incarnation, state}`. `state` is
  /// `Alive`, `Suspect` or `Down`.
  MEMBERSHIP_STATES("Cluster", "MembershipStates"),
  /// For each host, including this one,
  /// `{name, id, addr, state, since, agent, flapping, release, role, rtt_ms, self}`, as
  /// [`verdigris members`](../operations/cluster.md#list-the-hosts) shows them. `agent` is `alive`,
  /// `suspect` or `down`. An unknown `since` or `rtt_ms` is null, and another unknown value is
  /// empty.
  ///
  /// See [HostReply].
  HOSTS("Cluster", "Hosts"),

  /// For each node that has a name, `{id, name}`.
  NODE_NAMES("Cluster", "Names"),
  /// Rejoins with a new identity.
  REJOIN("Cluster", "Rejoin"),
  /// Does nothing, and succeeds. It remains for programs that were written for release 0.4.0.
  CONFIRM_MEMBERS("Cluster", "ConfirmMembers"),
  /// The summary from `{"Sync":"Lag"}`. Then, for each active peer,
  /// `{id, addr, versions, seconds, told_seconds_ago}`: how many of this node's versions it lacked
  /// at its last report, and for how long it has been seen to lack the same ones.
  /// Null before its first report.
  CLUSTER_LAG("Cluster", "Lag"),
  /// For each unreachable peer, `{addr, why, seconds}`. `addr` is the name if it does not resolve.
  UNREACHABLE_PEERS("Cluster", "Unreached"),
  /// The version vector: `{actor_id, heads, need, partial_need, last_cleared_ts}`.
  ///
  /// See [SyncStateReply].
  SYNC_STATE("Sync", "Generate"),
  /// `{versions, seconds, actors, peers}` for the missing versions, then
  /// `{actor_id, versions, seconds}` for each actor. `seconds` is the age of the oldest missing
  /// version. It counts from when this node learned of that version or, if that is earlier, from
  /// the commit of the version that sync fetched last.
  SYNC_LAG("Sync", "Lag"),
  /// Compares the version vector in memory with the stored one:
  /// `{ok, in_memory_actors, db_actors, value_mismatch_actors, only_in_memory_actors, only_in_db_actors}`.
  /// An error follows unless `ok`.
  CHECK_VERSIONS("Sync", "CheckBookieConsistency"),
  /// Reloads the version vector from the database, and logs how many actors differed.
  RECONCILE_GAPS("Sync", "ReconcileGaps"),
  /// `paths`, `ddl`, `tables` and the fields below.
  SCHEMA_STATE("Schema", "State"),
  /// The replicated tables and indexes as a schema file.
  SCHEMA_SQL("Schema", "Sql"),
  /// An array of `{id, hash, sql, rows, followers, strategy, ms_per_sec_cost}`.
  LIST_LIVE_QUERIES("Subs", "List"),
  /// The stack of each platform thread, as text.
  THREADS("Threads"),
  /// The last 256 KiB of the log, as text.
  RECENT_LOG("Log", "Recent"),
  /// Restores the configured filter.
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
