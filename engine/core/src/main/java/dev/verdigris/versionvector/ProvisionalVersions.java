package dev.verdigris.versionvector;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.RangeSet;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tracks the versions that may be stored without their effect. Confined to the event loop.
///
/// A changeset omits the cells that were overwritten on its sender, so its receiver shows older values
/// until it also has the overwriting versions. Those can in turn be incomplete. This class therefore
/// keeps one set, of such changesets and of all their [Dependencies]. The versions in the set are
/// *provisional* until every one of them is stored. See `docs/design/sync.md#provisional-versions`.
public final class ProvisionalVersions {
  /// A version that no peer has offered for this long may be lost with its writer. From then on, it
  /// keeps only that writer's versions provisional.
  static final Duration UNAVAILABLE_AFTER = Duration.ofMinutes(1);

  /// After this further time, this node stops waiting for such a version.
  static final Duration FORGOTTEN_AFTER = Duration.ofHours(1);

  private final ActorId self;
  private final VersionVectorView stored;

  /// Unknown only until a peer lists its whole state.
  private Dependencies awaited = Dependencies.NONE;

  /// Whether all versions are provisional, because `awaited` has been unknown since it was last empty.
  private boolean includesAll;

  /// The awaited versions that have neither arrived nor been offered since `stalledSince`.
  private Dependencies stalled = Dependencies.NONE;

  private Moment stalledSince = Moment.START;

  /// The unavailable versions, and the provisional ones of the same actors.
  private Dependencies abandoned = Dependencies.NONE;

  private Moment abandonedAt = Moment.START;

  /// What the database has; null if that is not known, because a batch has failed.
  private @Nullable Dependencies saved = Dependencies.NONE;

  public ProvisionalVersions(ActorId self, VersionVectorView stored) {
    this.self = self;
    this.stored = stored;
  }

  /// Resumes with the last result of [#takeUnsaved] that the database has stored.
  public void load(Dependencies persisted) {
    saved = persisted;
    add(persisted.map((actor, versions) -> actor.equals(self) ? RangeSet.EMPTY : versions));
    onVersionsChanged();
  }

  /// Returns whether any version from `first` to `last` is provisional. A local one never is.
  public boolean intersects(ActorId actor, long first, long last) {
    return !actor.equals(self)
        && (includesAll
            || awaited.intersects(actor, first, last)
            || abandoned.intersects(actor, first, last));
  }

  /// Returns whether this node waits for versions that it can expect to receive.
  public boolean isWaiting() {
    return !awaited.isEmpty();
  }

  /// Returns what a peer needs besides this node's stored versions if it receives these from this node.
  public Dependencies dependenciesOf(ActorId actor, long first, long last) {
    if (includesAll && !actor.equals(self)) {
      return Dependencies.UNKNOWN;
    }
    return (awaited.intersects(actor, first, last) ? awaited : Dependencies.NONE)
        .plus(abandoned.intersects(actor, first, last) ? abandoned : Dependencies.NONE);
  }

  /// Records that a peer with this state has begun to send changesets.
  ///
  /// @param isWhole whether the state includes everything that this node may be missing
  public void onSyncBegun(SortedMap<ActorId, ActorVersions> peerState, boolean isWhole) {
    add(isWhole ? missingFrom(peerState) : Dependencies.UNKNOWN);
  }

  /// Records further dependencies of the changesets that a peer is about to send.
  public void onDependencies(Dependencies announced) {
    add(missing(announced).minus(abandoned));
  }

  /// Records a changeset from sync, before it is queued.
  public void onSynced(Changeset changeset) {
    if (isWaiting()) {
      add(changeset);
    }
  }

  /// Records a changeset from a broadcast, before it is queued.
  public void onPushed(Changeset.Full chunk) {
    Dependencies needed = chunk.dependencies();
    if (needed.isEmpty() || stored.get(chunk.actor()).contains(chunk)) {
      return;
    }
    onDependencies(needed);
    if (!missing(needed).isEmpty() || isAnyProvisional(needed)) {
      add(chunk);
    }
  }

  private boolean isAnyProvisional(Dependencies versions) {
    return includesAll || !versions.minus(awaited).equals(versions);
  }

  private void add(Changeset changeset) {
    RangeSet versions =
        switch (changeset) {
          case Changeset.Full full -> RangeSet.of(full.version().value(), full.version().value());
          case Changeset.Cleared cleared -> RangeSet.of(cleared.versions());
        };
    if (!awaited.isUnknown() && !awaited.get(changeset.actor()).containsAll(versions)) {
      add(missing(Dependencies.of(Map.of(changeset.actor(), versions))));
    }
  }

  private void add(Dependencies more) {
    awaited = awaited.plus(more);
    includesAll |= awaited.isUnknown();
  }

  /// Records a peer's state, which shows what can still be obtained.
  ///
  /// @param peerState may omit the actors of which the peer has nothing that this node is missing
  public void onWholePeerState(SortedMap<ActorId, ActorVersions> peerState, Moment now) {
    if (now.since(abandonedAt).compareTo(FORGOTTEN_AFTER) >= 0) {
      abandoned = Dependencies.NONE;
    }
    if (awaited.isUnknown()) {
      awaited = missingFrom(peerState);
    } else if (isWaiting()) {
      abandonUnavailable(peerState, now);
    }
    onVersionsChanged();
  }

  private void abandonUnavailable(SortedMap<ActorId, ActorVersions> peerState, Moment now) {
    Dependencies stillStalled = without(missing(stalled), peerState);
    if (stillStalled.isEmpty() || !stillStalled.equals(stalled)) {
      stalled = stillStalled.isEmpty() ? without(missing(awaited), peerState) : stillStalled;
      stalledSince = now;
    } else if (now.since(stalledSince).compareTo(UNAVAILABLE_AFTER) >= 0) {
      Dependencies obtainable = missing(awaited).minus(stalled);
      Dependencies ofSameActors =
          stalled.map((actor, _) -> awaited.get(actor).minus(obtainable.get(actor)));
      Dependencies all = abandoned.plus(ofSameActors);
      abandoned = all.isUnknown() ? ofSameActors : all;
      abandonedAt = now;
      awaited = awaited.minus(ofSameActors);
      stalled = Dependencies.NONE;
    }
  }

  /// Releases the versions whose dependencies are stored. Call it after updating the version vector.
  public void onVersionsChanged() {
    if (awaited.isUnknown() || !areStored(awaited)) {
      return;
    }
    awaited = Dependencies.NONE;
    stalled = Dependencies.NONE;
    includesAll = false;
    if (!abandoned.isEmpty()) {
      abandoned =
          abandoned.map((actor, versions) -> isStored(actor, versions) ? RangeSet.EMPTY : versions);
    }
  }

  private boolean areStored(Dependencies needed) {
    for (Map.Entry<ActorId, RangeSet> entry : needed.versions().entrySet()) {
      if (!isStored(entry.getKey(), entry.getValue())) {
        return false;
      }
    }
    return true;
  }

  private boolean isStored(ActorId actor, RangeSet versions) {
    return stored.get(actor).completeVersions().containsAll(versions);
  }

  private Dependencies missingFrom(SortedMap<ActorId, ActorVersions> peerState) {
    var versions = new TreeMap<ActorId, RangeSet>();
    peerState.forEach(
        (actor, offered) -> versions.put(actor, missing(actor, offered.completeVersions())));
    return Dependencies.of(versions);
  }

  private Dependencies missing(Dependencies versions) {
    return versions.map(this::missing);
  }

  private RangeSet missing(ActorId actor, RangeSet versions) {
    return actor.equals(self)
        ? RangeSet.EMPTY
        : versions.minus(stored.get(actor).completeVersions());
  }

  private static Dependencies without(
      Dependencies versions, SortedMap<ActorId, ActorVersions> state) {
    return versions.map(
        (actor, listed) ->
            listed.minus(state.getOrDefault(actor, ActorVersions.EMPTY).completeVersions()));
  }

  /// Returns what the next batch must store in its transaction, or null if that has not changed.
  public @Nullable Dependencies takeUnsaved() {
    Dependencies current = includesAll ? Dependencies.UNKNOWN : awaited.plus(abandoned);
    if (current.equals(saved)) {
      return null;
    }
    saved = current;
    return current;
  }

  /// Records that the last batch has stored nothing.
  public void onBatchFailed() {
    saved = null;
  }
}
