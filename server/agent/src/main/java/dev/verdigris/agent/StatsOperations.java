package dev.verdigris.agent;

import dev.verdigris.admin.ComponentStats;
import dev.verdigris.admin.DigestReply;
import dev.verdigris.admin.HealthReply;
import dev.verdigris.admin.LagReply;
import dev.verdigris.admin.MembershipCounters;
import dev.verdigris.admin.ReplicationCounters;
import dev.verdigris.admin.StatsReply;
import dev.verdigris.admin.WriterReply;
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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The admin commands that report the statistics of the node and its components, and the digest of
/// its data.
record StatsOperations(
    NodeContext node, StoreMaintenance store, ComponentSet components, RecentCounters recent) {
  /// This many tombstones take about 20 MB.
  private static final long UNLIMITED_TOMBSTONES_MAX = 250_000;

  private static final int WRITERS_MAX = 10;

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

  private StatsReply.Recent faultCounters(ProtocolStats protocol) {
    return new StatsReply.Recent(
        protocol.intake().dropped() + protocol.broadcast().dropped() + node.droppedMessages(),
        protocol.broadcast().leftToSync(),
        protocol.swim().membersRejected(),
        protocol.swim().otherCluster(),
        protocol.swim().pauses(),
        store.stats().wal().readersInterrupted());
  }

  StatsReply all() throws InterruptedException {
    ProtocolStats protocol = this.node.protocolStats();
    ComponentStats.Memory memory = null;
    ComponentStats.Backup backup = null;
    for (var component : components.all()) {
      switch (component.stats()) {
        case ComponentStats.Memory section -> memory = section;
        case ComponentStats.Backup section -> backup = section;
        case null -> {}
      }
    }
    ReaperStats reaper = store.stats().reaper();
    return new StatsReply(
        protocol.peers(),
        membership(protocol.swim()),
        this.node.inspect(StatsOperations::clocks),
        LagReply.Total.of(this.node.lag(), protocol.peers()),
        broadcast(protocol.broadcast(), this.node.skippedBroadcasts()),
        intake(protocol.intake(), this.node.droppedMessages()),
        sync(protocol.sync()),
        transport(this.node.transportStats()),
        store(store.stats()),
        writers(),
        recent.increases(faultCounters(protocol)),
        memory,
        backup,
        this.node.inspect(machine -> tombstoneGc(machine.shared().retention(), reaper)));
  }

  private List<WriterReply> writers() {
    Map<ActorId, String> names = components.nodeNames();
    return node.store().writeRates().busiest(WRITERS_MAX).stream()
        .map(rate ->
            new WriterReply(
                rate.source().actor().toUuidString(),
                names.get(rate.source().actor()),
                rate.source().actor().equals(node.actor()),
                rate.source().table(),
                rate.source().user().isEmpty() ? null : rate.source().user(),
                Math.round(rate.rowsPerSecond()),
                Math.round(rate.bytesPerSecond())))
        .toList();
  }

  private static StatsReply.Store store(StoreStats stats) {
    return new StatsReply.Store(
        condition(stats.health(), stats.diskSpace()),
        stats.transactions(),
        stats.groups(),
        stats.wal().bytes(),
        stats.wal().checkpoints(),
        stats.wal().restarts(),
        stats.wal().blockedRestarts(),
        stats.wal().longReaders(),
        stats.wal().readersReported(),
        stats.wal().readersInterrupted(),
        stats.logPrunedBytes());
  }

  /// Returns the health status of the database, with the start and reason of any problem, and its
  /// free disk space.
  static HealthReply.Condition condition(Health health, DiskSpace disk) {
    return switch (health) {
      case Health.Healthy() ->
          new HealthReply.Condition("well", null, null, disk.freeBytes(), disk.isNearlyFull());
      case Health.Unhealthy(var since, var reason) ->
          new HealthReply.Condition(
              "unwell", since.toString(), reason, disk.freeBytes(), disk.isNearlyFull());
    };
  }

  /// Omits the peers that are gone, whose clocks would count as wrong forever. Must run on the
  /// event loop.
  private static StatsReply.Clocks clocks(NodeStateMachine machine) {
    PeerClocks.View clocks = machine.clocks();
    Set<ActorId> active = machine.peers().stream().map(Peer::actor).collect(Collectors.toSet());
    List<ActorId> ahead = clocks.ahead().stream().filter(active::contains).toList();
    List<ActorId> behind = clocks.behind().stream().filter(active::contains).toList();
    return new StatsReply.Clocks(
        ahead.size(),
        behind.size(),
        Stream.concat(ahead.stream(), behind.stream()).map(ActorId::toUuidString).toList(),
        clocks.localIsSkewed(),
        clocks.localIsUnset());
  }

  /// Returns the tombstone GC statistics. Must run on the event loop.
  private static StatsReply.Tombstones tombstoneGc(RetentionTracker tracker, ReaperStats reaper) {
    long retention =
        tracker.effective().isZero()
            ? 0
            : Math.max(tracker.effective().toSeconds(), ReaperConfig.RETENTION_MIN.toSeconds());
    long before = tracker.collectionTime() - retention;

    return new StatsReply.Tombstones(
        reaper.remaining() < 0 ? null : reaper.remaining(),
        reaper.removed(),
        reaper.unlimited(),
        retention == 0 || before <= 0 ? null : Instant.ofEpochSecond(before).toString(),
        retention == 0 ? null : retention,
        retention == 0 && reaper.unlimited() >= UNLIMITED_TOMBSTONES_MAX);
  }

  private static MembershipCounters membership(SwimStats stats) {
    return new MembershipCounters(
        stats.alive(),
        stats.suspected(),
        stats.down(),
        stats.failed(),
        stats.ups(),
        stats.suspicions(),
        stats.accusations(),
        stats.downs(),
        stats.verdicts(),
        stats.refutations(),
        stats.rejoins(),
        stats.pauses(),
        stats.health(),
        stats.updatesPending(),
        stats.updatesDropped(),
        stats.updatesSuppressed(),
        stats.membersRejected(),
        stats.otherCluster(),
        stats.implausible());
  }

  /// @param commitsSkipped the number of local commits that never reached the state machine to be
  ///     broadcast
  private static ReplicationCounters.Broadcast broadcast(
      BroadcastStats stats, long commitsSkipped) {
    return new ReplicationCounters.Broadcast(
        stats.originated(),
        stats.relayed(),
        stats.duplicates(),
        stats.rumorsSent(),
        stats.bytesSent(),
        stats.messagesSent(),
        stats.dropped(),
        stats.leftToSync(),
        stats.pending(),
        stats.requested(),
        stats.served(),
        stats.rejected(),
        stats.missing(),
        stats.missingRejected(),
        stats.cached(),
        stats.cachedBytes(),
        commitsSkipped);
  }

  /// @param droppedBefore the number of messages that were dropped before they reached the state
  ///     machine
  private static ReplicationCounters.Intake intake(IntakeStats stats, long droppedBefore) {
    return new ReplicationCounters.Intake(
        stats.queued(),
        stats.duplicates(),
        stats.dropped() + droppedBefore,
        stats.batchesFailed(),
        stats.waiting());
  }

  private static ReplicationCounters.Sync sync(SyncStats stats) {
    return new ReplicationCounters.Sync(
        stats.rounds(),
        stats.clientSessions(),
        stats.changesetsReceived(),
        stats.served(),
        stats.rejected(),
        stats.malformed());
  }

  private static ReplicationCounters.Transport transport(TransportStats stats) {
    return new ReplicationCounters.Transport(
        stats.datagramsSent(),
        stats.datagramsReceived(),
        stats.datagramsDropped(),
        stats.uniSent(),
        stats.uniSentBytes(),
        stats.uniDropped(),
        stats.openOutgoing(),
        stats.openInbound(),
        stats.tunnelsOpened(),
        stats.openStreams(),
        stats.malformed().values().stream().mapToLong(Long::longValue).sum());
  }

  DigestReply digest() {
    ContentDigest digest = store.digest();
    return new DigestReply(
        digest.rowCount(),
        "%016x".formatted(digest.rows()),
        "%016x".formatted(digest.clocks() + digest.tombstones()));
  }
}
