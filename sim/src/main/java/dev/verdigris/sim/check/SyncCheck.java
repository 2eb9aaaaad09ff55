package dev.verdigris.sim.check;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.PartialVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.SyncState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks the sync messages of one process against its database and the messages of its peers.
final class SyncCheck {
  private final String node;
  private final Map<ActorId, ActorVersions> stored;
  private final Map<SyncId, Session> sessions = new TreeMap<>();

  /// An open outgoing session.
  private static final class Session {
    final Map<ActorId, RangeSet> requested = new HashMap<>();
    Map<ActorId, ActorVersions> advertised = Map.of();
  }

  /// @param stored the version vector in the database, which the caller keeps up to date
  SyncCheck(String node, Map<ActorId, ActorVersions> stored) {
    this.node = node;
    this.stored = stored;
  }

  void input(Input input) {
    if (input instanceof Input.SyncReceived(var id, SyncMessage.State(_, var state, _))) {
      Session session = sessions.get(id);
      if (session != null) {
        session.advertised = state.actors();
      }
    }
  }

  void effect(Effect effect) {
    if (effect instanceof Effect.OpenSync open) {
      sessions.put(open.session(), new Session());
    } else if (effect instanceof Effect.EmitEvent(Event.SyncEnded ended)) {
      sessions.remove(ended.session());
    } else if (effect instanceof Effect.SendSync(_, SyncMessage.State(_, var state, _))) {
      checkAdvertised(state);
    } else if (effect instanceof Effect.SendSync(var id, SyncMessage.Request(var needs))) {
      needs.forEach(need -> checkRequested(id, need));
    } else if (effect instanceof Effect.ServeChanges(_, var needs, _)) {
      checkServed(needs);
    }
  }

  private void checkAdvertised(SyncState state) {
    state
        .actors()
        .forEach((actor, versions) -> {
          ActorVersions own = stored.getOrDefault(actor, ActorVersions.EMPTY);
          LazyAssert.check(
              own.equals(versions)
                  || own.completeVersions().containsAll(versions.completeVersions()),
              () -> node + ": advertises " + versions + " of " + actor + ", but has " + own);
        });
  }

  private void checkRequested(SyncId id, Need need) {
    Session session = sessions.get(id);
    LazyAssert.check(
        session != null
            && includes(session.advertised.getOrDefault(need.actor(), ActorVersions.EMPTY), need),
        () -> node + ": requests " + need + ", which the peer has not advertised");
    if (session != null && need instanceof Need.Whole(var actor, var range)) {
      for (Session each : sessions.values()) {
        LazyAssert.check(
            !each.requested
                .getOrDefault(actor, RangeSet.EMPTY)
                .intersects(range.first().value(), range.last().value()),
            () -> node + ": requests " + need + " twice at once");
      }
      session.requested.merge(actor, RangeSet.of(range), RangeSet::plus);
    }
  }

  private void checkServed(List<Need> needs) {
    for (Need need : needs) {
      LazyAssert.check(
          includes(stored.getOrDefault(need.actor(), ActorVersions.EMPTY), need),
          () -> node + ": serves " + need + ", which it does not have");
    }
  }

  private static boolean includes(ActorVersions versions, Need need) {
    return switch (need) {
      case Need.Whole(_, var range) -> versions.completeVersions().containsAll(RangeSet.of(range));
      case Need.Part(_, var version, var seqs) -> {
        PartialVersion partial = versions.partials().get(version);
        yield partial == null ? versions.contains(version) : partial.received().containsAll(seqs);
      }
    };
  }
}
