package dev.verdigris.sim.check;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Message.Rumor;
import dev.verdigris.protocol.RelayInstruction;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/// Checks the cheap invariants of one host after every event, across restarts.
public final class InvariantChecker {
  /// How often a process may send the same remote chunk to the same peer: one push and two
  /// responses to requests. A local chunk may be sent once more, when the node rejoins.
  private static final int SENDS_PER_CHUNK_AND_PEER_MAX = 3;

  /// The maximum remaining hop count of a broadcast message.
  public static final int HOPS_MAX = 64;

  private final String node;
  private boolean checkEverySend;
  private final TreeMap<ActorId, ActorVersions> versionVector = new TreeMap<>();
  private final HashMap<ChunkSend, Integer> sendCounts = new HashMap<>();

  /// By address, how often the host there has changed its actor.
  private final HashMap<Long, Integer> actorChanges = new HashMap<>();

  private Timestamp generation = Timestamp.ZERO;
  private long incarnation;
  private Timestamp lastCommit = Timestamp.ZERO;
  private boolean applying;
  private boolean clockWentBack;

  private record ChunkSend(long to, ActorId actor, long version, long firstSeq) {}

  public InvariantChecker(String node) {
    this.node = node;
  }

  /// Also tracks and checks every send of every chunk, which costs memory.
  public void checkEverySend() {
    checkEverySend = true;
  }

  /// Records a process start and checks that no versions were lost. The new hybrid clock may be
  /// behind the previous one, because the wall clock may have jumped.
  public void restarted(Map<ActorId, ActorVersions> stored) {
    applying = false;
    generation = Timestamp.ZERO;
    incarnation = 0;
    lastCommit = Timestamp.ZERO;
    sendCounts.clear();
    stored.forEach(this::updated);
    versionVector.forEach(
        (actor, actorVersions) ->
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

  /// Records that the host lost data, so its version vector is allowed to shrink.
  public void onDataLoss() {
    versionVector.clear();
  }

  /// Records that a peer has changed its actor. Until the previous one is declared down, both are
  /// members at that address, and each is sent its own copy of a chunk.
  public void onActorChangedAt(NodeAddress address) {
    actorChanges.merge(address.low(), 1, Integer::sum);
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

  public void effect(Effect effect) {
    switch (effect) {
      case Effect.Apply _ -> {
        LazyAssert.check(
            !applying, () -> node + ": a second batch was started while one is being applied");
        applying = true;
      }
      case Effect.Send(var to, var message) -> sent(to.low(), message);
      case Effect.StartTimer(var key, var after) ->
          LazyAssert.check(
              !after.isNegative(), () -> node + ": a timer has a negative delay: " + key);
      case Effect.StopTimer _,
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
          Effect.RaiseInitialCausalLength _,
          Effect.Reissue _,
          Effect.JoinCompleted _,
          Effect.WaitEnded _ -> {}
      case Effect.EmitEvent(var event) -> {
        if (event instanceof Event.ClockSetBack) {
          lastCommit = Timestamp.ZERO;
          clockWentBack = true;
        }
      }
    }
  }

  private void sent(long to, Message message) {
    switch (message) {
      case Message.SwimPacket packet -> {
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
            () ->
                node
                    + ": its incarnation fell from "
                    + incarnation
                    + " to "
                    + packet.incarnation());
        generation = packetGeneration;
        incarnation = packet.incarnation();
      }
      case Message.Progress _ -> {}
      case Message.Push push -> {
        if (checkEverySend) {
          push.rumors().forEach(rumor -> sent(to, rumor, push.sender()));
        }
      }
    }
  }

  private void sent(long to, Rumor rumor, ActorId self) {
    if (rumor.instruction() instanceof RelayInstruction.Hops(int left)) {
      LazyAssert.check(
          left >= 0 && left <= HOPS_MAX,
          () -> node + ": a broadcast message has " + left + " hops left");
    }
    Changeset.Full chunk = rumor.changeset();
    var chunkSend =
        new ChunkSend(to, chunk.actor(), chunk.version().value(), chunk.seqs().first().value());
    int times = sendCounts.merge(chunkSend, 1, Integer::sum);
    int limitPerMember = SENDS_PER_CHUNK_AND_PEER_MAX + (chunk.actor().equals(self) ? 1 : 0);
    int limit = limitPerMember * (1 + actorChanges.getOrDefault(to, 0));
    LazyAssert.check(
        times <= limit, () -> node + ": sent the same chunk " + times + " times: " + chunkSend);
  }
}
