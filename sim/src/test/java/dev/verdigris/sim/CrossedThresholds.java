package dev.verdigris.sim;

import dev.verdigris.broadcast.BroadcastStats;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.sync.SyncConfig;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/// Finds the [Threshold]s of broadcast and sync that a run crosses, from what its nodes do.
final class CrossedThresholds {
  private record Session(int host, SyncId id) {}

  private record Requested(int requests, int pieces) {}

  private final SyncConfig sync;
  private final Set<Threshold> crossed = EnumSet.noneOf(Threshold.class);
  private final Map<Session, Requested> sessions = new HashMap<>();
  private final List<SteppedCollection> collections = new ArrayList<>();

  CrossedThresholds(SyncConfig sync) {
    this.sync = sync;
  }

  /// Returns a collection for one host, which can cross [Threshold#SUSPENDED_COLLECTION].
  SteppedCollection newCollection(RandomGenerator random) {
    collections.add(new SteppedCollection(random));
    return collections.getLast();
  }

  void onEffect(SimHost host, Effect effect) {
    if (effect instanceof Effect.Send(_, Message.Push push, _)) {
      push.rumors().forEach(rumor -> onRumor(rumor, host));
      addIf(push.isBatch() && push.rumors().size() > 1, Threshold.BATCHED_PUSH);
    } else if (effect instanceof Effect.StartTimer(TimerKey.ApplyDue _, _)) {
      crossed.add(Threshold.BATCHED_MERGE);
    } else if (effect instanceof Effect.EmitEvent(Event.ChangesDropped(var queue, _))) {
      crossed.add(
          queue == Event.Queue.BROADCAST ? Threshold.SEND_QUEUE_FULL : Threshold.APPLY_QUEUE_FULL);
    } else if (effect instanceof Effect.OpenSync open) {
      sessions.remove(new Session(host.index, open.session())); // of an earlier process
    } else if (effect instanceof Effect.SendSync(var id, var message)) {
      onSyncMessage(new Session(host.index, id), message);
    }
  }

  private void onRumor(Message.Rumor rumor, SimHost sender) {
    addIf(rumor.instruction() instanceof RelayInstruction.Share, Threshold.HUBS);
    if (rumor.instruction()
        instanceof RelayInstruction.Slice(long first, long last, int siblings)) {
      long zoneWidth = 1L << Integer.SIZE;
      addIf(last - first >= zoneWidth, Threshold.DELEGATED_ZONES);
      addIf(siblings > 0, Threshold.SIBLING_RELAYS);
      addIf(
          last - first < zoneWidth / 4 && !rumor.changeset().actor().equals(sender.actor),
          Threshold.NESTED_RELAYS);
    }
  }

  private void onSyncMessage(Session session, SyncMessage message) {
    addIf(message instanceof SyncMessage.GroupDigests, Threshold.ACTOR_GROUPS);
    addIf(message instanceof SyncMessage.SplitGroups, Threshold.SPLIT_GROUPS);
    if (message instanceof SyncMessage.Rejected(var reason)) {
      addIf(reason == SyncMessage.Reason.BUSY, Threshold.SYNC_SERVER_BUSY);
    } else if (message instanceof SyncMessage.ListGroups(var groups)) {
      addIf(groups.size() >= sync.sizes().listedActorsMax(), Threshold.LISTED_ACTORS);
    } else if (message instanceof SyncMessage.Request(var needs)) {
      Requested before = sessions.getOrDefault(session, new Requested(0, 0));
      var total = new Requested(before.requests() + 1, before.pieces() + needs.size());
      sessions.put(session, total);
      addIf(total.requests() > sync.requestsOutstandingMax(), Threshold.PIPELINED_REQUESTS);
      addIf(total.pieces() >= sync.sizes().piecesPlannedMax(), Threshold.PLANNED_PIECES);
    }
  }

  /// Includes those that only the counters of the running nodes show.
  Set<Threshold> in(World world) {
    for (SimHost host : world.hosts) {
      SimProcess process = host.process();
      if (process != null) {
        BroadcastStats stats = process.stats().broadcast();
        addIf(stats.leftToSync() > 0, Threshold.BULK_LEFT_TO_SYNC);
        addIf(stats.rejected() > 0, Threshold.REQUEST_REJECTED);
        addIf(stats.missingRejected() > 0, Threshold.TOO_MANY_MISSING);
      }
    }
    addIf(world.counters.furtherKeyPages > 0, Threshold.KEY_PAGES);
    addIf(world.counters.requestsAfterRemoval > 0, Threshold.EARLY_REMOVAL);
    addIf(
        collections.stream().anyMatch(SteppedCollection::hasRemovedAfterSuspension),
        Threshold.SUSPENDED_COLLECTION);
    return EnumSet.copyOf(crossed);
  }

  private void addIf(boolean isCrossed, Threshold threshold) {
    if (isCrossed) {
      crossed.add(threshold);
    }
  }
}
