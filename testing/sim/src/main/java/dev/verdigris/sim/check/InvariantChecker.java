package dev.verdigris.sim.check;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Message.Rumor;
import dev.verdigris.protocol.RelayInstruction;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/// What must hold after every event, of one host over all its lives: the cheap half of the checks.
public final class InvariantChecker {
  /// How often one node may send one chunk of others to one peer in one of its lives: once
  /// unasked, and twice because the peer asks. One of its own once more, when it has come back.
  private static final int SENDS_PER_CHUNK_AND_PEER_MAX = 3;

  /// The most times a rumor may still be passed on.
  public static final int HOPS_MAX = 64;

  private final String node;
  private final boolean everySending;
  private final TreeMap<ActorId, ActorVersions> books = new TreeMap<>();
  private final HashMap<Sending, Integer> sendings = new HashMap<>();
  private Timestamp birth = Timestamp.ZERO;
  private long incarnation;
  private Timestamp lastCommit = Timestamp.ZERO;
  private boolean applying;
  private boolean clockWentBack;

  private record Sending(long to, ActorId actor, long version, long firstSeq) {}

  /// @param everySending whether every sending of every chunk is kept and checked
  public InvariantChecker(String node, boolean everySending) {
    this.node = node;
    this.everySending = everySending;
  }

  /// A new process begins on the host, with what the database holds. Its hybrid clock may start
  /// behind where the last one was, since the wall clock may have jumped in between.
  public void restarted(Map<ActorId, ActorVersions> stored) {
    applying = false;
    birth = Timestamp.ZERO;
    incarnation = 0;
    lastCommit = Timestamp.ZERO;
    sendings.clear();
    stored.forEach(this::moved);
    books.forEach(
        (actor, book) ->
            LazyAssert.hold(
                stored.getOrDefault(actor, ActorVersions.EMPTY).equals(book),
                () ->
                    node + " forgot of " + actor + ": had " + book + ", has " + stored.get(actor)));
  }

  /// The disk has lost what was written last: the host may know less than before.
  public void lostMemory() {
    books.clear();
  }

  /// Books never claim less than before.
  public void moved(ActorId actor, ActorVersions now) {
    ActorVersions before = books.getOrDefault(actor, ActorVersions.EMPTY);
    LazyAssert.hold(
        !before.head().isAfter(now.head()),
        () -> node + ": the head of " + actor + " fell from " + before + " to " + now);
    LazyAssert.hold(
        now.isComplete() || now.held().containsAll(before.held()),
        () -> node + ": lost versions of " + actor + ": had " + before + ", has " + now);
    books.put(actor, now);
  }

  /// A transaction of the host's own.
  public void committed(Timestamp timestamp) {
    LazyAssert.hold(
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
        LazyAssert.hold(!applying, () -> node + ": a second batch while one is being applied");
        applying = true;
      }
      case Effect.Send(var to, var message) -> sent(to.low(), message);
      case Effect.StartTimer(var key, var after) ->
          LazyAssert.hold(!after.isNegative(), () -> node + ": a timer in the past: " + key);
      case Effect.StopTimer _,
          Effect.OpenSync _,
          Effect.SendSync _,
          Effect.Serve _,
          Effect.GiveSnapshot _,
          Effect.TakeSnapshot _,
          Effect.GrantSync _,
          Effect.CloseSync _,
          Effect.ResolveBootstrap _,
          Effect.Remember _,
          Effect.ProduceAgain _,
          Effect.KeepStanding _,
          Effect.Forget _,
          Effect.BeginLives _,
          Effect.Joined _ -> {}
      case Effect.Announce(var event) -> {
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
        Timestamp born = packet.sender().birth();
        if (clockWentBack && birth.isAfter(born)) { // once, with the next life
          birth = Timestamp.ZERO;
          clockWentBack = false;
        }
        LazyAssert.hold(
            !birth.isAfter(born), () -> node + ": its identity grew younger: " + packet.sender());
        LazyAssert.hold(
            born.isAfter(birth) || packet.incarnation() >= incarnation,
            () ->
                node
                    + ": its incarnation fell from "
                    + incarnation
                    + " to "
                    + packet.incarnation());
        birth = born;
        incarnation = packet.incarnation();
      }
      case Message.Push push -> {
        if (everySending) {
          push.rumors().forEach(rumor -> sent(to, rumor, push.sender()));
        }
      }
    }
  }

  private void sent(long to, Rumor rumor, ActorId self) {
    if (rumor.duty() instanceof RelayInstruction.Hops(int left)) {
      LazyAssert.hold(
          left >= 0 && left <= HOPS_MAX, () -> node + ": a rumor with " + left + " hops left");
    }
    Changeset.Full chunk = rumor.changeset();
    var sending =
        new Sending(to, chunk.actor(), chunk.version().value(), chunk.seqs().first().value());
    int times = sendings.merge(sending, 1, Integer::sum);
    int most = SENDS_PER_CHUNK_AND_PEER_MAX + (chunk.actor().equals(self) ? 1 : 0);
    LazyAssert.hold(
        times <= most, () -> node + ": sent the same chunk " + times + " times: " + sending);
  }
}
