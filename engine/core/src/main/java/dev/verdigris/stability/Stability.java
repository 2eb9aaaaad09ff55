package dev.verdigris.stability;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.GcWatermarks;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.RememberedMember;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.protocol.TombstoneGcState.Absence;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// From when on a deletion is known to all who could undo it. Decides only; removes nothing.
///
/// Three times follow each other, each learnt from the one before by syncs alone:
///
/// 1. `held`: we hold all that any member had written before.
/// 2. `fence`: every member has told us that it holds all from before. From then on we take no
///    changes from somebody who does not.
/// 3. `forgettable`: every member has told us that its fence is there.
///
/// So a write that knows nothing of a forgotten deletion is either held by all already, and has
/// lost to it everywhere, or is of somebody whom nobody hears. Who meets a fence that is beyond
/// what it holds has been *left behind*: it may show rows that the others have deleted and
/// forgotten, and must begin anew. Who is new *joins*: it is heard once it holds what a member
/// does.
public final class Stability {
  /// In so many parts of the slack the standing is written down once.
  private static final int WRITTEN_PER_SLACK = 24;

  /// So many peers must say that we are left behind: a single word does not end a node.
  private static final int ACCUSERS_MIN = 2;

  private StabilityConfig config;
  private final Identity self;
  private final HybridClock clock;
  private final TreeMap<ActorId, Absence> members;
  private final TreeMap<ActorId, Synced> synced = new TreeMap<>();
  private final TreeSet<ActorId> accusers = new TreeSet<>();
  private Duration watched;

  /// While we join: nothing we have is older than this.
  private long held;

  private long fence;

  /// The fence as others are told. It follows one [#look] later: what was taken before the fence
  /// was there has gone through every queue by then.
  private long fenceTold;

  /// The fence that we have met when we were new, until we have joined; else 0.
  private long door;

  private long forgettable;
  private long firstLife;
  private long firstLifeHeard;

  /// What we hold as soon as the store has done its part of the joining; 0 if it has none to do.
  private long heldOnceJoined;

  private boolean parked;

  /// Whether we may have something of a node that was left behind itself.
  private boolean hasTakenUnfenced;

  private @Nullable Moment lookedAt;
  private @Nullable Moment keptAt;

  /// A member as of the last sync that left nothing it held to be asked for.
  ///
  /// @param clock what its clock showed then, in seconds since 1970
  private record Synced(long clock, GcWatermarks told) {
    static final Synced NEVER = new Synced(0, GcWatermarks.NONE);

    long until() {
      return Math.min(clock, Math.min(told.held(), told.fence()));
    }
  }

  public Stability(
      StabilityConfig config, Identity self, TombstoneGcState before, HybridClock clock) {
    this.config = config;
    this.self = self;
    this.clock = clock;
    members = new TreeMap<>(before.members());
    watched = before.watched();
    held = before.held();
    fence = before.fence();
    fenceTold = fence;
    door = before.door();
    firstLife = before.firstLife();
    firstLifeHeard = firstLife;
    parked = before.parked();
  }

  /// Takes up another configuration, as if we had begun with it.
  public void use(StabilityConfig other) {
    config = other;
  }

  private boolean isJoining() {
    return door > 0;
  }

  /// What we tell of ourselves.
  public GcWatermarks horizon() {
    return new GcWatermarks(isJoining() ? 0 : held, fenceTold, firstLife);
  }

  /// Whether somebody may take part in what we relay and merge.
  ///
  /// @param told what it says with its push: see [GcWatermarks#held]
  public boolean takesFrom(ActorId sender, long told) {
    if (fence == 0 && !isJoining()) {
      hasTakenUnfenced |= told == 0;
      return told == 0 || held > 0; // else we are new where deletions are forgotten
    }
    return Math.max(told, synced.getOrDefault(sender, Synced.NEVER).told().held())
        >= Math.max(fence, door);
  }

  /// Whether versions are held here that are parked, so that what they delete is not deleted.
  public void parked(boolean any) {
    parked = any;
  }

  /// What a peer's state means for us who would take from it.
  public enum Meeting {
    TAKE,
    /// It lacks deletions that may have been forgotten, or it is not certain that we do not.
    REFUSE,
    /// We lack deletions that may have been forgotten: what we hold must not be merged with
    /// what the others hold.
    LEFT_BEHIND
  }

  /// @param needs whether the peer holds anything that we do not
  public Meeting meet(
      ActorId peer,
      GcWatermarks told,
      SyncState ours,
      SyncState theirs,
      boolean needs,
      Moment now,
      Consumer<? super Effect> out) {
    if (told.fence() > 0
        && fence == 0
        && !isJoining()
        && !hasTakenUnfenced
        && ours.books().keySet().stream().allMatch(self.actor()::equals)) {
      door = told.fence();
      held = seconds(clock.now());
      keep(now, out);
    }
    boolean ofAnotherCluster =
        told.fence() > 0 && !isJoining() && haveNothingInCommon(ours, theirs);
    if (ofAnotherCluster && fence > 0) {
      return Meeting.REFUSE; // each has forgotten deletions of which the other never heard
    }
    if (needs && (ofAnotherCluster || held < told.fence())) {
      if (accusers.add(peer) && accusers.size() < ACCUSERS_MIN) {
        out.accept(new Effect.Announce(new Event.SaidLeftBehind(peer)));
      }
      return accusers.size() < ACCUSERS_MIN ? Meeting.REFUSE : Meeting.LEFT_BEHIND;
    }
    accusers.remove(peer);
    if (told.held() < Math.max(fence, door)) {
      return Meeting.REFUSE;
    }
    firstLifeHeard = Math.max(firstLifeHeard, told.firstLife());
    hasTakenUnfenced |= fence == 0 && !isJoining();
    return Meeting.TAKE;
  }

  private static boolean haveNothingInCommon(SyncState ours, SyncState theirs) {
    for (Map.Entry<ActorId, ActorVersions> entry : ours.books().entrySet()) {
      ActorVersions there = theirs.books().get(entry.getKey());
      if (there != null && !there.held().intersect(entry.getValue().held()).isEmpty()) {
        return false;
      }
    }
    return true;
  }

  /// A sync has left nothing to be asked for: we hold all that the peer held then.
  ///
  /// @param at what its clock showed
  public void caughtUp(
      ActorId peer, Timestamp at, GcWatermarks told, Moment now, Consumer<? super Effect> out) {
    synced.put(peer, new Synced(seconds(at), told));
    if (!isJoining()) {
      held = parked ? held : Math.max(held, told.held());
    } else if (told.held() >= door) {
      heldOnceJoined = told.held();
      if (firstLifeHeard > firstLife) {
        out.accept(new Effect.BeginLives(firstLifeHeard));
      } else {
        joined(now, out);
      }
    }
  }

  /// The causal length with which the store begins rows from now on.
  public void livesBegin(long from, Moment now, Consumer<? super Effect> out) {
    firstLife = Math.max(firstLife, from);
    firstLifeHeard = Math.max(firstLifeHeard, from);
    if (heldOnceJoined > 0) {
      joined(now, out);
    }
  }

  private void joined(Moment now, Consumer<? super Effect> out) {
    held = heldOnceJoined;
    fence = door;
    fenceTold = door;
    heldOnceJoined = 0;
    door = 0;
    keep(now, out);
    out.accept(new Effect.Joined());
  }

  /// To be called now and then, with everyone who is known but ourselves.
  public void look(List<RememberedMember> known, Moment now, Consumer<? super Effect> out) {
    Duration passed = lookedAt == null ? Duration.ZERO : now.since(lookedAt);
    lookedAt = now;
    watched = watched.plus(passed);
    count(known, passed);
    synced.keySet().retainAll(waitedFor());
    accusers.retainAll(members.keySet());
    boolean hadFence = fence > 0;
    if (!isJoining()) {
      advance(out);
    }
    boolean isDue =
        keptAt == null
            || now.since(keptAt).multipliedBy(WRITTEN_PER_SLACK).compareTo(config.slack()) >= 0;
    if (isDue || !hadFence && fence > 0) {
      keep(now, out);
    }
  }

  private void advance(Consumer<? super Effect> out) {
    long everyoneAt = seconds(clock.now());
    long everyoneHeld = everyoneAt;
    long everyoneFences = everyoneAt;
    boolean someoneHasFence = false;
    for (ActorId member : waitedFor()) {
      Synced as = synced.getOrDefault(member, Synced.NEVER);
      everyoneAt = Math.min(everyoneAt, as.clock());
      everyoneHeld = Math.min(everyoneHeld, as.told().held());
      everyoneFences = Math.min(everyoneFences, as.told().fence());
      someoneHasFence |= as.told().fence() > 0;
    }
    if (!parked && watched.compareTo(config.slack()) >= 0) {
      held = Math.max(held, everyoneAt);
    }
    long margin = config.slack().toSeconds() / 2;
    fenceTold = fence;
    long stable = Math.min(fenceTold, everyoneFences) - margin;
    if (config.forgets() && stable > forgettable) {
      forgettable = stable;
      out.accept(new Effect.Forget(stable));
    }
    if (someoneHasFence || config.forgets() && watched.compareTo(config.absence()) >= 0) {
      fence = Math.max(fence, Math.min(held, everyoneHeld) - margin);
    }
  }

  /// Counts how long members have been away, and notes who is not waited for any more.
  private void count(List<RememberedMember> known, Duration passed) {
    var present = new TreeSet<ActorId>();
    var remembered = new TreeSet<ActorId>();
    var inhabited = new TreeSet<NodeAddress>();
    inhabited.add(self.address());
    for (RememberedMember member : known) {
      ActorId actor = member.update().member().actor();
      NodeAddress address = member.update().member().address();
      remembered.add(actor);
      if (member.update().liveness().isActive()) {
        present.add(actor);
        inhabited.add(address);
        members.put(actor, new Absence(address, Duration.ZERO));
      } else {
        members.putIfAbsent(actor, new Absence(address, Duration.ZERO));
      }
    }
    members.replaceAll(
        (actor, absence) ->
            present.contains(actor) || absence.isOver()
                ? absence
                : new Absence(absence.address(), absence.lasting().plus(passed)));
    // Of two halves that are apart only one may forget, or each would leave the other behind.
    long waitedFor = members.values().stream().filter(absence -> !absence.isOver()).count();
    boolean mostAreHere = 2L * (present.size() + 1) > waitedFor + 1;
    members.replaceAll(
        (actor, absence) ->
            !present.contains(actor)
                    && (inhabited.contains(absence.address())
                        || mostAreHere && absence.lasting().compareTo(config.absence()) >= 0)
                ? new Absence(absence.address(), Absence.OVER)
                : absence);
    members
        .entrySet()
        .removeIf(entry -> entry.getValue().isOver() && !remembered.contains(entry.getKey()));
  }

  /// Those who may still hold what was deleted.
  private Set<ActorId> waitedFor() {
    var actors = new TreeSet<ActorId>();
    members.forEach(
        (actor, absence) -> {
          if (!absence.isOver()) {
            actors.add(actor);
          }
        });
    return actors;
  }

  private void keep(Moment now, Consumer<? super Effect> out) {
    keptAt = now;
    out.accept(
        new Effect.KeepStanding(
            new TombstoneGcState(held, fence, door, firstLife, parked, watched, members)));
  }

  /// We belong to another cluster from now on, of whose deletions we know nothing.
  public void moved(Moment now, Consumer<? super Effect> out) {
    members.clear();
    synced.clear();
    accusers.clear();
    held = 0;
    fence = 0;
    fenceTold = 0;
    door = 0;
    heldOnceJoined = 0;
    keep(now, out);
  }

  /// Deletions from before may be forgotten, in seconds since 1970.
  public long forgettable() {
    return forgettable;
  }

  /// Who is waited for; null if nobody is.
  public @Nullable Blocker blocker() {
    if (parked) {
      return new Blocker(self.actor(), Blocker.Why.PARKED, held, Duration.ZERO);
    }
    Blocker worst = null;
    for (ActorId member : waitedFor()) {
      Synced as = synced.getOrDefault(member, Synced.NEVER);
      if (worst == null || as.until() < worst.until()) {
        Duration absent = Objects.requireNonNull(members.get(member)).lasting();
        worst = new Blocker(member, why(as, absent), as.until(), absent);
      }
    }
    return worst;
  }

  private static Blocker.Why why(Synced as, Duration absent) {
    if (absent.isPositive()) {
      return Blocker.Why.AWAY;
    }
    if (as.clock() == 0) {
      return Blocker.Why.NOT_SYNCED;
    }
    return as.told().held() == 0 ? Blocker.Why.SILENT : Blocker.Why.BEHIND;
  }

  private static long seconds(Timestamp time) {
    return time.ntp64() >>> Integer.SIZE;
  }
}
