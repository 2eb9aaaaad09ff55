package dev.verdigris.metrics;

import static dev.verdigris.metrics.PolledMetric.counter;
import static dev.verdigris.metrics.PolledMetric.gauge;

import dev.verdigris.component.ClientObserver;
import dev.verdigris.live.LiveInfo;
import dev.verdigris.store.Health;
import java.util.List;
import java.util.stream.Stream;

/// Defines the metrics that are read at each scrape. Metrics with the same meaning as in Corrosion
/// keep its `corro_` names, so that existing dashboards and alerts continue to work.
final class PolledMetrics {
  private static final String NOTIFICATIONS =
      "Membership events by `type`: `memberup`, `memberdown`, and `rejoin` when this node rejoins"
          + " with a new identity.";
  private static final String CONNECTIONS =
      "HTTP transaction requests, including rejected ones, and PostgreSQL logins, by `protocol`.";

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
            "New changesets received from other nodes.",
            f -> f.node().intake().queued()),
        gauge(
            "corro_agent_changes_in_queue",
            "Received changesets that are waiting to be applied.",
            f -> f.node().intake().waiting()),
        gauge(
            "corro_agent_changesets_in_queue",
            "Equal to `corro_agent_changes_in_queue`; Corrosion has both.",
            f -> f.node().intake().waiting()),
        gauge(
            "verdigris_changes_in_queue_bytes",
            "Estimated size of the changesets that are waiting to be applied.",
            f -> f.node().intake().waitingBytes()),
        counter(
            "corro_agent_changes_dropped",
            "Received messages dropped because a queue was full; sync recovers their changes.",
            f -> f.node().intake().dropped() + f.io().inboxDropped()),
        counter(
            "verdigris_changes_batches_failed_total",
            "Batches of changesets whose entire transaction failed.",
            f -> f.node().intake().batchesFailed()),
        counter(
            "corro_broadcast_duplicate_count",
            "Broadcast changesets that this node had already received.",
            f -> f.node().broadcast().duplicates()),
        counter(
            "corro_broadcast_dropped",
            "Changesets not broadcast or relayed because a queue was full; sync delivers them"
                + " instead.",
            f -> f.node().broadcast().dropped() + f.io().commitsSkipped()),
        gauge(
            "corro_broadcast_pending_count",
            "Changesets that are waiting to be broadcast.",
            f -> f.node().broadcast().pending()),
        counter(
            "verdigris_broadcast_originated_total",
            "Local changesets that were broadcast.",
            f -> f.node().broadcast().originated()),
        counter(
            "verdigris_broadcast_relayed_total",
            "Changesets from other nodes that this node relayed.",
            f -> f.node().broadcast().relayed()),
        counter(
            "verdigris_broadcast_sent_bytes_total",
            "Estimated size of all broadcast changesets, counted once per recipient.",
            f -> f.node().broadcast().bytesSent()));
  }

  private static List<PolledMetric> membership() {
    return List.of(
        gauge("corro_gossip_members", "Other nodes that are alive.", f -> f.node().swim().alive()),
        gauge(
            "corro_gossip_cluster_size",
            "Nodes that are not down, including this node.",
            f -> f.node().swim().alive() + f.node().swim().suspected() + 1),
        counter(
            "corro_gossip_member_added",
            "Number of times another node came up.",
            f -> f.node().swim().ups()),
        counter(
            "corro_gossip_member_removed",
            "Number of times another node was declared down.",
            f -> f.node().swim().downs()),
        gauge(
            "verdigris_gossip_members_suspected",
            "Other nodes that are not responding and are suspected to be down.",
            f -> f.node().swim().suspected()),
        gauge(
            "verdigris_gossip_members_down",
            "Other nodes that are down but still in the member list.",
            f -> f.node().swim().down()),
        gauge(
            "verdigris_gossip_members_missing",
            "Other nodes that are down and have been neither removed nor replaced at the same"
                + " address.",
            MetricsSnapshot::missingMembers),
        gauge(
            "corro_gossip_updates_backlog",
            "Membership updates that are waiting to be sent.",
            f -> f.node().swim().updatesPending()),
        counter("corro_swim_notification", NOTIFICATIONS, f -> f.node().swim().ups())
            .with("type", "memberup"),
        counter("corro_swim_notification", NOTIFICATIONS, f -> f.node().swim().downs())
            .with("type", "memberdown"),
        counter("corro_swim_notification", NOTIFICATIONS, f -> f.node().swim().rejoins())
            .with("type", "rejoin"),
        counter(
            "verdigris_gossip_refutations_total",
            "Number of times this node refuted a report that it was down.",
            f -> f.node().swim().refutations()),
        counter(
            "verdigris_gossip_pauses_total",
            "Process pauses, detected by a timer that fired late.",
            f -> f.node().swim().pauses()),
        gauge(
            "verdigris_gossip_health_score",
            "Local health multiplier, which rises when this node misses probe responses; 0 is"
                + " healthy.",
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
            "Bytes of broadcast changesets sent, as encoded on the wire.",
            f -> f.transport().uniSentBytes()),
        counter(
            "corro_peer_stream_bytes_recv_total",
            "Bytes of broadcast changesets received.",
            f -> f.transport().uniReceivedBytes()),
        gauge(
            "corro_transport_connections",
            "Open outgoing connections to other nodes.",
            f -> f.transport().openOutgoing()),
        gauge(
            "verdigris_transport_inbound_connections",
            "Open incoming connections from other nodes.",
            f -> f.transport().openInbound()),
        counter(
            "verdigris_transport_tcp_fallbacks_total",
            "TCP connections opened because a peer did not respond over UDP in time.",
            f -> f.transport().tunnelsOpened()),
        counter(
            "corro_transport_connect_errors_v2",
            "Failed attempts to connect to another node.",
            f -> f.transport().dialsFailed()),
        counter(
            "verdigris_transport_dropped_total",
            "Messages to other nodes that could not be sent.",
            f -> f.transport().datagramsDropped() + f.transport().uniDropped()),
        counter(
            "verdigris_transport_malformed_total",
            "Received messages rejected as malformed.",
            f -> f.transport().malformed().values().stream().mapToLong(Long::longValue).sum()));
  }

  private static List<PolledMetric> sync() {
    return List.of(
        gauge(
            "corro_db_gaps_sum",
            "Versions that are known to exist but are missing on this node.",
            f -> f.lag().versions()),
        gauge(
            "corro_sync_client_needed_v2",
            "Equal to `corro_db_gaps_sum`; Corrosion has both.",
            f -> f.lag().versions()),
        gauge(
            "verdigris_forks",
            "Actors whose version numbers were used by two copies of a database, including"
                + " recovered ones.",
            f -> f.node().forks().known()),
        gauge(
            "verdigris_forks_unresolved",
            "Forked actors whose transactions this node has yet to reissue.",
            f -> f.node().forks().unresolved().size()),
        gauge(
            "verdigris_lag_seconds",
            "Time for which this node has continuously been missing versions.",
            f -> f.lag().age().toNanos() / 1e9),
        gauge(
            "verdigris_peers_behind",
            "Peers that were missing versions when they last reported their sync state.",
            f -> f.peers().count()),
        gauge(
            "verdigris_peers_behind_versions_max",
            "Largest number of versions that any one peer was missing.",
            f -> f.peers().versionsMax()),
        gauge(
            "verdigris_peers_behind_seconds_max",
            "Longest time for which any one peer has been lagging.",
            f -> f.peers().ageMax().toNanos() / 1e9),
        counter(
            "corro_sync_client_member",
            "Sync sessions that this node started.",
            f -> f.node().sync().clientSessions()),
        counter(
            "corro_sync_changes_recv",
            "Changesets received through sync.",
            f -> f.node().sync().changesetsReceived()),
        counter(
            "corro_sync_requests_recv",
            "Sync sessions that this node served.",
            f -> f.node().sync().served()),
        counter(
            "verdigris_sync_turned_away_total",
            "Sync requests rejected because this node was at capacity.",
            f -> f.node().sync().rejected()));
  }

  private static List<PolledMetric> api(Timings timings) {
    return List.of(
        counter(
            "corro_api_queries_count",
            "Completed queries, including failed ones.",
            _ -> timings.queryCount()),
        counter("corro_api_connection_count", CONNECTIONS, _ -> timings.transactionCount())
            .with("protocol", "http"),
        counter("corro_api_connection_count", CONNECTIONS, _ -> timings.sessionCount())
            .with("protocol", "pg"),
        gauge(
                "corro_api_active_streams",
                ClientObserver.ACTIVE_STREAMS_HELP,
                f -> f.live().stream().mapToInt(LiveInfo::subscribers).sum())
            .with("source", "subscriptions", "protocol", "http"),
        gauge(
                "corro_api_active_streams",
                ClientObserver.ACTIVE_STREAMS_HELP,
                _ -> timings.openSessions())
            .with("source", "postgres", "protocol", "pg"),
        gauge("verdigris_live_queries", "Active live queries.", f -> f.live().size()),
        gauge(
            "verdigris_live_work_ratio",
            "Time spent on live queries in the last few seconds, as a fraction of one thread.",
            f -> f.live().stream().mapToDouble(LiveInfo::costMillisPerSecond).sum() / 1e3));
  }

  private static List<PolledMetric> store() {
    return List.of(
        gauge(
            "verdigris_healthy",
            "1 while writes to the disk succeed, otherwise 0.",
            f -> f.store().health() instanceof Health.Healthy ? 1 : 0),
        gauge(
            "verdigris_disk_free_bytes",
            "Free space on the disk that stores the database.",
            f -> f.store().diskSpace().freeBytes()),
        gauge(
            "verdigris_disk_nearly_full",
            "1 while the disk that stores the database is nearly full, otherwise 0.",
            f -> f.store().diskSpace().isNearlyFull() ? 1 : 0),
        counter(
            "verdigris_transactions_total",
            "Committed client transactions.",
            f -> f.store().transactions()),
        counter(
            "verdigris_commits_total",
            "Group commits, each of which contains one or more client transactions.",
            f -> f.store().groups()),
        counter(
            "corro_reaper_deleted_clocks",
            "Tombstones removed by garbage collection.",
            f -> f.store().reaper().removed()),
        gauge(
            "verdigris_deletions_remembered",
            "Stored tombstones; NaN if they have not been counted yet.",
            f -> f.store().reaper().remaining() < 0 ? Double.NaN : f.store().reaper().remaining()),
        gauge(
            "verdigris_conflicts",
            "Unresolved constraint violations caused by concurrent writes.",
            MetricsSnapshot::conflicts),
        gauge(
            "verdigris_discarded_writes",
            "Recorded writes that concurrent changes have discarded.",
            MetricsSnapshot::discardedWrites),
        gauge(
            "verdigris_recently_discarded_writes",
            "Writes to users' tables that concurrent changes have discarded in the last hour.",
            MetricsSnapshot::recentDiscards),
        gauge("corro_db_size", "Size of the database file in bytes.", f -> f.io().databaseBytes()),
        gauge(
            "corro_db_freelist_count",
            "Unused pages in the database file that are available for reuse.",
            f -> f.io().freePages()),
        gauge(
            "corro_db_wal_size",
            "Bytes of the write-ahead log that are in use.",
            f -> f.store().wal().bytes()),
        counter(
            "verdigris_wal_checkpoints_total",
            "Checkpoints of the write-ahead log.",
            f -> f.store().wal().checkpoints()),
        counter(
            "corro_db_wal_truncate_busy",
            "Number of times a running query prevented a reset of the write-ahead log.",
            f -> f.store().wal().blockedRestarts()),
        gauge(
            "verdigris_wal_long_readers",
            "Queries that currently prevent a reset of the write-ahead log.",
            f -> f.store().wal().longReaders()),
        counter(
            "verdigris_wal_readers_ended_total",
            "Queries cancelled because they caused the write-ahead log to keep growing.",
            f -> f.store().wal().readersInterrupted()));
  }
}
