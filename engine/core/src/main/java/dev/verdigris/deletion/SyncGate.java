package dev.verdigris.deletion;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Stops sync between two nodes while one of them is stale, and has this node compare its keys if it is
/// the one.
///
/// A node is *stale* towards a peer if it lacks a version that the peer's [GcHorizon] covers and its
/// own does not. It would receive that version without its deletions, and would send rows that the
/// peer can no longer recognize as deleted.
public final class SyncGate {
  /// A peer that has not caught up may lack the versions that prove a deletion, and does not show
  /// which versions are missing. A stale node looks for a better one for this long.
  static final Duration PEER_SEARCH_TIME = Duration.ofSeconds(15);

  /// Leaves time to sync with other peers after a comparison has failed.
  static final Duration RETRY_DELAY = Duration.ofSeconds(2);

  private final Function<ActorId, RangeSet> contested;
  private GcHorizon horizon;

  /// Includes all [#awaitedEntries], and saves a scan of the whole horizon in each sync.
  private GcHorizon possiblyAwaited;

  private @Nullable Report report;
  private @Nullable Comparison comparison;
  private @Nullable Moment retryAt;

  /// The last peer towards which this node was found stale, and the time of the first such finding.
  private record Report(ActorId peer, Moment since) {}

  private record Comparison(Effect.CompareKeys task, boolean isStarted) {}

  /// @param contested returns the versions of an actor that may denote more than one transaction
  public SyncGate(TombstoneGcState stored, Function<ActorId, RangeSet> contested) {
    this.contested = contested;
    horizon = stored.horizon();
    possiblyAwaited = horizon;
  }

  /// Returns whether this node may request changes from a peer. If not, it may be [#isComparing] now.
  public boolean admits(PeerState peer, SyncState local, Moment now, Consumer<? super Effect> out) {
    InvariantViolationError.check(
        comparison == null, "a node must not sync while it compares keys");
    if (!lacksCollected(local, horizon, peer.horizon().entries())) {
      if (peer.groups().isComplete()) {
        withdrawReportOf(peer.actor(), out);
      }
      return !lacksCollected(peer.versions(), peer.horizon(), entriesFor(peer))
          && !isStaleInEqualGroups(peer, local);
    }
    Duration staleFor = now.since(report(peer.actor(), now, out).since());
    boolean mayFindBetterPeer =
        ((!peer.isCaughtUp() && !peer.isOnlyPeer()) || isBehindItsHorizon(peer, local))
            && staleFor.compareTo(PEER_SEARCH_TIME) < 0;
    if (!mayFindBetterPeer) {
      plan(
          new Comparison(
              new Effect.CompareKeys(peer.actor(), peer.horizon(), missing(local, peer)), false),
          now);
    }
    return false;
  }

  /// Returns whether a peer is stale in groups in which it has the same versions as this node. That
  /// happens if both were away, and only this node has compared its keys.
  private boolean isStaleInEqualGroups(PeerState peer, SyncState local) {
    return !awaitedEntries(local).isEmpty()
        && lacksCollected(
            local,
            peer.horizon(),
            peer.groups().equal().stream()
                .flatMap(possiblyAwaited::entries)
                .filter(entry -> isAwaited(entry, local)));
  }

  /// Returns the entries of the horizon that cover a version which this node lacks. There are usually
  /// none, except between a comparison and the end of the following sync.
  public List<GcHorizon.Entry> awaitedEntries(SyncState local) {
    List<GcHorizon.Entry> awaited =
        possiblyAwaited.entries().filter(entry -> isAwaited(entry, local)).toList();
    if (awaited.size() <= possiblyAwaited.size() / 2) {
      possiblyAwaited = GcHorizon.EMPTY.withAll(awaited.stream());
    }
    return awaited;
  }

  private static boolean isAwaited(GcHorizon.Entry entry, SyncState local) {
    return !completeVersions(local, entry.actor()).containsAll(RangeSet.of(1, entry.version()));
  }

  /// Returns whether a peer has adopted a third node's horizon, and has not yet synced with that node.
  /// Even if it is the only peer so far, it then proves that there is another.
  private static boolean isBehindItsHorizon(PeerState peer, SyncState local) {
    return peer.horizon()
        .entries()
        .anyMatch(each ->
            !completeVersions(peer.versions(), each.actor())
                .plus(completeVersions(local, each.actor()))
                .contains(each.version()));
  }

  /// Includes the versions of the peer's horizon, which a peer that is itself catching up may lack.
  private static SortedMap<ActorId, RangeSet> missing(SyncState local, PeerState peer) {
    var missing = new TreeMap<ActorId, RangeSet>();
    peer.horizon()
        .entries()
        .forEach(each -> missing.put(each.actor(), RangeSet.of(each.version(), each.version())));
    peer.versions()
        .actors()
        .forEach((actor, known) -> missing.merge(actor, known.completeVersions(), RangeSet::plus));
    missing.replaceAll((actor, versions) -> versions.minus(completeVersions(local, actor)));
    missing.values().removeIf(RangeSet::isEmpty);
    return missing;
  }

  /// A contested version counts as missing, because the node may have the other transaction of that number.
  private boolean lacksCollected(SyncState node, GcHorizon own, Stream<GcHorizon.Entry> other) {
    return other.anyMatch(entry -> {
      RangeSet needed = own.uncovered(entry);
      return !needed.isEmpty()
          && !completeVersions(node, entry.actor())
              .minus(contested.apply(entry.actor()))
              .containsAll(needed);
    });
  }

  private Stream<GcHorizon.Entry> entriesFor(PeerState peer) {
    return peer.groups().listed().stream().flatMap(horizon::entries);
  }

  private static RangeSet completeVersions(SyncState node, ActorId actor) {
    return node.actors().getOrDefault(actor, ActorVersions.EMPTY).completeVersions();
  }

  private Report report(ActorId peer, Moment now, Consumer<? super Effect> out) {
    report = new Report(peer, report == null ? now : report.since());
    out.accept(new Effect.EmitEvent(new Event.Staleness(peer)));
    return report;
  }

  private void withdrawReportOf(ActorId peer, Consumer<? super Effect> out) {
    if (isStaleTowards(peer)) {
      withdrawReport(out);
    }
  }

  private void withdrawReport(Consumer<? super Effect> out) {
    report = null;
    out.accept(new Effect.EmitEvent(new Event.Staleness(null)));
  }

  private void plan(Comparison next, Moment now) {
    if (retryAt == null || !retryAt.isAfter(now)) {
      comparison = next;
    }
  }

  /// Returns whether this node is stale towards any peer.
  public boolean isStale() {
    return report != null;
  }

  /// Returns whether this node has last found itself stale towards this peer. Only another sync with the
  /// peer shows whether it still is.
  public boolean isStaleTowards(ActorId peer) {
    return report != null && report.peer().equals(peer);
  }

  /// Returns whether a comparison is planned or running. Sync must pause until it ends, because it
  /// would miss rows that arrive meanwhile.
  public boolean isComparing() {
    return comparison != null;
  }

  /// Starts a planned comparison. Call this when all changes from sync have been applied.
  public void startComparison(Consumer<? super Effect> out) {
    if (comparison != null && !comparison.isStarted()) {
      comparison = new Comparison(comparison.task(), true);
      out.accept(comparison.task());
    }
  }

  public void onCompared(boolean succeeded, Moment now, Consumer<? super Effect> out) {
    Comparison ended = Objects.requireNonNull(comparison);
    comparison = null;
    if (!succeeded) {
      retryAt = now.plus(RETRY_DELAY);
      return;
    }
    InvariantViolationError.check(
        ended.task().horizon().entries().allMatch(entry -> horizon.uncovered(entry).isEmpty()),
        "a comparison must end by adopting the peer's horizon");
    withdrawReport(out);
  }

  public void onHorizonRaised(GcHorizon added) {
    horizon = horizon.withAll(added.entries());
    possiblyAwaited = possiblyAwaited.withAll(added.entries());
  }

  /// Records that this node has everything that a peer had.
  public void onCaughtUp(ActorId peer, Consumer<? super Effect> out) {
    if (comparison == null) {
      withdrawReportOf(peer, out);
    }
  }

  /// Returns whether a request includes a version that may have lost deletions without the client's
  /// knowledge.
  ///
  /// @param known the horizon against which the client has checked itself
  public boolean mayOmitDeletions(Need need, GcHorizon known) {
    RangeSet unknown =
        known.uncovered(new GcHorizon.Entry(need.actor(), horizon.versionOf(need.actor())));
    return switch (need) {
      case Need.Whole(_, var versions) ->
          unknown.intersects(versions.first().value(), versions.last().value());
      case Need.Part(_, var version, _) -> unknown.contains(version.value());
    };
  }

  /// Drops what concerns members that are down. Call this periodically.
  public void retainPeers(Set<ActorId> live, Consumer<? super Effect> out) {
    if (report != null && comparison == null && !live.contains(report.peer())) {
      withdrawReport(out);
    }
  }

  public GcHorizon horizon() {
    return horizon;
  }
}
