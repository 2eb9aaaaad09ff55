package dev.verdigris.sim.check;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Message;
import java.util.Map;
import java.util.TreeMap;

/// Checks the invariants of one host after every event, across restarts.
public final class InvariantChecker {
  private final String node;
  private final TreeMap<ActorId, ActorVersions> versionVector = new TreeMap<>();

  private final DeletionCheck deletion;
  private SyncCheck sync;

  private Timestamp generation = Timestamp.ZERO;
  private long incarnation;
  private Timestamp lastCommit = Timestamp.ZERO;
  private boolean applying;
  private boolean clockWentBack;
  private boolean wasCaughtUp;

  public InvariantChecker(String node) {
    this.node = node;
    deletion = new DeletionCheck(node);
    sync = new SyncCheck(node, versionVector);
  }

  /// Records a process start and checks that no versions were lost. The new hybrid clock may be
  /// behind the previous one, because the wall clock may have jumped.
  public void restarted(Map<ActorId, ActorVersions> stored, GcHorizon horizon) {
    deletion.restarted(horizon);
    sync = new SyncCheck(node, versionVector);
    wasCaughtUp = false;
    applying = false;
    generation = Timestamp.ZERO;
    incarnation = 0;
    lastCommit = Timestamp.ZERO;
    stored.forEach(this::updated);
    versionVector.forEach((actor, actorVersions) ->
        LazyAssert.check(
            stored.getOrDefault(actor, ActorVersions.EMPTY).equals(actorVersions),
            () ->
                node
                    + " lost versions across a restart of actor "
                    + actor
                    + ": had "
                    + actorVersions
                    + ", has "
                    + stored.get(actor)));
  }

  /// Records that the host lost data, so its version vector and GC horizon are allowed to shrink.
  public void onDataLoss() {
    versionVector.clear();
    deletion.onDataLoss();
  }

  /// Checks that a version vector entry never shrinks.
  public void updated(ActorId actor, ActorVersions now) {
    ActorVersions before = versionVector.getOrDefault(actor, ActorVersions.EMPTY);
    LazyAssert.check(
        !before.head().isAfter(now.head()),
        () -> node + ": the head of " + actor + " fell from " + before + " to " + now);
    LazyAssert.check(
        now.isComplete() || now.completeVersions().containsAll(before.completeVersions()),
        () -> node + ": lost versions of " + actor + ": had " + before + ", has " + now);
    versionVector.put(actor, now);
  }

  /// Checks that the timestamps of local commits increase.
  public void committed(Timestamp timestamp) {
    LazyAssert.check(
        timestamp.isAfter(lastCommit),
        () -> node + ": hybrid time went back from " + lastCommit + " to " + timestamp);
    lastCommit = timestamp;
  }

  public void applied() {
    applying = false;
  }

  public void input(Input input) {
    sync.input(input);
    deletion.input(input);
  }

  /// Checks that a process that has caught up stays so.
  public void stepEnded(boolean isCaughtUp) {
    LazyAssert.check(isCaughtUp || !wasCaughtUp, () -> node + ": is no longer caught up");
    wasCaughtUp = isCaughtUp;
  }

  public void effect(Effect effect) {
    sync.effect(effect);
    deletion.effect(effect);
    switch (effect) {
      case Effect.Apply _ -> {
        LazyAssert.check(
            !applying, () -> node + ": a second batch was started while one is being applied");
        applying = true;
      }
      case Effect.Send(_, Message.SwimPacket packet, _) -> sent(packet);
      case Effect.StartTimer(var key, var after) ->
          LazyAssert.check(
              !after.isNegative(), () -> node + ": a timer has a negative delay: " + key);
      case Effect.Send _,
          Effect.StopTimer _,
          Effect.OpenSync _,
          Effect.SendSync _,
          Effect.ServeChanges _,
          Effect.SendSnapshot _,
          Effect.ReceiveSnapshot _,
          Effect.GrantSyncCredit _,
          Effect.CloseSync _,
          Effect.ResolveBootstrap _,
          Effect.SaveMembers _,
          Effect.Rebroadcast _,
          Effect.SaveGcState _,
          Effect.AllowTombstoneGc _,
          Effect.CompareKeys _,
          Effect.RepairRows _,
          Effect.Reissue _,
          Effect.WaitEnded _ -> {}
      case Effect.EmitEvent(var event) -> {
        if (event instanceof Event.ClockSetBack) {
          lastCommit = Timestamp.ZERO;
          clockWentBack = true;
        }
      }
    }
  }

  private void sent(Message.SwimPacket packet) {
    Timestamp packetGeneration = packet.sender().generation();
    if (clockWentBack
        && generation.isAfter(packetGeneration)) { // allowed once, for the next identity
      generation = Timestamp.ZERO;
      clockWentBack = false;
    }
    LazyAssert.check(
        !generation.isAfter(packetGeneration),
        () -> node + ": its generation timestamp decreased: " + packet.sender());
    LazyAssert.check(
        packetGeneration.isAfter(generation) || packet.incarnation() >= incarnation,
        () -> node + ": its incarnation fell from " + incarnation + " to " + packet.incarnation());
    generation = packetGeneration;
    incarnation = packet.incarnation();
  }
}
