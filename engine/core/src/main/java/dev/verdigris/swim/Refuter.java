package dev.verdigris.swim;

import dev.verdigris.model.ClusterId;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.function.Consumer;

/// Handles updates about this node: it refutes suspicions, and rejoins with a new generation when
/// this node is declared down or superseded.
final class Refuter {
  private final Duration rejoinPause;
  private final LocalMember self;
  private final Dissemination dissemination;
  private final LocalHealthMultiplier health;
  private final FailureDetector detector;
  private final Reconnector reconnector;
  private final MemberDiscovery discovery;
  private final PacketSender sender;
  private final SwimCounters counters;

  Refuter(
      SwimConfig config,
      LocalMember self,
      Dissemination dissemination,
      LocalHealthMultiplier health,
      FailureDetector detector,
      Reconnector reconnector,
      MemberDiscovery discovery,
      PacketSender sender,
      SwimCounters counters) {
    this.rejoinPause = config.joining().rejoinPause();
    this.self = self;
    this.dissemination = dissemination;
    this.health = health;
    this.detector = detector;
    this.reconnector = reconnector;
    this.discovery = discovery;
    this.sender = sender;
    this.counters = counters;
  }

  /// Handles an update with this node's actor ID. It may describe the current generation, an
  /// earlier one, or another identity that has superseded this one.
  void onUpdateAboutSelf(MemberUpdate update, Moment now, Consumer<? super Effect> out) {
    if (self.identity().supersedes(update.member())) {
      if (update.liveness().isActive()) {
        gossipCurrentState();
      }
      return;
    }
    if (self.isDuplicateActor(update)) {
      out.accept(new Effect.EmitEvent(new Event.DuplicateActorId(update.member())));
    }
    self.observeGeneration(update.member().generation());
    if (!self.identity().equals(update.member()) || update.liveness() == Liveness.DOWN) {
      rejoinUnlessRecentlyDone(now, out);
    } else if (update.liveness() == Liveness.SUSPECT) {
      refute(update.incarnation(), now, out);
    }
  }

  /// Takes a new identity and gossips it.
  void rejoin(Moment now, Consumer<? super Effect> out) {
    self.renewIdentity(now);
    counters.rejoins++;
    dissemination.add(self.toUpdate(Liveness.ALIVE));
    out.accept(new Effect.EmitEvent(new Event.Rejoined(self.identity())));
    sender.gossipIfDue(out);
  }

  /// Takes a new identity in another cluster, where there are no members to gossip it to yet.
  void rejoinIn(ClusterId cluster, Moment now, Consumer<? super Effect> out) {
    self.renewIdentityIn(cluster, now);
    counters.rejoins++;
    out.accept(new Effect.EmitEvent(new Event.Rejoined(self.identity())));
  }

  private void refute(long suspectedIncarnation, Moment now, Consumer<? super Effect> out) {
    if (suspectedIncarnation < self.incarnation()) {
      gossipCurrentState();
    } else if (suspectedIncarnation == LocalMember.INCARNATION_MAX) {
      rejoinUnlessRecentlyDone(now, out);
    } else {
      self.refute(suspectedIncarnation);
      counters.refutations++;
      health.worsen(1);
      dissemination.add(self.toUpdate(Liveness.ALIVE));
      out.accept(new Effect.EmitEvent(new Event.SuspicionRefuted(self.incarnation())));
    }
  }

  /// Queues this node's state again, because some peer has evidently missed it.
  private void gossipCurrentState() {
    if (!dissemination.has(self.identity().actor())) {
      dissemination.add(self.toUpdate(Liveness.ALIVE));
    }
  }

  private void rejoinUnlessRecentlyDone(Moment now, Consumer<? super Effect> out) {
    if (!self.wasRenewedWithin(rejoinPause, now)) {
      // This node was probably the unreachable one. Once peers accept it again, the verdicts that
      // it reached meanwhile would remove healthy members from the whole cluster.
      dissemination.removeVerdicts();
      rejoin(now, out);
      detector.restartSuspicions(now, out);
      reconnector.onDeclaredDown();
      discovery.onDeclaredDown(out);
    }
  }
}
