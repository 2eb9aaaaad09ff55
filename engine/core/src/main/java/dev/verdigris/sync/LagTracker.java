package dev.verdigris.sync;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.VersionVectorView;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/// Tracks this node's replication lag: which versions are known to exist but are not stored, and
/// since when. Not thread-safe.
///
/// A version is known to exist if the version vector has a gap for it, or if a push or a peer's
/// state mentioned it. Only actors with missing versions use memory, up to [#ACTORS_MAX] of them. A
/// reported version expires after [#REPORT_TTL] unless it is reported again, so a peer that was
/// wrong, or that disappeared with the only copy, does not cause permanent lag. Nor does a gap or a
/// partial version that was lost with its writer: it stops counting once peers' states have not offered
/// any of the actor's missing versions for as long.
///
/// A version that sync fetches without its overwritten changes leaves the rows as old as they were. It
/// keeps counting until its [dependencies][#onDependenciesStored] have arrived.
public final class LagTracker {
  static final int ACTORS_MAX = 1 << 16;
  static final Duration REPORT_TTL = Duration.ofMinutes(2);

  private final ActorId self;
  private final VersionVectorView versionVector;
  private final HybridClock clock;
  private final TreeMap<ActorId, ActorLag> behind = new TreeMap<>();

  /// When a peer's state was last compared, so that isolation does not end the lag; null before the first.
  private @Nullable Moment comparedAt;

  /// The oldest version that was fetched without some of its changes, and still awaits its dependencies.
  private @Nullable Overwritten overwritten;

  private record Overwritten(ActorId actor, Moment knownSince) {}

  private static final class ActorLag {
    final KnownSince known = new KnownSince();

    /// When a missing version was last pushed, offered or stored.
    Moment offeredAt;

    /// The highest version that any peer reported, and when it was last reported.
    DbVersion reportedHead = DbVersion.ZERO;

    Moment reportedAt;

    /// The commit time of the version that sync fetched last, which shows how far the repair has
    /// progressed.
    @Nullable Timestamp lastFetchedTimestamp;

    ActorLag(Moment now) {
      offeredAt = now;
      reportedAt = now;
    }
  }

  public LagTracker(ActorId self, VersionVectorView versionVector, HybridClock clock) {
    this.self = self;
    this.versionVector = versionVector;
    this.clock = clock;
  }

  /// Starts tracking the gaps that the version vector already has.
  public void start(Moment now) {
    versionVector.snapshot().keySet().forEach(actor -> onVersionsChanged(actor, now));
  }

  /// Records that a peer has pushed this version.
  public void onVersionReported(ActorId actor, DbVersion version, Moment now) {
    recordHead(actor, version, now);
    if (behind.containsKey(actor) && !versionVector.get(actor).contains(version)) {
      recordOffer(actor, now);
    }
  }

  private void recordOffer(ActorId actor, Moment now) {
    ActorLag entry = behind.get(actor);
    if (entry != null) {
      if (isLost(entry)) {
        entry.known.restart(now);
      }
      entry.offeredAt = now;
    }
  }

  private boolean isLost(ActorLag entry) {
    return comparedAt != null && comparedAt.since(entry.offeredAt).compareTo(REPORT_TTL) > 0;
  }

  private void recordHead(ActorId actor, DbVersion version, Moment now) {
    if (actor.equals(self)) {
      return;
    }
    if (version.isAfter(versionVector.get(actor).head())) {
      ActorLag entry = getOrCreateEntry(actor, now);
      if (entry != null && !entry.reportedHead.isAfter(version)) {
        entry.reportedHead = version;
        entry.reportedAt = now;
        entry.known.add(version, now);
      }
    }
  }

  /// Records the versions in a peer's state.
  public void onPeerState(SyncState remote, Moment now) {
    remote.actors().forEach((actor, offered) -> onPeerVersions(actor, offered, now));
    comparedAt = now;
  }

  /// Records that a peer has the same versions as this node.
  void onEqualState(Moment now) {
    comparedAt = now;
  }

  private void onPeerVersions(ActorId actor, ActorVersions offered, Moment now) {
    recordHead(actor, offered.head(), now);
    if (behind.containsKey(actor)
        && !versionVector.get(actor).completeVersions().containsAll(offered.completeVersions())) {
      recordOffer(actor, now);
    }
  }

  /// Records that sync fetched a missing changeset.
  public void onFetched(Changeset changeset) {
    ActorLag entry = behind.get(changeset.actor());
    if (entry == null) {
      return;
    }
    if (changeset instanceof Changeset.Full full) {
      entry.lastFetchedTimestamp = full.timestamp();
    }
    Moment since = entry.known.oldest();
    if (since != null
        && (overwritten == null || overwritten.knownSince().isAfter(since))
        && omitsRows(changeset)) {
      overwritten = new Overwritten(changeset.actor(), since);
    }
  }

  private static boolean omitsRows(Changeset changeset) {
    return switch (changeset) {
      case Changeset.Cleared _ -> true;
      case Changeset.Full full ->
          full.changes().stream().map(Change::seq).distinct().count()
              <= full.seqs().last().value() - full.seqs().first().value();
    };
  }

  /// Records that no stored version awaits one that has overwritten it.
  public void onDependenciesStored() {
    overwritten = null;
  }

  /// Updates the lag after the actor's stored versions have changed.
  public void onVersionsChanged(ActorId actor, Moment now) {
    if (actor.equals(self)) {
      return;
    }
    ActorVersions actorVersions = versionVector.get(actor);
    ActorLag entry = behind.get(actor);
    recordOffer(actor, now);
    if (!actorVersions.isComplete()) {
      entry = getOrCreateEntry(actor, now);
    } else if (entry != null && !entry.reportedHead.isAfter(actorVersions.head())) {
      behind.remove(actor);
      return;
    }
    if (entry != null) {
      entry.known.add(actorVersions.head(), now);
      entry.known.removeBefore(firstMissing(actorVersions));
    }
  }

  private static long firstMissing(ActorVersions versions) {
    long first = versions.head().value() + 1;
    if (!versions.gaps().isEmpty()) {
      first = versions.gaps().ranges().getFirst().first();
    }
    return versions.partials().isEmpty()
        ? first
        : Math.min(first, versions.partials().firstKey().value());
  }

  private @Nullable ActorLag getOrCreateEntry(ActorId actor, Moment now) {
    ActorLag entry = behind.get(actor);
    if (entry == null && behind.size() < ACTORS_MAX) {
      entry = new ActorLag(now);
      behind.put(actor, entry);
    }
    return entry;
  }

  /// Returns how many of the actor's versions are known to exist but are not complete.
  long missing(ActorId actor) {
    ActorLag entry = behind.get(actor);
    return entry == null || isLost(entry) ? 0 : missing(actor, entry);
  }

  private long missing(ActorId actor, ActorLag entry) {
    ActorVersions actorVersions = versionVector.get(actor);
    return actorVersions.gaps().count()
        + actorVersions.partials().size()
        + Math.max(0, entry.reportedHead.value() - actorVersions.head().value());
  }

  /// Returns whether versions are missing but all for less than `grace`, so they may still be in
  /// transit.
  boolean isOnlyRecentlyBehind(Duration grace, Moment now) {
    expireReports(now);
    boolean isBehind = false;
    for (ActorLag entry : behind.values()) {
      if (isLost(entry)) {
        continue;
      }
      if (entry.known.oldestAge(now).compareTo(grace) >= 0) {
        return false;
      }
      isBehind = true;
    }
    return isBehind;
  }

  /// Returns the lag at `now`, ordered by actor ID.
  public LagView view(Moment now) {
    expireReports(now);
    var actors = new TreeMap<ActorId, LagView.OfActor>();
    behind.forEach((actor, entry) -> {
      if (!isLost(entry)) {
        actors.put(actor, new LagView.OfActor(actor, missing(actor, entry), age(entry, now)));
      }
    });
    if (overwritten instanceof Overwritten(var actor, var knownSince)) {
      actors.merge(
          actor,
          new LagView.OfActor(actor, Math.max(1, missing(actor)), now.since(knownSince)),
          BinaryOperator.maxBy(Comparator.comparing(LagView.OfActor::age)));
    }
    return new LagView(List.copyOf(actors.values()));
  }

  /// Returns the age of the oldest missing version. Until sync has fetched something, the only measure is the
  /// time since this node learned of it.
  private Duration age(ActorLag entry, Moment now) {
    Duration known = entry.known.oldestAge(now);
    if (entry.lastFetchedTimestamp == null) {
      return known;
    }
    Duration dataAge =
        Duration.ofMillis(
            Math.max(0, clock.now().unixMillis() - entry.lastFetchedTimestamp.unixMillis()));
    return dataAge.compareTo(known) > 0 ? dataAge : known;
  }

  private void expireReports(Moment now) {
    behind
        .entrySet()
        .removeIf(entry -> {
          ActorLag actorLag = entry.getValue();
          if (now.since(actorLag.reportedAt).compareTo(REPORT_TTL) <= 0) {
            return false;
          }
          actorLag.reportedHead = DbVersion.ZERO;
          return versionVector.get(entry.getKey()).isComplete();
        });
  }
}
