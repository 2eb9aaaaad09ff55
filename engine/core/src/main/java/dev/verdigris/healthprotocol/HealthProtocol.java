package dev.verdigris.healthprotocol;

import dev.verdigris.healthprotocol.HealthEntry.CheckResult;
import dev.verdigris.healthprotocol.HealthEntry.Finding;
import dev.verdigris.healthprotocol.HealthEntry.Observation;
import dev.verdigris.healthprotocol.HealthEntry.Presence;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import dev.verdigris.time.WallClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The health protocol of one node, as a state machine without I/O. Not thread-safe.
///
/// The driver reports what happens through the `on…` and `announce…` methods. After each batch of
/// such calls, and whenever the returned time has come, it calls [#poll].
public final class HealthProtocol {
  /// The time after which a [HealthEffect.TestPort] has failed. It equals the shortest suspicion
  /// timeout, so an instance behind a firewall is not dropped before its owner could be down.
  public static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

  /// The interval at which to repeat an entry that must not expire.
  public static final Duration REPEAT_INTERVAL = HealthLog.RETENTION.dividedBy(2);

  /// The interval of probes and repairs. Rounds run only while there is such work.
  static final Duration ROUND = PROBE_TIMEOUT.dividedBy(PeerProber.ATTEMPTS);

  /// The interval of anti-entropy.
  static final Duration TICK = Duration.ofSeconds(1);

  /// Expiry visits every node, so a large cluster waits one tick between runs for this many
  /// nodes. Its own timeouts are 30 s or more.
  private static final int NODES_PER_TICK = 200;

  private static final int EXPIRY_TICKS_MAX = 8;

  /// How long a node that lacks most logs sends a digest in every round, after it has met a member.
  /// One is enough unless its peers have just started too.
  private static final Duration SEARCH_TIME = Duration.ofSeconds(2);

  /// While more announcements than this are overdue, requests for ranges are cheaper than one for each.
  private static final int REQUESTED_LOGS_MAX = 4;

  /// A node without a catalog stops its anti-entropy when nothing has happened for this long. Its log has
  /// no results, and its connections need not stay open for any.
  private static final Duration QUIET_AFTER = Duration.ofSeconds(30);

  private static final Duration QUIET_TICK = Duration.ofSeconds(10);

  /// @param unsupervisedMax how long peers keep the instances of an owner that is down; zero to drop
  ///     them with the owner
  /// @param isServing whether clients see this node's catalog
  /// @param distrustsSelf whether this node has reason to doubt its own connectivity
  public record Settings(Duration unsupervisedMax, boolean isServing, boolean distrustsSelf) {}

  /// The latest finding of one of an instance's probers.
  public record Report(ActorId prober, Observation observation) {}

  private final HealthLimits limits;
  private final InstanceDirectory directory;
  private final Ring ring;
  private final Gossip gossip;
  private final PeerProber prober;
  private final LocalProber localProber;
  private final FallbackProber fallback;
  private final Sweep sweep;
  private final SweepTrigger trigger;
  private final OwnerMonitor monitor;
  private final Revalidator revalidator;
  private final RandomGenerator random;
  private final Consumer<HealthEffect> out;
  private @Nullable Presence presence;
  private HealthEntry.@Nullable HostInfo host;
  private Moment changedAt;
  private Moment nextRound;
  private Moment nextTick;
  private Moment nextExpiry;
  private Moment nextRepeat;
  private Moment searchUntil;

  /// Creates the protocol. Peers ignore this node's instances until [#announcePresence].
  public HealthProtocol(
      Identity self,
      Settings settings,
      InstanceDirectory directory,
      WallClock clock,
      RandomGenerator random,
      Consumer<HealthEffect> out,
      Moment now) {
    this(self, settings, HealthLimits.DEFAULT, directory, clock, random, out, now);
  }

  public HealthProtocol(
      Identity self,
      Settings settings,
      HealthLimits limits,
      InstanceDirectory directory,
      WallClock clock,
      RandomGenerator random,
      Consumer<HealthEffect> out,
      Moment now) {
    this.limits = limits;
    this.directory = directory;
    this.random = random;
    this.out = out;
    ring = new Ring(self, limits.fanout());
    gossip = new Gossip(ring, limits, out, this::onLogChanged, now);
    prober =
        new PeerProber(
            gossip,
            limits,
            directory::planOf,
            this::startProbe,
            () -> clock.unixNanos() / 1_000_000,
            this::onFinding);
    sweep = new Sweep(limits, ring, gossip, random, this::startProbe);
    trigger = new SweepTrigger(ring, gossip, sweep, now);
    localProber =
        new LocalProber(
            limits, ring, trigger, gossip, directory, this::startProbe, this::markOutdated);
    fallback =
        new FallbackProber(limits, ring, gossip, directory, this::startProbe, this::markOutdated);
    monitor =
        new OwnerMonitor(
            ring, gossip, prober, localProber, fallback, sweep, trigger, directory, settings, out);
    revalidator = new Revalidator(ring, gossip, directory);
    changedAt = now;
    nextRound = now;
    nextExpiry = now;
    nextTick = now.plus(Duration.ofNanos(random.nextLong(TICK.toNanos())));
    nextRepeat = now.plus(REPEAT_INTERVAL);
    searchUntil = now;
  }

  /// Continues from what this node's previous run knew about a host. Call it before any other method.
  public void restore(ActorId actor, HostStatus stored, Moment now) {
    monitor.restore(actor, stored, now);
  }

  /// Describes this node's host to its peers. Call it before [#announcePresence].
  public void announceHost(HealthEntry.HostInfo info, Moment now) {
    host = info;
    gossip.append(info, now);
    ring.setHasCatalog(ring.self().actor(), info.hasCatalog());
  }

  public void configure(Settings settings) {
    monitor.configure(settings);
  }

  /// Announces a change of this node. Its ID must [fit][HealthEntry#canCarry].
  public void announce(HealthEntry.Change change, Moment now) {
    gossip.append(shorten(change), now);
    if (change instanceof HealthEntry.Registration registration) {
      revalidator.onAnnounced(registration);
    }
  }

  /// Reports that an instance of this node was deregistered without an announcement.
  public void forgetRegistration(String instance) {
    revalidator.forget(instance);
  }

  /// Returns a change with as much of its text as is announced.
  public static HealthEntry.Change shorten(HealthEntry.Change change) {
    return switch (change) {
      case CheckResult(var id, var status, var at, var output) ->
          new CheckResult(id, status, at, HealthEntry.truncate(output, id));
      case HealthEntry.Maintenance(var id, var isOn, var at, var reason) ->
          new HealthEntry.Maintenance(id, isOn, at, HealthEntry.truncate(reason, id));
      case HealthEntry.Registration registration -> registration;
    };
  }

  /// Announces that this node is stopping on purpose.
  ///
  /// @param usual for how long peers may keep an instance by its open port
  /// @param shorter the instances for which that time is shorter
  public void announceRestart(Duration usual, Map<String, Duration> shorter, Moment now) {
    shorter.forEach((id, time) -> gossip.append(new HealthEntry.Restart(id, time.toMillis()), now));
    gossip.append(new HealthEntry.Restart("", usual.toMillis()), now);
  }

  /// Asks another node to remove an instance. If that node is silent, all nodes drop the instance.
  public void requestDeregistration(HealthEntry.DeregistrationRequest request, Moment now) {
    gossip.append(request, now);
    monitor.onDeregistrationRequested(request, now);
  }

  /// Announces whether an instance of this node still has a status from before this start. Announce
  /// its first results before it ceases to be unchecked.
  public void announceUnchecked(String instance, boolean isUnchecked, Moment now) {
    gossip.append(new HealthEntry.Unchecked(instance, isUnchecked), now);
    monitor.markOutdated(ring.self().actor());
  }

  /// Announces that this node supervises its instances, after it has announced the unchecked ones.
  /// Or announces that it leaves, which drops all of them at once.
  public void announcePresence(boolean hasLeft, Moment now) {
    presence = new Presence(ring.self().generation(), hasLeft);
    gossip.append(presence, now);
    monitor.markOutdated(ring.self().actor());
  }

  /// Applies an event of the membership protocol, and ignores all others.
  public void onMembership(Event event, Moment now) {
    if (event instanceof Event.MemberUp(var member)) {
      onAlive(member, now);
    } else if (event instanceof Event.MemberCleared(var member)) {
      onAlive(member, now);
    } else if (event instanceof Event.MemberSuspected(var member, _)) {
      ring.put(member, true);
      gossip.place(member.actor(), now);
      monitor.onSuspected(member, now);
    } else if (event instanceof Event.PingUnanswered(var member)) {
      if (gossip.logOf(member.actor()) != null) { // others answer no ping
        monitor.onPingUnanswered(member);
      }
    } else if (event instanceof Event.MemberDown(var member, var reason)) {
      changedAt = now;
      ring.remove(member.actor());
      monitor.onDown(member, reason, now);
    } else if (event instanceof Event.Rejoined(var self)) {
      ring.setSelf(self);
      if (presence != null) {
        announcePresence(presence.hasLeft(), now);
      }
    }
  }

  private void onAlive(Identity member, Moment now) {
    changedAt = now;
    ring.put(member, false);
    gossip.place(member.actor(), now);
    monitor.onAlive(member, now);
    searchUntil = ring.size() == 1 ? now.plus(SEARCH_TIME) : searchUntil;
  }

  public void onPacket(HealthPacket packet, Moment now) {
    Identity sender = packet.sender();
    if (!packet.to().equals(ring.self().actor())
        || !sender.cluster().equals(ring.self().cluster())) {
      return;
    }
    switch (packet.body()) {
      case HealthPacket.Updates updates -> gossip.onUpdates(sender, updates, now);
      case HealthPacket.Digest digest -> gossip.onDigest(sender, digest, now);
      case HealthPacket.Heads heads -> gossip.onHeads(sender, heads, now);
      case HealthPacket.Revalidate request -> revalidator.onRequest(request, now);
      case HealthPacket.Ping _ -> gossip.send(sender, new HealthPacket.Pong());
      case HealthPacket.Pong _ -> {
        prober.onPong(sender.actor(), now);
        localProber.unwatch(sender.actor(), now);
        sweep.onPong(sender.actor(), monitor);
      }
    }
  }

  private void onLogChanged(ActorId source, @Nullable HealthEntry entry, Moment now) {
    changedAt = now;
    if (entry instanceof HealthEntry.Change change) {
      out.accept(new HealthEffect.Announced(source, change));
      testChangedOwner(source);
    }
    if (entry instanceof HealthEntry.Registration registration) {
      monitor.onRegistration(source, registration.instance(), now);
    } else if (entry instanceof Observation seen && seen.finding() == Finding.FAILING) {
      prober.onFailingElsewhere(seen.owner(), seen.instance(), now);
    } else if (entry instanceof HealthEntry.HostInfo info && !info.hasCatalog()) {
      out.accept(new HealthEffect.AnnouncementsEnded(source));
    } else if (entry instanceof HealthEntry.BrokenLink) {
      trigger.onBrokenLinkAnnounced(source, now);
    } else if (entry instanceof HealthEntry.Restart restart) {
      monitor.onRestartAnnounced(source, restart, now);
    } else if (entry instanceof HealthEntry.DeregistrationRequest request) {
      if (request.owner().equals(ring.self().actor())) {
        out.accept(new HealthEffect.DeregistrationRequested(request));
      } else {
        monitor.onDeregistrationRequested(request, now);
      }
    }
    markOutdated(entry instanceof Observation seen ? seen.owner() : source);
  }

  /// An owner may have had no port to test during the last sweep.
  private void testChangedOwner(ActorId owner) {
    if (sweep.hasUnreachable()) {
      sweep.test(owner);
    }
  }

  private void onFinding(Observation seen, Moment now) {
    gossip.append(seen, now);
    markOutdated(seen.owner());
  }

  private void markOutdated(ActorId owner) {
    monitor.markOutdated(owner);
  }

  /// The driver finds the address of an instance in the catalog, but only the membership has that of a host.
  private void startProbe(HealthEffect probe) {
    if (probe instanceof HealthEffect.TestPort test
        && test.instance().equals(InstanceDirectory.HOST)) {
      out.accept(new HealthEffect.TestHost(test, monitor.addressOf(test.owner())));
    } else {
      out.accept(probe);
    }
  }

  public void onPortTested(HealthEffect.TestPort test, boolean isOpen, Moment now) {
    prober.onPortTested(test.owner(), test.instance(), isOpen, now);
    localProber.onPortTested(test.owner(), test.instance(), isOpen, now);
    fallback.tests.onPortTested(test.owner(), test.instance(), isOpen, now);
    sweep.onPortTested(test.owner(), isOpen, monitor);
  }

  public void onCheckRun(HealthEffect.RunCheck run, ProbePlan.Outcome outcome, Moment now) {
    (fallback.tests.hasStarted(run) ? fallback.tests : prober).onCheckRun(run, outcome, now);
  }

  /// Reports that the directory's entries for an owner may have changed.
  public void onCatalogChanged(ActorId owner, Moment now) {
    prober.onCatalogChanged(owner, instance -> isProbeable(owner, instance), now);
    fallback.tests.onCatalogChanged(owner, instance -> isProbeable(owner, instance), now);
    if (!monitor.isServing()) {
      trigger.onOwnerLoaded(now);
    }
    testChangedOwner(owner);
    markOutdated(owner);
  }

  /// Reports that a node of the catalog has another owner, or none if `after` is null.
  public void onOwnerReplaced(ActorId before, @Nullable ActorId after, Moment now) {
    monitor.onOwnerReplaced(before, after, now);
  }

  /// Does the work that is due.
  ///
  /// @return when to call this again at the latest
  public Moment poll(Moment now) {
    nextTick = isQuiet(now) ? nextTick : earlier(nextTick, now.plus(TICK));
    if (!nextTick.isAfter(now)) {
      tick(now);
    }
    monitor.judgeOutdated(now);
    if (trigger.takeDue(now)) {
      sweep.testAll(monitor.ownersToSweep());
    }
    if (needsRounds(now) && !nextRound.isAfter(now)) {
      runRound(now);
    }
    Moment next = needsRounds(now) ? earlier(nextRound, nextTick) : nextTick;
    Moment flushAt = gossip.flush(now);
    return flushAt == null ? next : earlier(next, flushAt);
  }

  private static Moment earlier(Moment one, Moment other) {
    return one.isAfter(other) ? other : one;
  }

  private boolean isQuiet(Moment now) {
    return host != null
        && !host.hasCatalog()
        && now.isAfter(changedAt.plus(QUIET_AFTER))
        && !needsRounds(now);
  }

  private void tick(Moment now) {
    nextTick = now.plus(isQuiet(now) ? QUIET_TICK : TICK);
    if (!nextExpiry.isAfter(now)) {
      nextExpiry =
          now.plus(TICK.multipliedBy(Math.min(ring.size() / NODES_PER_TICK, EXPIRY_TICKS_MAX)));
      gossip.expire(now);
      monitor.expire(now);
    }
    monitor.markProbedOutdated();
    if (!isQuiet(now)) {
      gossip.sendDigest(ring.nextRelay(), now);
      gossip.sendDigest(ring.sampleOffRing(random), now);
    }
    revalidator.tick();
    if (!nextRepeat.isAfter(now)) {
      nextRepeat = now.plus(REPEAT_INTERVAL);
      prober.repeatFindings(now);
      trigger.repeatAnnouncement(now);
      if (host != null && gossip.lacksHostInfo()) {
        gossip.append(
            host, now); // such a node lets it expire, and then passes the log on without it
      }
    }
  }

  private boolean needsRounds(Moment now) {
    return monitor.isBusy()
        || prober.isBusy()
        || localProber.isBusy()
        || fallback.tests.isBusy()
        || sweep.isBusy()
        || gossip.hasIncompleteLogs()
        || isSearching(now);
  }

  /// Returns whether this node lacks announcements of a member that owns instances.
  public boolean awaitsLogs() {
    for (ActorId owner : monitor.ownersToSweep()) {
      HealthLog log = gossip.logOf(owner);
      if (directory.isOwner(owner)
          && ring.find(owner) != null
          && (log == null || !log.isComplete())) {
        return true;
      }
    }
    return false;
  }

  private boolean isSearching(Moment now) {
    return searchUntil.isAfter(now) && (ring.size() == 1 || ring.lacksMostMembers());
  }

  private void runRound(Moment now) {
    nextRound = now.plus(ROUND);
    monitor.markPendingOutdated();
    monitor.judgeOutdated(now);
    prober.runRound(now);
    localProber.runRound(now);
    fallback.tests.runRound(now);
    sweep.runRound(monitor, now);
    monitor.judgeOutdated(now);
    if (ring.size() > limits.fanout()
        && (monitor.awaited().size() > REQUESTED_LOGS_MAX || gossip.hasManyIncompleteLogs())) {
      gossip.requestRanges(ring.sampleRelay(random), monitor.awaited());
    } else {
      gossip.requestMissing();
    }
    if (!monitor.awaited().isEmpty()) {
      requestAwaited(now);
    } else if (isSearching(now)) {
      gossip.sendDigest(
          ring.size() <= limits.fanout() ? ring.sampleOffRing(random) : ring.sampleRelay(random),
          now);
    }
  }

  /// Asks for the logs of the owners that have returned.
  private void requestAwaited(Moment now) {
    if (ring.size() <= limits.fanout()) {
      gossip.sendDigest(peerToAskFor(monitor.nextAwaited()), now);
      return;
    }
    for (int i = Math.min(monitor.awaited().size(), REQUESTED_LOGS_MAX); i > 0; i--) {
      ActorId owner = monitor.nextAwaited();
      gossip.requestLog(peerToAskFor(owner), owner);
    }
  }

  private @Nullable Identity peerToAskFor(ActorId owner) {
    return ring.asksDirectly(owner) ? ring.find(owner) : ring.sampleRelay(random);
  }

  /// Checks the invariants whose cost grows with the cluster. Call it directly after [#poll].
  ///
  /// @throws InvariantViolationError if one does not hold
  public void checkInvariants() {
    ring.checkInvariants();
    gossip.checkInvariants();
    prober.checkInvariants();
    fallback.tests.checkInvariants();
    monitor.checkInvariants();
    HealthLog own = Objects.requireNonNull(gossip.logOf(ring.self().actor()));
    for (HealthPacket.Numbered each : own.after(0)) {
      if (each.entry() instanceof Observation seen) {
        InvariantViolationError.check(
            seen.finding() == prober.findingOn(seen.owner(), seen.instance()),
            "a node announces its current findings, and withdraws them when it stops probing");
      }
    }
  }

  public OwnerStatus statusOf(ActorId owner) {
    return monitor.statusOf(owner);
  }

  /// Returns the changes that an owner has announced recently, in order.
  public List<HealthEntry.Change> changesOf(ActorId owner) {
    HealthLog log = gossip.logOf(owner);
    var changes = new ArrayList<HealthEntry.Change>();
    for (var each : log == null ? List.<HealthPacket.Numbered>of() : log.after(0)) {
      if (each.entry() instanceof HealthEntry.Change change) {
        changes.add(change);
      }
    }
    return changes;
  }

  /// Lets announced changes expire early if the logs take more than `bytesMax` of the heap. Their rows
  /// then stand in for them.
  ///
  /// @return the estimated heap that the logs take now
  public long trimLogs(long bytesMax) {
    return gossip.trim(bytesMax);
  }

  /// Returns whether this node may relay announcements to a member, and sends it digests.
  public boolean relaysTo(ActorId member) {
    return ring.relays().contains(member);
  }

  /// Returns whether a member has announced, in this run or a recent one, that it runs discovery.
  public boolean isAnnouncing(ActorId member) {
    HealthLog log = gossip.logOf(member);
    return log != null && log.hasCatalog();
  }

  /// Returns whether a node is a member, and has announced since it last joined that it runs discovery.
  public boolean isPresent(ActorId node) {
    return node.equals(ring.self().actor())
        || (isAnnouncing(node) && Gossip.isCurrent(gossip.logOf(node), ring.find(node)));
  }

  /// Returns the findings of the peers that are responsible for probing an instance.
  public List<Report> reportsOn(ActorId owner, String instance) {
    var reports = new ArrayList<Report>();
    for (ActorId each : ring.probersOf(owner)) {
      HealthLog log = gossip.logOf(each);
      Observation seen = log == null ? null : log.observation(owner, instance);
      if (seen != null && seen.finding() != Finding.WITHDRAWN) {
        reports.add(new Report(each, seen));
      }
    }
    return reports;
  }

  /// Returns since when an owner is suspected, down or not yet announcing, or null if it is not.
  public @Nullable Moment unsupervisedSince(ActorId owner) {
    return monitor.unsupervisedSince(owner);
  }

  /// Returns whether an owner has been unsupervised for longer than peers keep its instances.
  public boolean hasOutageExpired(ActorId owner, Moment now) {
    return monitor.hasOutageExpired(owner, now);
  }

  /// Returns whether an owner has stopped on purpose, and has not returned.
  public boolean hasAnnouncedRestart(ActorId owner) {
    return monitor.hasAnnouncedRestart(owner);
  }

  /// Returns whether an owner has announced that it leaves, and has not returned.
  public boolean hasLeft(ActorId owner) {
    return monitor.hasLeft(owner);
  }

  /// Returns whether an instance is left out because its port has not been open since its host rebooted.
  public boolean predatesReboot(ActorId owner, String instance) {
    return monitor.predatesReboot(owner, instance);
  }

  /// Returns whether peers may probe an instance.
  public boolean isProbeable(ActorId owner, String instance) {
    return monitor.isProbeable(owner, instance);
  }

  /// Returns whether an owner has yet to check an instance since it started.
  public boolean isUnchecked(ActorId owner, String instance) {
    HealthLog log = gossip.logOf(owner);
    return log != null && log.unchecked().contains(instance);
  }

  /// Returns whether an outage is undecided while this node still has members, so that it matters whether
  /// it [distrusts itself][Settings#distrustsSelf].
  public boolean isJudgingOutage() {
    return monitor.isBusy() && ring.memberCount() > 0;
  }

  /// Returns whether this node has lost most of its peers.
  public boolean isIsolated() {
    return monitor.isIsolated();
  }
}
