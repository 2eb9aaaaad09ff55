package dev.verdigris.swim;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Effect.StartTimer;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Event.DownReason;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// SWIM's failure detector with the Lifeguard extensions. It pings members directly and then
/// through helpers, suspects those that do not respond, and declares them down if they do not
/// refute the suspicion in time.
final class FailureDetector {
  /// One silent period extends the next only moderately, because all members may really be gone.
  private static final int PENALTY_PER_PERIOD_MAX = 2;

  /// A node that has lost most of its neighbors probes this many times as many per period.
  private static final int SEARCH_FACTOR = 6;

  private final SwimConfig config;
  private final LocalMember self;
  private final Members members;
  private final Probe probe;
  private final StrangerProbes strangers;
  private final LocalHealthMultiplier health;
  private final SuspicionTimer suspicionTimer;
  private final MembershipUpdater updater;
  private final PacketSender sender;
  private final SwimCounters counters;
  private final Detours detours;
  private final ProbeRetries retries;

  /// The members that this node accuses, in the order in which they are pinged again. Entries for
  /// suspicions that have ended are removed lazily.
  private final ArrayDeque<ActorId> accused = new ArrayDeque<>();

  private Moment periodStart = Moment.START;
  private Moment probeDue = Moment.START;
  private Moment indirectDue = Moment.START;

  /// Whether this node was paused after it sent the pings of the current period.
  private boolean paused;

  /// Whether no target and no helper responded in the last period.
  private boolean isUnanswered;

  FailureDetector(
      SwimConfig config,
      LocalMember self,
      Members members,
      Probe probe,
      StrangerProbes strangers,
      LocalHealthMultiplier health,
      SuspicionTimer suspicionTimer,
      MembershipUpdater updater,
      PacketSender sender,
      SwimCounters counters,
      RandomGenerator random) {
    this.config = config;
    this.self = self;
    this.members = members;
    this.probe = probe;
    this.strangers = strangers;
    this.health = health;
    this.suspicionTimer = suspicionTimer;
    this.updater = updater;
    this.sender = sender;
    this.counters = counters;
    detours = new Detours(config.probing().helpers(), members, random);
    retries = new ProbeRetries(config.probing().retries(), members);
  }

  /// Schedules the next probe period.
  void schedulePeriod(Duration delay, Moment now, Consumer<? super Effect> out) {
    probeDue = now.plus(delay);
    out.accept(new StartTimer(new TimerKey.ProbeNext(), delay));
  }

  /// Evaluates the probes of the period that has ended, unless this node was paused during it.
  void endPeriod(Moment now, Consumer<? super Effect> out) {
    detectPause(probeDue, now);
    List<Probe.Round> rounds = probe.end();
    isUnanswered = false;
    if (paused) {
      return;
    }
    int penalty = 0;
    boolean answered = false;
    boolean helped = false;
    for (Probe.Round round : rounds) {
      answered |= round.isAnswered();
      helped |= round.hasHelperAck();
      if (round.isFailed() && !tryRetry(round)) {
        penalty += round.localHealthPenalty();
        suspect(round.pinged, now, out);
      }
    }
    // Any timely response shows that this node is not slow. Silent helpers have then failed too.
    isUnanswered = penalty > 0 && !answered && !helped;
    if (answered || helped) {
      health.improve();
    } else {
      health.worsen(Math.min(penalty, PENALTY_PER_PERIOD_MAX));
    }
  }

  private boolean tryRetry(Probe.Round failed) {
    Member target = members.find(failed.target());
    return target != null && retries.tryRetry(target);
  }

  /// Records the helper that has reached a target. Another ping tells a broken link from a lost packet.
  void onAnsweredIndirectly(ActorId targetId, ActorId helperId, Consumer<? super Effect> out) {
    Member target = members.find(targetId);
    Member helper = members.find(helperId);
    if (target != null) {
      retries.onAck(target);
    }
    boolean areAllHelpers = members.activeCount() <= config.probing().helpers() + 1;
    if (!areAllHelpers
        && target != null
        && helper != null
        && detours.onForwardedAck(target, helper)) {
      sender.send(target, new SwimBody.Ping(Probe.UNTIMED), out);
    }
  }

  void onAck(Member from) {
    detours.onDirectAck(from);
    retries.onAck(from);
  }

  /// Records a probe's direct ack. Ends an extended period at its normal length once no probe needs
  /// the extra time.
  void onProbeAnswered(
      Member target, Duration roundTrip, Moment now, Consumer<? super Effect> out) {
    retries.onRoundTrip(target, roundTrip);
    members.recordRoundTrip(target, roundTrip);
    if (health.score() > 0 && !paused && probe.unanswered().isEmpty()) {
      Moment due = periodStart.plus(config.probing().period());
      if (probeDue.isAfter(due) && probeDue.isAfter(now)) {
        schedulePeriod(due.isAfter(now) ? due.since(now) : Duration.ZERO, now, out);
      }
    }
  }

  /// Pings the accused members and the next targets, and starts the timers of the new period.
  void startPeriod(Moment now, Consumer<? super Effect> out) {
    paused = false;
    periodStart = now;
    pingAccused(out);
    // A node that hears nothing may be the last survivor, so a longer period must not slow its
    // search.
    int targets = config.probing().targets() * (isUnanswered ? health.score() + 1 : 1);
    if (members.neighbors().isSearching()) {
      targets = Math.max(targets, config.probing().targets() * SEARCH_FACTOR);
    }
    var probed = new LinkedHashSet<>(probe.nextTargets(targets, members.neighbors().all()));
    probed.addAll(strangers.startPeriod(out));
    probed.addAll(retries.takeDue());
    for (Member target : probed) {
      sender.send(target, new SwimBody.Ping(probe.begin(target, now)), out);
    }
    Duration directTimeout = health.scale(config.probing().directTimeout());
    indirectDue = now.plus(directTimeout);
    out.accept(new StartTimer(new TimerKey.ProbeIndirect(), directTimeout));
    schedulePeriod(health.scale(config.probing().period()), now, out);
  }

  /// Handles [TimerKey.ProbeIndirect] by asking helpers to ping each target that has not responded.
  /// If there are too few helpers, this node pings it again, and times the ack from the first ping.
  void probeIndirectly(Moment now, Consumer<? super Effect> out) {
    if (detectPause(indirectDue, now)) {
      return;
    }
    for (Probe.Round round : probe.unanswered()) {
      Member target = members.find(round.target());
      if (target != null && target.isActive()) {
        out.accept(new Effect.EmitEvent(new Event.PingUnanswered(target.identity())));
        List<Member> helpers = detours.chooseHelpers(target);
        if (helpers.size() < config.probing().helpers() && retries.allowsSecondPing(target)) {
          sender.send(target, new SwimBody.Ping(round.number), out);
        }
        round.recordHelpers(helpers);
        for (Member helper : helpers) {
          sender.send(helper, new SwimBody.PingRequest(target.identity(), round.number), out);
        }
      }
    }
  }

  /// Handles [TimerKey.Suspicion] by declaring the member down if it is still suspected.
  void onSuspicionTimeout(ActorId actor, Moment now, Consumer<? super Effect> out) {
    Member member = members.find(actor);
    if (member == null || member.liveness() != Liveness.SUSPECT) {
      return;
    }
    if (detectPause(member.suspicionDeadline, now)) {
      // The refutation may have arrived during the pause and still be queued.
      suspicionTimer.extend(member, now, out);
      sender.send(member, new SwimBody.Ping(probe.number()), out);
      return;
    }
    if (config.suspecting().notifySuspect()
        && member.verdictChecksLeft == 0
        && updater.mayRefutationsBeDelayed(now)) {
      beginCheck(member, true, now, out);
      return;
    }
    if (--member.verdictChecksLeft > 0) {
      check(member, now, out);
      return;
    }
    counters.verdicts++;
    // Receivers check a verdict with a ping that carries the suspicion, which plain SWIM lacks.
    MemberUpdate down =
        config.suspecting().notifySuspect()
            ? member.toVerdict(self.identity().actor())
            : member.toDownUpdate();
    updater.apply(down, false, DownReason.UNRESPONSIVE, now, out);
    sender.send(member, new SwimBody.YouAreDown(), out);
  }

  /// Applies an update that a peer reports about a third member.
  ///
  /// A verdict is accepted only if the member has had time to refute the suspicion on this node's
  /// side of the network. Otherwise it may come from the other side of a partition that has just
  /// healed, so this node suspects the member and checks it with pings. It does the same whenever
  /// refutations may be delayed.
  ///
  /// @return whether the update changed the member's state
  boolean applyReported(MemberUpdate update, Moment now, Consumer<? super Effect> out) {
    Member member = members.find(update.member().actor());
    if (member != null && mayBeOutdatedReturn(member, update)) {
      sender.send(update.member(), new SwimBody.Ping(Probe.UNTIMED), out);
      return false;
    }
    if (member == null
        || !update.isVerdict()
        || !member.isActive()
        || !member.identity().equals(update.member())) {
      return updater.apply(update, false, DownReason.REPORTED, now, out);
    }
    if (update.incarnation() < member.state().incarnation()) {
      return false; // The member has refuted that suspicion.
    }
    boolean isDoubtful = updater.mayRefutationsBeDelayed(now);
    var suspicion =
        new MemberUpdate(
            update.member(), update.incarnation(), Liveness.SUSPECT, update.accusers());
    // Half, because the suspicion and the verdict take different paths to this node.
    long ageMinNanos = config.suspecting().minTimeout().toNanos() / 2;
    if (!isDoubtful
        && member.isSameSuspicion(suspicion)
        && now.since(member.suspectedAt).toNanos() >= ageMinNanos) {
      return updater.apply(update, false, DownReason.REPORTED, now, out);
    }
    boolean changed = updater.apply(suspicion, false, DownReason.REPORTED, now, out);
    if (member.verdictChecksLeft == 0) {
      beginCheck(member, isDoubtful, now, out);
    }
    return changed;
  }

  /// A member may have rejoined and failed while this node was offline. A peer that has been paused
  /// since then still lists that generation as alive, so only the member's own response counts.
  private static boolean mayBeOutdatedReturn(Member member, MemberUpdate update) {
    return !member.isActive()
        && update.liveness().isActive()
        && update.member().supersedes(member.identity())
        && update.member().generation().unixMillis() < member.omittedUntilMillis;
  }

  /// Pings a suspected member repeatedly, and declares it down unless it responds.
  ///
  /// @param isDoubtful whether to allow twice the time, because after a partition the ping and its
  ///     ack may each need a handshake
  private void beginCheck(
      Member member, boolean isDoubtful, Moment now, Consumer<? super Effect> out) {
    member.verdictChecksLeft = SuspicionTimer.CHECKS_PER_TIMEOUT * (isDoubtful ? 2 : 1);
    check(member, now, out);
  }

  private void check(Member member, Moment now, Consumer<? super Effect> out) {
    suspicionTimer.scheduleCheck(member, now, out);
    sender.send(member, new SwimBody.Ping(probe.number()), out);
  }

  /// Discards the current probes, which were sent while this node may have been unreachable. Pings
  /// each member that it accuses, and gives it a new timeout in which to refute.
  void restartSuspicions(Moment now, Consumer<? super Effect> out) {
    probe.end();
    schedulePeriod(config.probing().period(), now, out);
    for (Member member : members.all()) {
      if (member.accusedAt() != null) {
        member.restartAccusation(now);
        suspicionTimer.schedule(member, now, out);
        sender.send(member, new SwimBody.Ping(probe.number()), out);
      }
    }
  }

  /// Returns whether a timer fired so late that this node must have been paused, and records the
  /// pause. An expected response may then be waiting in the local input queue. A detector for the
  /// whole process would miss a delay of the event loop alone.
  private boolean detectPause(Moment due, Moment now) {
    boolean late = now.since(due).compareTo(config.probing().pauseMax()) > 0;
    if (late) {
      paused = true;
      counters.pauses++;
      health.worsen(1);
    }
    return late;
  }

  /// Suspects a member that failed a probe and starts its suspicion timer. Only nodes that failed
  /// to reach the member run a timer; nodes that learn of the suspicion through gossip do not. The
  /// member is pinged again, because its ack is the fastest way to receive a refutation.
  ///
  /// @param pinged the member's state when it was pinged; any later refutation overrides it
  private void suspect(MemberUpdate pinged, Moment now, Consumer<? super Effect> out) {
    Member member = members.find(pinged.member().actor());
    if (member == null) {
      return;
    }
    var suspicion =
        new MemberUpdate(
            pinged.member(),
            pinged.incarnation(),
            Liveness.SUSPECT,
            List.of(self.identity().actor()));
    updater.apply(suspicion, false, DownReason.UNRESPONSIVE, now, out);
    if (Member.isSameSuspicion(member.state(), suspicion) && member.accuse(now)) {
      counters.accusations++;
      suspicionTimer.schedule(member, now, out);
      if (config.suspecting().remindersMax() > 0) {
        sender.send(member, new SwimBody.Ping(probe.number()), out);
        accused.add(member.actor());
      }
    }
  }

  /// Pings some of the accused members again. Each packet starts with the suspicion.
  private void pingAccused(Consumer<? super Effect> out) {
    for (int i = Math.min(accused.size(), config.suspecting().remindersMax()); i > 0; i--) {
      ActorId actor = accused.remove();
      Member member = members.find(actor);
      if (member != null && member.accusedAt() != null) {
        sender.send(member, new SwimBody.Ping(probe.number()), out);
        accused.add(actor);
      }
    }
  }
}
