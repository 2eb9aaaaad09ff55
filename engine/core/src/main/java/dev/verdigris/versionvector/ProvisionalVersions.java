package dev.verdigris.versionvector;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.RangeSet;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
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

  /// The provisional versions. While it has holders, every version is provisional.
  private Dependencies awaited = Dependencies.NONE;

  /// The holders in `awaited` whose whole state is still needed, each with the time since which only other
  /// peers have been heard, if they have.
  private final SortedMap<ActorId, @Nullable Moment> unlisted = new TreeMap<>();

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
    awaited = persisted;
    awaitStatesOf(persisted.holders());
    onVersionsChanged();
  }

  /// Returns whether any version from `first` to `last` is provisional. A local one never is.
  public boolean intersects(ActorId actor, long first, long last) {
    return !actor.equals(self)
        && (awaited.intersects(actor, first, last) || abandoned.intersects(actor, first, last));
  }

  /// Returns whether this node waits for versions that it can expect to receive.
  public boolean isWaiting() {
    return !awaited.isEmpty();
  }

  /// Returns what a peer needs besides this node's stored versions if it receives these from this node.
  public Dependencies dependenciesOf(ActorId actor, long first, long last) {
    if (actor.equals(self)) {
      return Dependencies.NONE;
    }
    return (awaited.intersects(actor, first, last) ? awaited : Dependencies.NONE)
        .plus(abandoned.intersects(actor, first, last) ? abandoned : Dependencies.NONE);
  }

  /// Records that a peer with this state has begun to send changesets.
  ///
  /// @param isWhole whether the state includes everything that this node may be missing
  public void onSyncBegun(ActorId peer, SortedMap<ActorId, ActorVersions> state, boolean isWhole) {
    add(isWhole ? missingFrom(state) : Dependencies.onAllOf(peer), peer);
  }

  /// Records further dependencies of the changesets that a peer is about to send.
  public void onDependencies(ActorId peer, Dependencies announced) {
    add(missing(announced).minus(abandoned), peer);
  }

  /// Records a changeset from sync, before it is queued.
  public void onSynced(ActorId peer, Changeset changeset) {
    if (isWaiting()) {
      unlisted.replace(peer, null);
      add(changeset, peer);
    }
  }

  /// Records a changeset from a broadcast, before it is queued.
  public void onPushed(Changeset.Full chunk) {
    Dependencies needed = chunk.dependencies();
    if (needed.isEmpty()
        || chunk.actor().equals(self)
        || stored.get(chunk.actor()).contains(chunk)) {
      return;
    }
    if (!missing(needed).isEmpty() || !needed.minus(awaited).equals(needed)) {
      onDependencies(chunk.actor(), needed);
      add(chunk, chunk.actor());
    }
  }

  private void add(Changeset changeset, ActorId holder) {
    RangeSet versions =
        switch (changeset) {
          case Changeset.Full full -> RangeSet.of(full.version().value(), full.version().value());
          case Changeset.Cleared cleared -> RangeSet.of(cleared.versions());
        };
    if (awaited.holders().isEmpty() && !awaited.get(changeset.actor()).containsAll(versions)) {
      add(missing(Dependencies.of(Collections.singletonMap(changeset.actor(), versions))), holder);
    }
  }

  private void add(Dependencies more, ActorId holder) {
    Dependencies fitting = awaited.plus(more).isTooLarge() ? more.unlisted(holder) : more;
    awaited = awaited.plus(fitting);
    awaitStatesOf(fitting.holders());
  }

  private void awaitStatesOf(Set<ActorId> holders) {
    holders.forEach(holder -> unlisted.put(holder, null));
    unlisted.remove(self);
  }

  /// Records a peer's state, which shows what can still be obtained.
  ///
  /// @param state may omit the actors of which the peer has nothing that this node is missing
  public void onWholePeerState(ActorId peer, SortedMap<ActorId, ActorVersions> state, Moment now) {
    if (now.since(abandonedAt).compareTo(FORGOTTEN_AFTER) >= 0) {
      abandoned = Dependencies.NONE;
    }
    if (unlisted.containsKey(peer)) {
      unlisted.remove(peer);
      awaited = missing(awaited); // frees space, and changes nothing while there are holders
      add(missingFrom(state), peer);
    }
    unlisted.replaceAll((_, since) -> since == null ? now : since);
    unlisted.values().removeIf(since -> since != null && isUnavailable(since, now));
    if (isWaiting()) {
      abandonUnavailable(state, now);
    }
    onVersionsChanged();
  }

  private static boolean isUnavailable(Moment since, Moment now) {
    return now.since(since).compareTo(UNAVAILABLE_AFTER) >= 0;
  }

  private void abandonUnavailable(SortedMap<ActorId, ActorVersions> state, Moment now) {
    Dependencies stillStalled = without(missing(stalled), state);
    if (stillStalled.isEmpty() || !stillStalled.equals(stalled)) {
      stalled =
          stillStalled.isEmpty()
              ? without(missing(Dependencies.of(awaited.versions())), state)
              : stillStalled;
      stalledSince = now;
    } else if (isUnavailable(stalledSince, now)) {
      Dependencies obtainable = missing(awaited).minus(stalled);
      Dependencies ofSameActors =
          stalled.map((actor, _) -> awaited.get(actor).minus(obtainable.get(actor)));
      Dependencies all = abandoned.plus(ofSameActors);
      abandoned = all.isTooLarge() ? ofSameActors : all;
      abandonedAt = now;
      awaited = awaited.minus(ofSameActors);
      stalled = Dependencies.NONE;
    }
  }

  /// Releases the versions whose dependencies are stored. Call it after updating the version vector.
  public void onVersionsChanged() {
    if (!unlisted.isEmpty() || !areStored(awaited)) {
      return;
    }
    awaited = Dependencies.NONE;
    stalled = Dependencies.NONE;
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
    return versions.minus(stored.get(actor).completeVersions());
  }

  private static Dependencies without(
      Dependencies versions, SortedMap<ActorId, ActorVersions> state) {
    return versions.map(
        (actor, listed) ->
            listed.minus(state.getOrDefault(actor, ActorVersions.EMPTY).completeVersions()));
  }

  /// Returns what the next batch must store in its transaction, or null if that has not changed.
  public @Nullable Dependencies takeUnsaved() {
    Dependencies current = awaited.plus(abandoned);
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
