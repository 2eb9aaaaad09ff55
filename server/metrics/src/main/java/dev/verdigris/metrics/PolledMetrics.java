package dev.verdigris.metrics;

import static dev.verdigris.metrics.PolledMetric.counter;
import static dev.verdigris.metrics.PolledMetric.gauge;

import dev.verdigris.component.ClientObserver;
import dev.verdigris.live.LiveInfo;
import dev.verdigris.store.Health;
import java.util.List;
import java.util.stream.Stream;

/// The metrics that are read at a scrape. Names that begin with `corro_` are Corrosion's, for what
/// is the same here, so that its dashboards and alerts go on.
final class PolledMetrics {
  private static final String NOTIFICATIONS =
      "Events of the membership, by `type`:"
          + " `memberup`, `memberdown`, and `rejoin` for new identities of this node.";
  private static final String CONNECTIONS =
      "Transactions that clients asked for over HTTP,"
          + " refused ones included, and logins of PostgreSQL's clients, by `protocol`.";

  private PolledMetrics() {}

  static List<PolledMetric> all(Timings timings) {
    return Stream.of(changes(), membership(), transport(), sync(), api(timings), store())
        .flatMap(List::stream)
        .toList();
  }

  private static List<PolledMetric> changes() {
    return List.of(
        counter(
            "corro_agent_changes_recv",
            "Changesets of other nodes that came and were new.",
            f -> f.node().intake().queued()),
        gauge(
            "corro_agent_changes_in_queue",
            "Changesets of other nodes that wait to be written.",
            f -> f.node().intake().waiting()),
        gauge(
            "corro_agent_changesets_in_queue",
            "Equal to `corro_agent_changes_in_queue`; Corrosion has both.",
            f -> f.node().intake().waiting()),
        gauge(
            "verdigris_changes_in_queue_bytes",
            "Estimated size of the changesets that wait to be written.",
            f -> f.node().intake().waitingBytes()),
        counter(
            "corro_agent_changes_dropped",
            "Messages of other nodes dropped for want of room; sync repairs it.",
            f -> f.node().intake().dropped() + f.edges().inboxDropped()),
        counter(
            "verdigris_changes_batches_failed_total",
            "Batches of changesets that the database refused as a whole.",
            f -> f.node().intake().batchesFailed()),
        counter(
            "corro_broadcast_duplicate_count",
            "Changesets that were pushed to this node and held already.",
            f -> f.node().broadcast().duplicates()),
        counter(
            "corro_broadcast_dropped",
            "Changesets not pushed any further for want of room; sync repairs it.",
            f -> f.node().broadcast().dropped() + f.edges().commitsSkipped()),
        gauge(
            "corro_broadcast_pending_count",
            "Changesets that wait to be pushed to other nodes.",
            f -> f.node().broadcast().pending()),
        counter(
            "verdigris_broadcast_originated_total",
            "Changesets of this node's own that were pushed.",
            f -> f.node().broadcast().originated()),
        counter(
            "verdigris_broadcast_relayed_total",
            "Changesets of other nodes that were passed on.",
            f -> f.node().broadcast().relayed()),
        counter(
            "verdigris_broadcast_sent_bytes_total",
            "Estimated size of all changesets pushed, once for each node pushed to.",
            f -> f.node().broadcast().bytesSent()));
  }

  private static List<PolledMetric> membership() {
    return List.of(
        gauge("corro_gossip_members", "Other nodes that are alive.", f -> f.node().swim().alive()),
        gauge(
            "corro_gossip_cluster_size",
            "Nodes that are not down, this one included.",
            f -> f.node().swim().alive() + f.node().swim().suspected() + 1),
        counter(
            "corro_gossip_member_added",
            "How often another node came up.",
            f -> f.node().swim().ups()),
        counter(
            "corro_gossip_member_removed",
            "How often another node went down.",
            f -> f.node().swim().downs()),
        gauge(
            "verdigris_gossip_members_suspected",
            "Other nodes that do not answer and will be taken for down.",
            f -> f.node().swim().suspected()),
        gauge(
            "verdigris_gossip_members_down",
            "Other nodes that are down and not yet forgotten.",
            f -> f.node().swim().down()),
        gauge(
            "corro_gossip_updates_backlog",
            "News of the membership that wait to be sent.",
            f -> f.node().swim().newsWaiting()),
        counter("corro_swim_notification", NOTIFICATIONS, f -> f.node().swim().ups())
            .with("type", "memberup"),
        counter("corro_swim_notification", NOTIFICATIONS, f -> f.node().swim().downs())
            .with("type", "memberdown"),
        counter("corro_swim_notification", NOTIFICATIONS, f -> f.node().swim().rejoins())
            .with("type", "rejoin"),
        counter(
            "verdigris_gossip_refutations_total",
            "How often others took this node for down and it said that it lives.",
            f -> f.node().swim().refutations()),
        counter(
            "verdigris_gossip_pauses_total",
            "How often the process must have stood still, as a timer fired late.",
            f -> f.node().swim().pauses()),
        gauge(
            "verdigris_gossip_health_score",
            "How slow this node takes itself to be as it misses answers; 0 is good.",
            f -> f.node().swim().health()));
  }

  private static List<PolledMetric> transport() {
    return List.of(
        counter(
            "corro_peer_datagram_sent_total",
            "Datagrams sent to other nodes.",
            f -> f.transport().datagramsSent()),
        counter(
            "corro_peer_datagram_recv_total",
            "Datagrams received from other nodes.",
            f -> f.transport().datagramsReceived()),
        counter(
            "corro_peer_stream_bytes_sent_total",
            "Bytes of changesets pushed to other nodes, as they were sent.",
            f -> f.transport().uniSentBytes()),
        counter(
            "corro_peer_stream_bytes_recv_total",
            "Bytes of changesets that other nodes pushed to this one.",
            f -> f.transport().uniReceivedBytes()),
        gauge(
            "corro_transport_connections",
            "Connections to other nodes that are up.",
            f -> f.transport().openOutgoing()),
        counter(
            "corro_transport_connect_errors_v2",
            "Attempts to connect to another node that failed.",
            f -> f.transport().dialsFailed()),
        counter(
            "verdigris_transport_dropped_total",
            "Messages to other nodes that could not be sent.",
            f -> f.transport().datagramsDropped() + f.transport().uniDropped()),
        counter(
            "verdigris_transport_malformed_total",
            "Messages refused because no node of ours would have sent them.",
            f -> f.transport().malformed().values().stream().mapToLong(Long::longValue).sum()));
  }

  private static List<PolledMetric> sync() {
    return List.of(
        gauge(
            "corro_db_gaps_sum",
            "Versions that are known to exist and are not held.",
            f -> f.lag().versions()),
        gauge(
            "corro_sync_client_needed_v2",
            "Equal to `corro_db_gaps_sum`; Corrosion has both.",
            f -> f.lag().versions()),
        gauge(
            "verdigris_lag_seconds",
            "For how long something has been missing without a pause.",
            f -> f.lag().age().toNanos() / 1e9),
        gauge(
            "verdigris_peers_behind",
            "Other nodes that lacked something when they last said what they hold.",
            f -> f.peers().count()),
        gauge(
            "verdigris_peers_behind_versions_max",
            "Versions that the one of them lacked that lacked most.",
            f -> f.peers().versionsMax()),
        gauge(
            "verdigris_peers_behind_seconds_max",
            "For how long the one of them has been behind that has been for longest.",
            f -> f.peers().ageMax().toNanos() / 1e9),
        counter(
            "corro_sync_client_member",
            "Syncs that this node opened.",
            f -> f.node().sync().clientSessions()),
        counter(
            "corro_sync_changes_recv",
            "Changesets that syncs brought.",
            f -> f.node().sync().changesetsReceived()),
        counter(
            "corro_sync_requests_recv",
            "Syncs of other nodes that this one served.",
            f -> f.node().sync().served()),
        counter(
            "verdigris_sync_turned_away_total",
            "Syncs of other nodes that this one had no room for.",
            f -> f.node().sync().turnedAway()));
  }

  private static List<PolledMetric> api(Timings timings) {
    return List.of(
        counter("corro_api_queries_count", "Queries that have ended.", _ -> timings.queryCount()),
        counter("corro_api_connection_count", CONNECTIONS, _ -> timings.transactionCount())
            .with("protocol", "http"),
        counter("corro_api_connection_count", CONNECTIONS, _ -> timings.sessionCount())
            .with("protocol", "pg"),
        gauge(
                "corro_api_active_streams",
                ClientObserver.ACTIVE_STREAMS_HELP,
                f -> f.live().stream().mapToInt(LiveInfo::followers).sum())
            .with("source", "subscriptions", "protocol", "http"),
        gauge(
                "corro_api_active_streams",
                ClientObserver.ACTIVE_STREAMS_HELP,
                _ -> timings.openSessions())
            .with("source", "postgres", "protocol", "pg"),
        gauge(
            "verdigris_live_queries",
            "Live queries that are kept up to date.",
            f -> f.live().size()),
        gauge(
            "verdigris_live_work_ratio",
            "Work for live queries during the last seconds, as part of one thread.",
            f -> f.live().stream().mapToDouble(LiveInfo::costMillisPerSecond).sum() / 1e3));
  }

  private static List<PolledMetric> store() {
    return List.of(
        gauge(
            "verdigris_healthy",
            "1 while the disk takes what is written, else 0.",
            f -> f.store().health() instanceof Health.Well ? 1 : 0),
        gauge(
            "verdigris_disk_free_bytes",
            "Bytes that are free on the disk of the database.",
            f -> f.store().room().freeBytes()),
        gauge(
            "verdigris_disk_nearly_full",
            "1 while so little is free on the disk of the database that it is time to"
                + " act, else 0.",
            f -> f.store().room().isNearlyFull() ? 1 : 0),
        counter(
            "verdigris_transactions_total",
            "Transactions of clients that were committed.",
            f -> f.store().transactions()),
        counter(
            "verdigris_commits_total",
            "Commits that clients' transactions shared.",
            f -> f.store().groups()),
        counter(
            "corro_reaper_deleted_clocks",
            "Deleted rows of which the last trace was removed.",
            f -> f.store().reaper().removed()),
        gauge(
            "verdigris_deletions_remembered",
            "Deleted rows of which a trace is left; NaN if not counted yet.",
            f -> f.store().reaper().held() < 0 ? Double.NaN : f.store().reaper().held()),
        gauge(
            "verdigris_conflicts",
            "Rows that wait for a unique value of another, or for a row that is gone.",
            MetricsSnapshot::conflicts),
        gauge("corro_db_size", "Bytes of the database's file.", f -> f.edges().databaseBytes()),
        gauge(
            "corro_db_freelist_count",
            "Pages of the database's file that hold nothing, for what comes.",
            f -> f.edges().freePages()),
        gauge(
            "corro_db_wal_size",
            "Bytes of the write-ahead log that are in use.",
            f -> f.store().wal().bytes()),
        counter(
            "verdigris_wal_checkpoints_total",
            "How often the write-ahead log was copied into the database's file.",
            f -> f.store().wal().checkpoints()),
        counter(
            "corro_db_wal_truncate_busy",
            "How often the write-ahead log could not begin anew for a query that read.",
            f -> f.store().wal().restartsHindered()),
        gauge(
            "verdigris_wal_long_readers",
            "Queries that now keep the write-ahead log from beginning anew.",
            f -> f.store().wal().longReaders()),
        counter(
            "verdigris_wal_readers_ended_total",
            "Queries that were ended because they kept the write-ahead log growing.",
            f -> f.store().wal().readersEnded()));
  }
}
