package dev.verdigris.sync;

import dev.verdigris.deletion.SyncGate;
import dev.verdigris.model.ActorGroup;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorRecord;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.ProvisionalState;
import dev.verdigris.model.Timestamp;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.SyncEnd;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.ProvisionalVersions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The server side of anti-entropy sync. It performs no I/O and is not thread-safe.
///
/// Each session serves one request at a time, in order, and only for versions that are stored
/// locally. A session never queues more than [#REQUESTS_WAITING_MAX] requests of
/// [#NEEDS_PER_REQUEST_MAX] needs each.
public final class SyncServer {
  public static final int NEEDS_PER_REQUEST_MAX = 1_024;
  public static final int REQUESTS_WAITING_MAX = 16;

  private static final int EPOCHS_PER_MESSAGE_MAX = 4_096;

  private final SyncConfig config;
  private final ActorId self;
  private ClusterId cluster;
  private final CachedSyncState localState;
  private final ProvisionalVersions provisional;
  private final SyncGate gate;
  private final HybridClock clock;
  private final Predicate<ActorId> isNear;
  private final TreeMap<SyncId, Session> sessions = new TreeMap<>();
  private final BulkWriters bulkWriters = new BulkWriters();

  private boolean leaving;
  private long served;
  private long rejected;
  private long malformed;

  private record Comparison(Timestamp clock, long snapshotBytes) {}

  private static final class Session {
    final ActorId peer;

    /// This node's versions when the session began.
    final ActorRecords baseline;

    /// The provisional versions that were last sent to the client.
    ProvisionalState announced = ProvisionalState.NONE;

    final ArrayDeque<List<Need>> waiting = new ArrayDeque<>();
    boolean serving;

    /// Whether the client is outdated, or only reads the state.
    boolean ignoresHorizon;

    /// The horizon that the client has received.
    GcHorizon horizon = GcHorizon.EMPTY;

    /// The time at which a comparison of groups began; null unless the client has
    /// yet to ask for the state.
    @Nullable Comparison comparison;

    /// Whether a snapshot was offered and has not been requested yet.
    boolean offersSnapshot;

    /// Whether a snapshot was requested and is waiting for the current response to finish.
    boolean snapshotRequested;

    boolean isSendingSnapshot;

    /// When the peer last sent a message, or a response last started or finished.
    Moment lastActivityAt;

    Session(ActorId peer, ActorRecords baseline, Moment lastActivityAt) {
      this.baseline = baseline;
      this.peer = peer;
      this.lastActivityAt = lastActivityAt;
    }
  }

  /// @param isNear whether a peer is in this node's latency zone
  public SyncServer(
      SyncConfig config,
      ActorId self,
      ClusterId cluster,
      CachedSyncState localState,
      ProvisionalVersions provisional,
      SyncGate gate,
      HybridClock clock,
      Predicate<ActorId> isNear) {
    this.config = config;
    this.self = self;
    this.cluster = cluster;
    this.localState = localState;
    this.provisional = provisional;
    this.gate = gate;
    this.clock = clock;
    this.isNear = isNear;
  }

  /// Switches to another cluster. Open sessions continue.
  public void moveTo(ClusterId other) {
    cluster = other;
  }

  /// Records how broadcast has classified a local or pushed chunk.
  public void onBroadcast(Changeset.Full chunk, boolean isBulk, Moment now) {
    bulkWriters.onBroadcast(chunk, isBulk, now);
  }

  /// Handles a session that a peer opened.
  ///
  /// @param snapshotBytes see [SyncMessage.State#snapshotBytes]
  public void onAccepted(
      SyncId id,
      SyncMessage.Start first,
      long snapshotBytes,
      Moment now,
      Consumer<? super Effect> out) {
    SyncMessage.Reason rejection = rejectionReason(first);
    if (rejection != null) {
      rejected++;
      out.accept(new Effect.SendSync(id, new SyncMessage.Rejected(rejection)));
      out.accept(new Effect.CloseSync(id, SyncEnd.REJECTED));
      return;
    }
    served++;
    closeExistingSessionOf(first.from(), out);
    boolean comparesGroups = comparesGroups(first);
    if (comparesGroups
        ? first.recordsHash() == localState.recordsHash()
        : first.digest() == localState.digest()) {
      sendProvisional(id, out);
      out.accept(new Effect.SendSync(id, new SyncMessage.Equal(clock.now())));
      out.accept(new Effect.CloseSync(id, SyncEnd.DONE));
      return;
    }
    var session = new Session(first.from(), localState.records(), now);

    session.ignoresHorizon = !first.comparesKeys();
    sessions.put(id, session);
    SyncInvariants.checkServer(config, sessions.size());
    out.accept(new Effect.EmitEvent(new Event.SyncStarted(id, first.from())));
    // Such a client would merge its old rows into the snapshot without comparing their keys.
    boolean withholdsSnapshot = session.ignoresHorizon && !gate.horizon().isEmpty();
    var start = new Comparison(clock.now(), withholdsSnapshot ? 0 : snapshotBytes);
    if (comparesGroups) {
      session.comparison = start;
      sendDigests(id, List.of(ActorGroup.ALL), out);
    } else {
      sendHorizon(id, session, List.of(ActorGroup.ALL), out);
      sendState(id, session, localState.state(), start, out);
    }
    out.accept(new Effect.StartTimer(new TimerKey.SyncTimeout(id), config.idleTimeout()));
  }

  /// Returns whether a session compares groups of actors, and so also delivers their epochs.
  public boolean comparesGroups(SyncMessage.Start first) {
    return first.recordsHash() != 0 && localState.isLarge(config.sizes());
  }

  private void sendDigests(SyncId id, List<ActorGroup> groups, Consumer<? super Effect> out) {
    var digests = new ArrayList<ActorGroup.Digest>();
    groups.forEach(group -> digests.addAll(localState.records().subgroupDigests(group)));
    out.accept(new Effect.SendSync(id, new SyncMessage.GroupDigests(digests)));
  }

  private void listGroups(
      SyncId id,
      Session session,
      Comparison start,
      List<ActorGroup> groups,
      Consumer<? super Effect> out) {
    session.comparison = null;
    var versions = new TreeMap<ActorId, ActorVersions>();
    var epochs = new ArrayList<Epoch>();
    List<ActorRecord> records =
        groups.stream()
            .flatMap(localState.records()::stream)
            .limit(AdvertisedSyncState.ACTORS_MAX + 1)
            .toList();
    if (records.size() > AdvertisedSyncState.ACTORS_MAX) {
      closeAsMalformed(id, out);
      return;
    }
    for (ActorRecord record : records) {
      epochs.addAll(record.epochs());
      if (record.hasVersions()) {
        versions.put(record.actor(), record.versions());
      }
    }
    for (int from = 0; from < epochs.size(); from += EPOCHS_PER_MESSAGE_MAX) {
      int to = Math.min(epochs.size(), from + EPOCHS_PER_MESSAGE_MAX);
      out.accept(new Effect.SendSync(id, new SyncMessage.Epochs(epochs.subList(from, to))));
    }
    sendHorizon(id, session, groups, out);
    sendState(id, session, new SyncState(versions), start, out);
  }

  /// The actors that have versions come first, because the client can request only those. The
  /// awaited entries of all groups are included, because equal versions do not reveal them.
  private void sendHorizon(
      SyncId id, Session session, List<ActorGroup> groups, Consumer<? super Effect> out) {
    if (session.ignoresHorizon || gate.horizon().isEmpty()) {
      return;
    }
    session.horizon =
        GcHorizon.EMPTY.withAll(
            Stream.concat(
                    groups.stream().flatMap(gate.horizon()::entries),
                    gate.awaitedEntries(localState.state()).stream())
                .distinct()
                .sorted(
                    Comparator.comparing(
                        entry -> localState.get(entry.actor()).head().value() == 0))
                .limit(AdvertisedSyncState.ACTORS_MAX));
    out.accept(new Effect.SendSync(id, new SyncMessage.Horizon(session.horizon)));
  }

  private void sendState(
      SyncId id, Session session, SyncState state, Comparison start, Consumer<? super Effect> out) {
    session.offersSnapshot = start.snapshotBytes() > 0;
    SyncState advertised = AdvertisedSyncState.of(state, self);
    sendProvisional(id, out);
    Dependencies backlog = bulkWriters.backlogOf(advertised, session.lastActivityAt);
    if (!backlog.isEmpty()) {
      out.accept(new Effect.SendSync(id, new SyncMessage.Backlog(backlog)));
    }
    out.accept(
        new Effect.SendSync(
            id, new SyncMessage.State(start.clock(), advertised, start.snapshotBytes())));
  }

  private void sendProvisional(SyncId id, Consumer<? super Effect> out) {
    ProvisionalState state = provisional.state();
    if (!state.isEmpty()) {
      out.accept(new Effect.SendSync(id, new SyncMessage.Provisional(state)));
    }
  }

  /// Closes any open session with the peer. A peer needs only one, so a new session means that the
  /// old one failed unnoticed.
  private void closeExistingSessionOf(ActorId peer, Consumer<? super Effect> out) {
    for (SyncId id : List.copyOf(sessions.keySet())) {
      Session session = sessions.get(id);
      if (session != null && session.peer.equals(peer)) {
        close(id, SyncEnd.BROKEN, out);
      }
    }
  }

  private SyncMessage.@Nullable Reason rejectionReason(SyncMessage.Start first) {
    if (!first.cluster().equals(cluster) || first.from().equals(self)) {
      return SyncMessage.Reason.OTHER_CLUSTER;
    }
    if (leaving) {
      return SyncMessage.Reason.LEAVING;
    }
    return hasCapacityFor(first.from()) ? null : SyncMessage.Reason.BUSY;
  }

  /// Sessions over thin links last for minutes, so one near peer is admitted beyond them.
  private boolean hasCapacityFor(ActorId peer) {
    List<ActorId> others =
        sessions.values().stream()
            .map(session -> session.peer)
            .filter(other -> !other.equals(peer))
            .toList();
    return others.size() < config.serverSessionsMax()
        || (others.size() == config.serverSessionsMax()
            && isNear.test(peer)
            && others.stream().noneMatch(isNear));
  }

  public void onMessage(SyncId id, SyncMessage message, Moment now, Consumer<? super Effect> out) {
    Session session = sessions.get(id);
    if (session == null) {
      return;
    }
    session.lastActivityAt = session.serving ? session.lastActivityAt : now;
    Comparison comparison = session.comparison;
    switch (message) {
      case SyncMessage.SplitGroups(var groups)
          when comparison != null && groups.stream().allMatch(ActorGroup::canSplit) ->
          sendDigests(id, groups, out);
      case SyncMessage.ListGroups(var groups) when comparison != null ->
          listGroups(id, session, Objects.requireNonNull(comparison), groups, out);
      case SyncMessage.Request(var needs) -> request(id, session, needs, now, out);
      case SyncMessage.WantSnapshot _ when session.offersSnapshot -> {
        session.offersSnapshot = false;
        session.snapshotRequested = true;
        serveNext(id, session, now, out);
      }
      case SyncMessage.Start _,
          SyncMessage.Epochs _,
          SyncMessage.State _,
          SyncMessage.CatchingUp _,
          SyncMessage.Stopping _,
          SyncMessage.Backlog _,
          SyncMessage.GroupDigests _,
          SyncMessage.SplitGroups _,
          SyncMessage.ListGroups _,
          SyncMessage.Removals _,
          SyncMessage.Retention _,
          SyncMessage.Horizon _,
          SyncMessage.Equal _,
          SyncMessage.Rejected _,
          SyncMessage.DependsOn _,
          SyncMessage.Provisional _,
          SyncMessage.Changes _,
          SyncMessage.RequestDone _,
          SyncMessage.WantSnapshot _,
          SyncMessage.SnapshotPart _,
          SyncMessage.SnapshotDone _ ->
          closeAsMalformed(id, out);
    }
  }

  private void request(
      SyncId id, Session session, List<Need> needs, Moment now, Consumer<? super Effect> out) {
    if (needs.size() > NEEDS_PER_REQUEST_MAX || session.waiting.size() >= REQUESTS_WAITING_MAX) {
      closeAsMalformed(id, out);
      return;
    }
    session.waiting.add(needs);
    serveNext(id, session, now, out);
  }

  private void serveNext(SyncId id, Session session, Moment now, Consumer<? super Effect> out) {
    while (!session.serving && !session.waiting.isEmpty()) {
      var servable = new ArrayList<Need>();
      // Duplicate ranges are served once. Otherwise a small request could trigger a huge response.
      var seen = new InFlightRequests();
      for (Need need : session.waiting.remove()) {
        for (Need remainder : seen.subtractFrom(need)) {
          seen.add(remainder);
          servable.addAll(Needs.clip(remainder, localState.get(remainder.actor())));
        }
      }
      if (servable.stream().anyMatch(need -> gate.mayOmitDeletions(need, session.horizon))) {
        close(id, SyncEnd.REJECTED, out);
        return;
      }
      if (servable.isEmpty()) {
        out.accept(new Effect.SendSync(id, new SyncMessage.RequestDone()));
      } else {
        session.serving = true;
        session.lastActivityAt = now;
        announceProvisional(id, session, servable, out);
        out.accept(new Effect.ServeChanges(id, servable, session.baseline));
      }
    }
    if (!session.serving && session.snapshotRequested) {
      session.snapshotRequested = false;
      session.serving = true;
      session.isSendingSnapshot = true;
      out.accept(new Effect.SendSnapshot(id));
    }
  }

  /// A version that is provisional on this node is provisional on the client too.
  private void announceProvisional(
      SyncId id, Session session, List<Need> needs, Consumer<? super Effect> out) {
    for (Need need : needs) {
      VersionRange versions =
          switch (need) {
            case Need.Whole(_, var range) -> range;
            case Need.Part(_, var version, _) -> VersionRange.single(version);
          };
      ProvisionalState needed =
          provisional.stateOf(need.actor(), versions.first().value(), versions.last().value());
      if (!needed.isEmpty() && !needed.equals(session.announced)) {
        session.announced = needed;
        out.accept(new Effect.SendSync(id, new SyncMessage.Provisional(needed)));
      }
    }
  }

  /// Handles the completion of the session's last [Effect.ServeChanges] or [Effect.SendSnapshot].
  public void onServed(SyncId id, Moment now, Consumer<? super Effect> out) {
    Session session = sessions.get(id);
    if (session != null) {
      session.serving = false;
      session.isSendingSnapshot = false;
      session.lastActivityAt = now;
      serveNext(id, session, now, out);
      if (!session.serving && sessions.containsKey(id)) {
        out.accept(new Effect.StartTimer(new TimerKey.SyncTimeout(id), config.idleTimeout()));
      }
    }
  }

  /// Handles [TimerKey.SyncTimeout] for an incoming session.
  public void checkTimeout(SyncId id, Moment now, Consumer<? super Effect> out) {
    Session session = sessions.get(id);
    if (session == null) {
      return;
    }
    var allowed = session.serving ? config.serveTimeout() : config.idleTimeout();
    var remaining =
        session.isSendingSnapshot
            ? config.idleTimeout()
            : allowed.minus(now.since(session.lastActivityAt));
    if (remaining.isPositive()) {
      out.accept(new Effect.StartTimer(new TimerKey.SyncTimeout(id), remaining));
    } else {
      close(id, SyncEnd.TIMED_OUT, out);
    }
  }

  /// Handles the end of a stream.
  public void onClosed(SyncId id, SyncEnd end, Consumer<? super Effect> out) {
    removeSession(id, end, out);
  }

  /// Rejects all new sessions from now on. Open sessions continue.
  public void leave() {
    leaving = true;
  }

  private void closeAsMalformed(SyncId id, Consumer<? super Effect> out) {
    malformed++;
    close(id, SyncEnd.MALFORMED, out);
  }

  private void close(SyncId id, SyncEnd end, Consumer<? super Effect> out) {
    out.accept(new Effect.CloseSync(id, end));
    removeSession(id, end, out);
  }

  private void removeSession(SyncId id, SyncEnd end, Consumer<? super Effect> out) {
    Session session = sessions.remove(id);
    if (session != null) {
      out.accept(new Effect.StopTimer(new TimerKey.SyncTimeout(id)));
      out.accept(new Effect.EmitEvent(new Event.SyncEnded(id, session.peer, end, 0)));
    }
  }

  int openSessionCount() {
    return sessions.size();
  }

  /// Returns the client's statistics combined with those of the server.
  public SyncStats addTo(SyncStats client) {
    return new SyncStats(
        client.rounds(),
        client.clientSessions(),
        client.changesetsReceived(),
        served,
        rejected,
        client.malformed() + malformed,
        client.clientOpen(),
        openSessionCount());
  }
}
