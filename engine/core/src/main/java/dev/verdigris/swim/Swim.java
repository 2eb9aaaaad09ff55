package dev.verdigris.swim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Effect.StartTimer;
import dev.verdigris.protocol.Effect.StopTimer;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Message.SwimPacket;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// The SWIM membership protocol of one node. It performs no I/O and is not thread-safe.
///
/// Call [#start] once and then pass in each input. Every method passes the resulting effects to
/// `out`, in order. After [#leave], the node sends only leave notifications.
///
/// ```
///             failed probe                    suspicion has expired
///   ALIVE ───────────────────▶ SUSPECT ───────────────────────────────▶ DOWN
///     ▲                           │                                       │
///     └──── greater incarnation ──┘                                       │
///     └──────────────── later generation: member rejoined ────────────────┘
/// ```
///
/// Each probe period sends a fixed number of pings and, while updates are pending, each gossip
/// period sends [SwimConfig.Gossiping#fanout] packets, regardless of the cluster size. Both go to the
/// node's [Neighbors].
///
/// There are three differences from foca, which Corrosion uses. A node that has left responds to
/// requests with its leave notification. A node that is declared down always rejoins, with a
/// generation later than the one that displaced it even if its own clock is behind. The trigger for
/// a rejoin is an update about the node itself, so a delayed `YouAreDown` cannot end a later
/// generation than the one it refers to.
public final class Swim {
  private final SwimConfig config;
  private final RandomGenerator random;
  private final LocalMember self;
  private final Members members;
  private final Dissemination dissemination;
  private final LocalHealthMultiplier health;
  private final FlapDamping damping;
  private final SwimCounters counters = new SwimCounters();

  private final PacketSender sender;
  private final MemberDiscovery discovery;
  private final Reconnector reconnector;
  private final LatencyZones zones;
  private final MembershipUpdater updater;
  private final StoredMembers stored;
  private final Refuter refuter;
  private final FailureDetector detector;
  private final PacketHandler handler;

  /// @param identity a new identity whose generation is, by the clock, later than any earlier one
  /// @param clock supplies new generations; it is never advanced by generations that peers report
  public Swim(SwimConfig config, Identity identity, HybridClock clock, RandomGenerator random) {
    InvariantViolationError.check(!identity.actor().isNil(), "a node's actor ID must not be nil");
    this.config = config;
    this.random = random;
    self = new LocalMember(identity, clock);
    members = new Members(identity.actor(), config.limits().membersMax(), config.rings());
    dissemination = new Dissemination(config.limits().backlogMax());
    health = new LocalHealthMultiplier(config.probing().healthMax());
    damping = new FlapDamping(config.gossiping());

    var localityUpdates = new LocalityUpdateQueue(self);
    var packets = new PacketBuilder(config, self, members, dissemination, localityUpdates, random);
    var probe = new Probe(random);
    var suspicionTimer = new SuspicionTimer(config.suspecting(), self, members, damping);
    sender = new PacketSender(config, self, members, dissemination, packets, random);
    var strangers = new StrangerProbes(config.probing().targets(), members, probe, sender, random);
    var comparison =
        new MemberComparison(config.limits().packetBytesMax(), self, members, sender, random);
    discovery = new MemberDiscovery(config.joining(), self, members, comparison, sender, random);
    reconnector = new Reconnector(members, sender, random);
    zones = new LatencyZones(self, members, localityUpdates);
    updater =
        new MembershipUpdater(
            config,
            self,
            members,
            dissemination,
            damping,
            probe,
            suspicionTimer,
            zones,
            reconnector,
            counters);
    detector =
        new FailureDetector(
            config,
            self,
            members,
            probe,
            strangers,
            health,
            suspicionTimer,
            updater,
            sender,
            counters,
            random);
    refuter =
        new Refuter(
            config,
            self,
            dissemination,
            health,
            detector,
            reconnector,
            discovery,
            sender,
            counters);
    stored = new StoredMembers(config, members, comparison, updater, sender);
    var responder =
        new PacketResponder(
            self, members, probe, detector, discovery, comparison, strangers, stored, sender);
    var skewedPeers = new SkewedPeers(self, packets);
    handler =
        new PacketHandler(
            self,
            members,
            updater,
            zones,
            refuter,
            detector,
            responder,
            sender,
            skewedPeers,
            counters);
  }

  /// Restores the members of an earlier run, announces this node to some of them and starts the
  /// timers. Members that were active count as alive until a probe fails, or [peers omit them][StoredMembers].
  public void start(List<PersistedMember> persisted, Moment now, Consumer<? super Effect> out) {
    for (PersistedMember member : persisted) {
      updater.restore(member, out);
    }
    if (self.isSuperseded() || self.hasFutureGeneration()) {
      self.renewIdentity(now); // The clock was set back since an earlier run.
    }
    stored.start();
    discovery.announceAfterStart(out);
    zones.recompute();
    detector.schedulePeriod(initialDelay(config.probing().period()), now, out);
    out.accept(
        new StartTimer(
            new TimerKey.AnnounceToActive(), initialDelay(config.joining().announcePeriod())));
    out.accept(
        new StartTimer(
            new TimerKey.AnnounceToDown(), initialDelay(config.joining().announceDownPeriod())));
  }

  /// Merges further states from the previous run into the list, without gossip. A member that has
  /// contacted this node since its start is left alone.
  public void restore(List<MemberUpdate> stored, Consumer<? super Effect> out) {
    for (MemberUpdate update : stored) {
      Member known = members.find(update.member().actor());
      if (known == null || !known.contactedDirectly) {
        updater.restore(new PersistedMember(update, null), out);
      }
    }
  }

  /// Returns a random delay of up to one period, which desynchronizes nodes that start together.
  private Duration initialDelay(Duration period) {
    return Duration.ofNanos(random.nextLong(period.toNanos()) + 1);
  }

  /// Asks nodes that are known only by address to accept this node as a member. A long list is
  /// sampled randomly.
  ///
  /// The caller repeats this often while there are no peers, and occasionally thereafter. That
  /// heals a network partition even after both sides have removed each other's members.
  public void announceTo(List<NodeAddress> addresses, Moment now, Consumer<? super Effect> out) {
    if (!self.hasLeft()) {
      discovery.announceToAddresses(addresses, out);
    }
  }

  /// Handles a packet. Packets that are addressed to another node, come from this node or another
  /// cluster, or are implausible are dropped.
  public void receive(SwimPacket packet, Moment now, Consumer<? super Effect> out) {
    handler.handle(packet, now, out);
    if (reconnector.takeStoredMemberReturned()) {
      discovery.announceAgainSoon(out);
    }
  }

  /// Returns whether a packet is addressed to this node and comes from its cluster.
  public boolean isAddressedToSelf(SwimPacket packet) {
    return handler.isAddressedToSelf(packet) && self.isSameCluster(packet.sender());
  }

  public void timerFired(TimerKey.Swim key, Moment now, Consumer<? super Effect> out) {
    if (self.hasLeft()) {
      return;
    }
    switch (key) {
      case TimerKey.ProbeNext _ -> nextProbePeriod(now, out);
      case TimerKey.ProbeIndirect _ -> detector.probeIndirectly(now, out);
      case TimerKey.Suspicion(var actor) -> detector.onSuspicionTimeout(actor, now, out);
      case TimerKey.RemoveMember(var actor) -> updater.expire(actor);
      case TimerKey.AnnounceToActive _ -> discovery.announceToActive(out);
      case TimerKey.AnnounceToDown _ -> discovery.announceToDown(out);
      case TimerKey.Reconnect _ -> reconnector.announce(out);
      case TimerKey.GossipNext _ -> sender.onGossipPeriodEnded();
    }
    sender.gossipIfDue(out);
  }

  private void nextProbePeriod(Moment now, Consumer<? super Effect> out) {
    detector.endPeriod(now, out);
    stored.endPeriod(now, out);
    if (members.activeCount() == 0 && self.hasFutureGeneration()) {
      refuter.rejoin(now, out); // No peer can have accepted the current generation.
    }
    zones.recompute();
    detector.startPeriod(now, out);
  }

  /// Takes a new identity, which overrides whatever peers believe about the current one.
  public void rejoin(Moment now, Consumer<? super Effect> out) {
    if (!self.hasLeft()) {
      refuter.rejoin(now, out);
    }
  }

  /// Leaves the current cluster and takes a new identity in another. The old members are marked as
  /// down, and are contacted periodically in case they have moved too.
  public void moveTo(ClusterId cluster, Moment now, Consumer<? super Effect> out) {
    if (self.hasLeft() || cluster.equals(self.identity().cluster())) {
      return;
    }
    sender.sendLeaveToSample(out);
    updater.abandonCluster(out);
    refuter.rejoinIn(cluster, now, out);
    discovery.announceAfterClusterChange(out);
  }

  /// Notifies some members that this node is leaving. They mark it as down immediately and gossip
  /// the update.
  public void leave(Moment now, Consumer<? super Effect> out) {
    if (self.hasLeft()) {
      return;
    }
    self.markLeft();
    sender.sendLeaveToSample(out);
    for (TimerKey key :
        List.of(
            new TimerKey.ProbeNext(),
            new TimerKey.ProbeIndirect(),
            new TimerKey.AnnounceToActive(),
            new TimerKey.AnnounceToDown(),
            new TimerKey.Reconnect(),
            new TimerKey.GossipNext())) {
      out.accept(new StopTimer(key));
    }
    out.accept(new Effect.EmitEvent(new Event.LeftCluster()));
  }

  /// Returns whether this node or a member has rejoined after a verdict since the last call, as at the
  /// end of a partition.
  public boolean takeReconnected() {
    return reconnector.takeReconnected();
  }

  public Identity self() {
    return self.identity();
  }

  /// Returns this node's incarnation in its current generation, which it raises to refute
  /// suspicions.
  public long incarnation() {
    return self.incarnation();
  }

  /// Returns the other active members, ordered by actor ID. The same list instance is returned
  /// until any of them changes.
  public List<Peer> peers() {
    return members.peers();
  }

  /// Returns the [#peers] with which this node exchanges packets anyway. Other protocols prefer them,
  /// because they need no further connection.
  public List<Peer> neighbors() {
    return members.neighbors().all().stream().map(Member::toPeer).toList();
  }

  /// Returns the active members whose packets show that their release is too old to share a cluster
  /// with this one.
  public List<Identity> outdatedMembers() {
    return members.active().stream()
        .filter(member -> member.runsOutdatedRelease)
        .sorted(Comparator.comparing(Member::actor))
        .map(Member::identity)
        .toList();
  }

  /// Returns the number of [#peers].
  public int peerCount() {
    return members.activeCount();
  }

  /// Returns whether an actor is an unsuspected active member whose generation has not changed
  /// since `since`.
  public boolean isTrusted(ActorId actor, Timestamp since) {
    Member member = members.find(actor);
    return member != null
        && member.liveness() == Liveness.ALIVE
        && !member.identity().generation().isAfter(since);
  }

  /// Returns whether a node should be running at an address, which is true unless all members at
  /// that address have left gracefully.
  public boolean isExpectedAt(NodeAddress address) {
    List<Member> atAddress =
        members.all().stream()
            .filter(member -> member.identity().address().equals(address))
            .toList();
    return atAddress.isEmpty() || atAddress.stream().anyMatch(Member::isExpected);
  }

  /// Returns the addresses of the members that have not left gracefully.
  public List<NodeAddress> expectedAddresses() {
    return members.all().stream()
        .filter(Member::isExpected)
        .map(member -> member.identity().address())
        .toList();
  }

  /// Returns this node's latency zone; see [dev.verdigris.protocol.MemberUpdate#zone].
  public int zone() {
    return self.zone();
  }

  /// Returns whether a member is active and in this node's latency zone.
  public boolean isNear(ActorId actor) {
    return peers().stream().anyMatch(peer -> peer.actor().equals(actor) && peer.zone() == zone());
  }

  /// Returns all other known members, including those that are down, ordered by actor ID.
  public List<MemberView> members() {
    return members.all().stream().map(Member::view).toList();
  }

  /// Returns the members whose state has recently changed so often that their updates were damped.
  public List<ActorId> flappingMembers(Moment now) {
    return members.all().stream()
        .filter(each -> FlapDamping.isFlapping(each, now))
        .map(Member::actor)
        .toList();
  }

  /// Returns the member list to persist and pass to [#start] after a restart.
  public List<PersistedMember> membersToPersist() {
    return members.all().stream()
        .map(member -> new PersistedMember(member.state(), member.rtt().min()))
        .toList();
  }

  /// Checks the invariants that take linear time, for simulations.
  ///
  /// @throws InvariantViolationError if one is violated
  public void checkInvariants() {
    MembershipInvariants.checkAll(self.identity(), members);
  }

  public SwimStats stats() {
    return stats(List.of());
  }

  /// Returns the statistics without counting as down the `removed` members, and those that
  /// another actor has replaced at their address.
  public SwimStats stats(List<ActorId> removed) {
    if (members.downCount() == 0) {
      return counters.stats(members, List.of(), health, dissemination, damping);
    }
    var inUse = new HashSet<NodeAddress>(List.of(self().address()));
    var gone = new TreeSet<>(removed);
    for (Member member : members.all()) {
      if (member.liveness().isActive()) {
        inUse.add(member.identity().address());
      }
    }
    for (Member member : members.all()) {
      if (!member.liveness().isActive() && !inUse.add(member.identity().address())) {
        gone.add(member.identity().actor());
      }
    }
    return counters.stats(members, List.copyOf(gone), health, dissemination, damping);
  }
}
