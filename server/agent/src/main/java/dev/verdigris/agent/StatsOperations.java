package dev.verdigris.agent;

import dev.verdigris.admin.DigestReply;
import dev.verdigris.broadcast.BroadcastStats;
import dev.verdigris.deletion.RetentionTracker;
import dev.verdigris.intake.IntakeStats;
import dev.verdigris.intake.PeerClocks;
import dev.verdigris.model.ActorId;
import dev.verdigris.net.TransportStats;
import dev.verdigris.node.lifecycle.ShutdownStack;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.protocol.Peer;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.statemachine.ProtocolStats;
import dev.verdigris.store.ContentDigest;
import dev.verdigris.store.DiskSpace;
import dev.verdigris.store.Health;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.store.ReaperStats;
import dev.verdigris.store.StoreMaintenance;
import dev.verdigris.store.StoreStats;
import dev.verdigris.swim.SwimStats;
import dev.verdigris.sync.SyncStats;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The admin commands that report the statistics of the node and its components, and the digest of
/// its data.
record StatsOperations(
    NodeContext node, StoreMaintenance store, ComponentSet components, RecentCounters recent) {
  /// This many tombstones take about 20 MB.
  private static final long UNLIMITED_TOMBSTONES_MAX = 250_000;

  /// Creates the operations, and samples the counters until `resources` are closed.
  static StatsOperations start(ComponentSet components, ShutdownStack resources) {
    NodeContext node = components.node();
    var stats = new StatsOperations(node, node.store(), components, new RecentCounters());
    Duration interval = RecentCounters.SAMPLE_INTERVAL;
    resources.add(
        "recent counters",
        node.scheduler().repeat("recent-counters", interval, interval, stats::sample));
    return stats;
  }

  private void sample() {
    try {
      recent.addSample(faultCounters(node.protocolStats()));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private Map<String, Long> faultCounters(ProtocolStats protocol) {
    return Map.of(
        "pauses",
        protocol.swim().pauses(),
        "other_cluster",
        protocol.swim().otherCluster(),
        "members_refused",
        protocol.swim().membersRejected(),
        "dropped",
        protocol.intake().dropped() + protocol.broadcast().dropped() + node.droppedMessages(),
        "readers_ended",
        store.stats().wal().readersInterrupted());
  }

  Map<String, Object> all() throws InterruptedException {
    ProtocolStats protocol = this.node.protocolStats();
    var json = new LinkedHashMap<String, Object>();
    json.put("peers", protocol.peers());
    json.put("membership", membership(protocol.swim()));
    json.put("clocks", this.node.inspect(StatsOperations::clocks));
    json.put("lag", SyncOperations.lag(this.node.lag(), protocol.peers()));
    json.put("broadcast", broadcast(protocol.broadcast(), this.node.skippedBroadcasts()));
    json.put("intake", intake(protocol.intake(), this.node.droppedMessages()));
    json.put("sync", sync(protocol.sync()));
    json.put("transport", transport(this.node.transportStats()));
    json.put("store", store(store.stats()));
    json.put("recent", recent.increases(faultCounters(protocol)));
    components.all().forEach(component -> json.putAll(component.stats()));
    ReaperStats reaper = store.stats().reaper();
    json.put(
        "deletions",
        this.node.inspect(machine -> tombstoneGc(machine.shared().retention(), reaper)));
    return json;
  }

  private static Map<String, @Nullable Object> store(StoreStats stats) {
    var json =
        new LinkedHashMap<String, @Nullable Object>(health(stats.health(), stats.diskSpace()));
    json.put("transactions", stats.transactions());
    json.put("commit_groups", stats.groups());
    json.put("wal_bytes", stats.wal().bytes());
    json.put("checkpoints", stats.wal().checkpoints());
    json.put("wal_restarts", stats.wal().restarts());
    json.put("wal_restarts_hindered", stats.wal().blockedRestarts());
    json.put("long_readers", stats.wal().longReaders());
    json.put("readers_reported", stats.wal().readersReported());
    json.put("readers_ended", stats.wal().readersInterrupted());
    json.put("log_pruned_bytes", stats.logPrunedBytes());
    return json;
  }

  /// Returns the health status of the database, with the start and reason of any problem, and its
  /// free disk space.
  static Map<String, Object> health(Health health, DiskSpace diskSpace) {
    var json = new LinkedHashMap<String, Object>();
    switch (health) {
      case Health.Healthy() -> json.put("health", "well");
      case Health.Unhealthy(var since, var reason) -> {
        json.put("health", "unwell");
        json.put("unwell_since", since.toString());
        json.put("unwell_reason", reason);
      }
    }
    json.put("disk_free_bytes", diskSpace.freeBytes());
    json.put("disk_nearly_full", diskSpace.isNearlyFull());
    return json;
  }

  /// Omits the peers that are gone, whose clocks would count as wrong forever. Must run on the
  /// event loop.
  private static Map<String, Object> clocks(NodeStateMachine machine) {
    PeerClocks.View clocks = machine.clocks();
    Set<ActorId> active = machine.peers().stream().map(Peer::actor).collect(Collectors.toSet());
    List<ActorId> ahead = clocks.ahead().stream().filter(active::contains).toList();
    List<ActorId> behind = clocks.behind().stream().filter(active::contains).toList();
    var json = new LinkedHashMap<String, Object>();
    json.put("ahead", ahead.size());
    json.put("behind", behind.size());
    json.put(
        "actors",
        Stream.concat(ahead.stream(), behind.stream()).map(ActorId::toUuidString).toList());
    json.put("ours_wrong", clocks.localIsSkewed());
    json.put("ours_unset", clocks.localIsUnset());
    return json;
  }

  /// Returns the tombstone GC statistics. Must run on the event loop.
  private static Map<String, @Nullable Object> tombstoneGc(
      RetentionTracker tracker, ReaperStats reaper) {
    long retention =
        tracker.effective().isZero()
            ? 0
            : Math.max(tracker.effective().toSeconds(), ReaperConfig.RETENTION_MIN.toSeconds());
    long before = tracker.collectionTime() - retention;
    var json = new LinkedHashMap<String, @Nullable Object>();
    json.put("remembered", reaper.remaining() < 0 ? null : reaper.remaining());
    json.put("forgotten", reaper.removed());
    json.put("without_retention", reaper.unlimited());
    json.put(
        "known_before",
        retention == 0 || before <= 0 ? null : Instant.ofEpochSecond(before).toString());
    json.put("retention_seconds", retention == 0 ? null : retention);
    json.put("keeps_growing", retention == 0 && reaper.unlimited() >= UNLIMITED_TOMBSTONES_MAX);
    // Programs for earlier releases read these fields. Collection waits for no member.
    json.put("has_quorum", true);
    List.of("waits_for", "waits_for_name", "waits_why", "waits_away_seconds")
        .forEach(field -> json.put(field, null));
    json.put("pushes_refused", 0);
    return json;
  }

  private static Map<String, Object> membership(SwimStats stats) {
    var json = new LinkedHashMap<String, Object>();
    json.put("alive", stats.alive());
    json.put("suspected", stats.suspected());
    json.put("down", stats.down());
    json.put("missed", stats.failed());
    json.put("ups", stats.ups());
    json.put("suspicions", stats.suspicions());
    json.put("accusations", stats.accusations());
    json.put("downs", stats.downs());
    json.put("verdicts", stats.verdicts());
    json.put("refutations", stats.refutations());
    json.put("rejoins", stats.rejoins());
    json.put("pauses", stats.pauses());
    json.put("health", stats.health());
    json.put("news_waiting", stats.updatesPending());
    json.put("news_dropped", stats.updatesDropped());
    json.put("news_held_back", stats.updatesSuppressed());
    json.put("members_refused", stats.membersRejected());
    json.put("other_cluster", stats.otherCluster());
    json.put("implausible", stats.implausible());
    return json;
  }

  /// @param commitsSkipped the number of local commits that never reached the state machine to be
  ///     broadcast
  private static Map<String, Object> broadcast(BroadcastStats stats, long commitsSkipped) {
    var json = new LinkedHashMap<String, Object>();
    json.put("originated", stats.originated());
    json.put("relayed", stats.relayed());
    json.put("duplicates", stats.duplicates());
    json.put("rumors_sent", stats.rumorsSent());
    json.put("bytes_sent", stats.bytesSent());
    json.put("messages_sent", stats.messagesSent());
    json.put("dropped", stats.dropped());
    json.put("pending", stats.pending());
    json.put("asked", stats.requested());
    json.put("answered", stats.served());
    json.put("refused", stats.rejected());
    json.put("missing", stats.missing());
    json.put("missing_refused", stats.missingRejected());
    json.put("kept", stats.cached());
    json.put("kept_bytes", stats.cachedBytes());
    json.put("commits_skipped", commitsSkipped);
    return json;
  }

  /// @param droppedBefore the number of messages that were dropped before they reached the state
  ///     machine
  private static Map<String, Object> intake(IntakeStats stats, long droppedBefore) {
    var json = new LinkedHashMap<String, Object>();
    json.put("queued", stats.queued());
    json.put("duplicates", stats.duplicates());
    json.put("dropped", stats.dropped() + droppedBefore);
    json.put("batches_failed", stats.batchesFailed());
    json.put("waiting", stats.waiting());
    json.put("actors_refused", 0); // there is no limit, but programs read the field
    return json;
  }

  private static Map<String, Object> sync(SyncStats stats) {
    var json = new LinkedHashMap<String, Object>();
    json.put("rounds", stats.rounds());
    json.put("sessions", stats.clientSessions());
    json.put("changesets_received", stats.changesetsReceived());
    json.put("served", stats.served());
    json.put("turned_away", stats.rejected());
    json.put("malformed", stats.malformed());
    return json;
  }

  private static Map<String, Object> transport(TransportStats stats) {
    var json = new LinkedHashMap<String, Object>();
    json.put("datagrams_sent", stats.datagramsSent());
    json.put("datagrams_received", stats.datagramsReceived());
    json.put("datagrams_dropped", stats.datagramsDropped());
    json.put("uni_sent", stats.uniSent());
    json.put("uni_sent_bytes", stats.uniSentBytes());
    json.put("uni_dropped", stats.uniDropped());
    json.put("open_outgoing", stats.openOutgoing());
    json.put("open_inbound", stats.openInbound());
    json.put("tcp_fallbacks", stats.tunnelsOpened());
    json.put("open_streams", stats.openStreams());
    json.put("malformed", stats.malformed().values().stream().mapToLong(Long::longValue).sum());
    return json;
  }

  DigestReply digest() {
    ContentDigest digest = store.digest();
    return new DigestReply(
        digest.rowCount(),
        "%016x".formatted(digest.rows()),
        "%016x".formatted(digest.clocks() + digest.tombstones()));
  }
}
