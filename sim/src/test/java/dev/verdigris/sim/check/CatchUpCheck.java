package dev.verdigris.sim.check;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// Checks the claim of one process that it has caught up: it has compared itself with a peer, and
/// its database has every version that each such peer had when the two met.
public final class CatchUpCheck {
  private final String node;
  private final BooleanSupplier hasPeers;
  private final Supplier<Map<ActorId, ActorVersions>> stored;
  private final Map<SyncId, ActorId> peersBySession = new TreeMap<>();

  /// For each peer, the versions that were in all of its states; a crash may have lost the others.
  private final Map<ActorId, Map<ActorId, RangeSet>> versionsByPeer = new TreeMap<>();

  private final Function<ActorId, Map<ActorId, ActorVersions>> versionsOfPeer;

  /// What the peer of each session had at its start.
  private final Map<SyncId, Map<ActorId, ActorVersions>> atStart = new TreeMap<>();

  private final Set<SyncId> comparingGroups = new TreeSet<>();
  private boolean hasClaimed;

  /// @param hasPeers whether any of the node's bootstrap peers exists
  /// @param stored reads the version vector from the database
  /// @param versionsOfPeer returns all that a peer would advertise now, or nothing if that is unknown
  public CatchUpCheck(
      String node,
      BooleanSupplier hasPeers,
      Supplier<Map<ActorId, ActorVersions>> stored,
      Function<ActorId, Map<ActorId, ActorVersions>> versionsOfPeer) {
    this.node = node;
    this.hasPeers = hasPeers;
    this.stored = stored;
    this.versionsOfPeer = versionsOfPeer;
  }

  public void input(Input input) {
    if (hasClaimed || !(input instanceof Input.SyncReceived(var session, var message))) {
      return;
    }
    ActorId peer = peersBySession.get(session);
    if (message instanceof SyncMessage.GroupDigests) {
      comparingGroups.add(session);
    } else if (peer != null
        && message instanceof SyncMessage.State
        && comparingGroups.contains(session)) {
      // Such a state has only the groups that this node has requested, which may be too few.
      met(peer, atStart.getOrDefault(session, Map.of()));
      met(peer, versionsOfPeer.apply(peer));
    } else if (peer != null && message instanceof SyncMessage.State state) {
      met(peer, state.state().actors());
    } else if (peer != null && message instanceof SyncMessage.Equal) {
      met(peer, stored.get());
    }
  }

  private void met(ActorId peer, Map<ActorId, ActorVersions> state) {
    var versions = new TreeMap<ActorId, RangeSet>();
    state.forEach((actor, each) -> versions.put(actor, each.completeVersions()));
    Map<ActorId, RangeSet> earlier = versionsByPeer.putIfAbsent(peer, versions);
    if (earlier != null) {
      earlier.replaceAll(
          (actor, each) -> each.intersect(versions.getOrDefault(actor, RangeSet.EMPTY)));
    }
  }

  public void effect(Effect effect) {
    if (effect instanceof Effect.EmitEvent(Event.CaughtUp claim)) {
      check(claim);
    } else if (!hasClaimed && effect instanceof Effect.EmitEvent(Event.SyncStarted started)) {
      peersBySession.put(started.session(), started.peer());
      atStart.put(started.session(), versionsOfPeer.apply(started.peer()));
    }
  }

  private void check(Event.CaughtUp claim) {
    LazyAssert.check(!hasClaimed, () -> node + ": claims twice to have caught up");
    hasClaimed = true;
    LazyAssert.check(
        !hasPeers.getAsBoolean() || !claim.peers().isEmpty(),
        () -> node + ": claims to have caught up without a peer");
    Map<ActorId, ActorVersions> own = stored.get();
    for (ActorId peer : claim.peers()) {
      LazyAssert.check(
          versionsByPeer.containsKey(peer),
          () -> node + ": claims to have caught up with " + peer + " without its state");
      versionsByPeer
          .getOrDefault(peer, Map.of())
          .forEach((actor, versions) ->
              LazyAssert.check(
                  own.getOrDefault(actor, ActorVersions.EMPTY)
                      .completeVersions()
                      .containsAll(versions),
                  () ->
                      node
                          + ": claims to have caught up with "
                          + peer
                          + " but lacks some of "
                          + versions
                          + " of "
                          + actor));
    }
    atStart.clear();
    peersBySession.clear();
    versionsByPeer.clear();
  }
}
