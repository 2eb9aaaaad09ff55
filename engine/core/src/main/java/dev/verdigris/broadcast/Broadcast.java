package dev.verdigris.broadcast;

import dev.verdigris.batching.BatchPolicy;
import dev.verdigris.batching.TrafficMeter;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Links;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.protocol.RumorId;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Broadcasts changesets that are new to this node. It performs no I/O and is not thread-safe.
///
/// A rumor (a broadcast changeset) is pushed along a [Tree] of which every node computes its own
/// branch, so almost every node receives exactly one copy. Each node also advertises the IDs of the
/// rumors it has received to a few peers. A peer that sees an ID but does not receive the rumor
/// requests it. A lost copy or a crashed relay therefore delays its branch by only a few round
/// trips within a latency zone.
///
/// Delivery is best effort at a bounded cost. The caller must call [#relay] only the first time
/// that it sees a changeset; this rule, not a cache in this class, prevents relay loops. For each
/// changeset, a node follows at most one [RelayInstruction] of each kind, and
/// sends at most `responsesMax` requested copies. Sync repairs any remaining loss.
public final class Broadcast {
  /// The minimum lifetime of a cluster map, per peer in it.
  private static final long MAP_TTL_NANOS_PER_PEER = 250_000;

  /// The minimum number of peers to which rumor IDs are advertised a second time.
  private static final int READVERTISE_PEERS_MIN = 2;

  /// After a batch, a node expects for this long that other rumors for it are waiting too.
  private static final Duration BATCHES_EXPECTED_FOR = Duration.ofSeconds(1);

  private BroadcastConfig config;
  private final ActorId self;
  private final Roster roster;
  private final RandomGenerator random;
  private final Fanout fanout;
  private final BulkClassifier classifier;
  private final Backlog backlog = new Backlog();
  private final RttTimeouts timeouts = new RttTimeouts();
  private final PeerSendQueues sendQueues;
  private final RecentChangesetCache cache;
  private final MissingRumors missing;
  private final TrafficMeter traffic = new TrafficMeter();
  private @Nullable Moment batchesExpectedUntil;

  /// Whether all copies of the latest local changeset wait for others.
  private boolean isLocalBatchOpen;

  private @Nullable Moment mapBuiltAt;
  private List<Peer> peers = List.of();
  private ClusterMap map = ClusterMap.EMPTY;
  private long position;
  private List<Peer> lazyPeers = List.of();

  /// Whether the cluster is small enough for a writer in this zone to push directly to every
  /// member.
  private boolean isSmallCluster;

  /// Whether some peers are not neighbors, so that a message to them may have to open a connection.
  private boolean isLargeCluster;

  private @Nullable Peer remoteLazyPeer;

  /// Rumor IDs to advertise a second time, at `readvertiseAt`.
  private final ArrayDeque<RumorId> idsToReadvertise = new ArrayDeque<>();

  private @Nullable Moment readvertiseAt;

  /// When [TimerKey.PushDue] fires; null if the timer is not running.
  private @Nullable Moment wakeAt;

  private long nextNumber;
  private int unreportedDrops;
  private long originated;
  private long relayed;
  private long duplicates;
  private long dropped;
  private long requested;
  private long served;
  private long rejected;

  /// Supplies the membership information that broadcasting needs.
  ///
  /// @param peers all active peers; returns the same list instance until any of them changes
  /// @param neighbors the peers with which connections are open in both directions
  /// @param zone this node's latency zone
  public record Roster(
      Supplier<List<Peer>> peers, Supplier<List<Peer>> neighbors, IntSupplier zone) {
    public Roster(Supplier<List<Peer>> peers, IntSupplier zone) {
      this(peers, peers, zone);
    }
  }

  public Broadcast(
      BroadcastConfig config,
      ActorId self,
      ClusterId cluster,
      Roster roster,
      RandomGenerator random) {
    this.config = config;
    this.self = self;
    this.roster = roster;
    this.random = random;
    fanout = new Fanout(config.gossip(), random);
    classifier = new BulkClassifier(config.bulk());
    sendQueues = new PeerSendQueues(self, cluster, config.limits(), timeouts);
    cache = new RecentChangesetCache(config.limits());
    missing = new MissingRumors(config.tree().requestsMax(), config.limits(), timeouts);
  }

  /// Rebuilds the cluster map if the membership has changed. Rebuilds are rate-limited in
  /// proportion to cluster size, because a large cluster changes constantly and its map is
  /// expensive to build.
  private void refreshMap(Moment now) {
    if (mapBuiltAt != null
        && now.since(mapBuiltAt).toNanos() < MAP_TTL_NANOS_PER_PEER * map.size()) {
      return;
    }
    List<Peer> active = roster.peers().get();
    int zone = roster.zone().getAsInt();
    if (active != peers || zone != ClusterMap.zoneOf(position)) {
      mapBuiltAt = now;
      peers = active;
      useMap(new ClusterMap(active), roster.neighbors().get(), zone);
    }
  }

  /// Uses the given map until the roster's peer list changes. Simulations call this so that
  /// thousands of nodes with the same membership can share one map.
  public void useMap(ClusterMap shared, List<Peer> neighbors, int zone) {
    map = shared;
    timeouts.setZone(zone);
    position = ClusterMap.positionOf(self, zone);
    isSmallCluster = map.size() <= config.tree().fanoutMax();
    cache.setSmallCluster(
        map.size() == 0
            || isSmallCluster
                && zone != 0
                && map.zones().stream().allMatch(each -> each.number() == zone));
    lazyPeers = Tree.lazyPeers(map, position, config.tree().lazyPeers());
    isLargeCluster = neighbors.size() < map.size();
    remoteLazyPeer =
        isLargeCluster
            ? Tree.remoteLazyNeighbor(map, position, neighbors)
            : Tree.remoteLazyPeer(map, position, config.tree().remoteLazyZones());
  }

  /// Sets the mode for local changesets that are broadcast from now on.
  public void setMode(BroadcastConfig.Mode mode) {
    config = config.with(mode);
  }

  public void setBatching(BatchPolicy batching) {
    config = config.with(batching);
  }

  public void useLinks(Links links) {
    sendQueues.useLinks(links);
  }

  /// Classifies a pushed chunk. Call this once for each.
  public boolean isBulk(Changeset.Full chunk, Moment now) {
    return classifier.isBulk(chunk, now);
  }

  /// Switches to another cluster.
  public void moveTo(ClusterId other) {
    sendQueues.moveTo(other);
  }

  /// Queues a local changeset, which [#flush] sends.
  ///
  /// @return whether it is bulk data
  public boolean originate(Changeset.Full chunk, Moment now) {
    return originate(chunk, Duration.ZERO, now);
  }

  /// Like [#originate(Changeset.Full, Moment)], for a chunk that was read back after its commit.
  ///
  /// @param age the time since the commit
  public boolean originate(Changeset.Full chunk, Duration age, Moment now) {
    refreshMap(now);
    originated++;
    boolean isBulk = classifier.isBulk(chunk, now);
    BroadcastState state =
        switch (config.mode()) {
          case PLUMTREE -> {
            if (!isBulk) {
              cacheAndAdvertise(chunk, null, false, now);
            }
            yield new BroadcastState(nextNumber++, chunk, BroadcastState.WHOLE_CLUSTER, 1, now);
          }
          case GOSSIP ->
              new BroadcastState(
                  nextNumber++,
                  chunk,
                  new RelayInstruction.Hops(config.gossip().hopsMax()),
                  config.gossip().originSendsMax(),
                  now);
        };
    state.isBatched = chunk.isUrgent();
    state.isBulk = isBulk;
    state.isLate = age.compareTo(BulkAdmission.AGE_MAX) > 0;
    isLocalBatchOpen = map.size() > 0; // until a copy does not wait
    enqueue(state);
    return isBulk;
  }

  /// Queues a rumor seen for the first time according to its relay instruction. [#flush] sends it.
  ///
  /// @param isBatched whether the rumor has already waited for a batch, or is urgent
  public void relay(Message.Rumor rumor, ActorId sender, boolean isBatched, Moment now) {
    relay(rumor, sender, isBatched, false, now);
  }

  /// Like [#relay(Message.Rumor, ActorId, boolean, Moment)].
  ///
  /// @param isBulk bulk data is neither cached nor advertised, because sync repairs its losses
  public void relay(
      Message.Rumor rumor, ActorId sender, boolean isBatched, boolean isBulk, Moment now) {
    refreshMap(now);
    RumorId id = RumorId.of(rumor.changeset());
    boolean wasRequested = missing.onReceived(id);
    if (config.mode() == BroadcastConfig.Mode.PLUMTREE && !isBulk) {
      cacheAndAdvertise(rumor.changeset(), find(sender), isBatched, now);
      cache.claimRelay(id, rumor.instruction());
      if (wasRequested) {
        Tree.adjacentPeers(map, position).forEach(peer -> advertise(peer, id, Duration.ZERO, now));
      }
    }
    followInstruction(rumor, sender, isBatched, isBulk, now);
  }

  private void followInstruction(
      Message.Rumor rumor, ActorId sender, boolean isBatched, boolean isBulk, Moment now) {
    RelayInstruction instruction = rumor.instruction();
    int sendsMax = 1;
    if (instruction instanceof RelayInstruction.Hops(int hopsRemaining)) {
      if (hopsRemaining <= 0) {
        return;
      }
      // The local hop limit caps the count that a peer specifies.
      instruction =
          new RelayInstruction.Hops(Math.min(hopsRemaining, config.gossip().hopsMax()) - 1);
      sendsMax = config.gossip().relaySendsMax();
    }
    relayed++;
    var state = new BroadcastState(nextNumber++, rumor.changeset(), instruction, sendsMax, now);
    state.isBatched = isBatched;
    state.isBulk = isBulk;
    state.covered.add(sender);
    enqueue(state);
  }

  /// Caches a changeset for peers that request it, and advertises its ID to some of them.
  ///
  /// @param from the peer that sent it; null if it is local or the sender is unknown
  private void cacheAndAdvertise(
      Changeset.Full chunk, @Nullable Peer from, boolean isBatched, Moment now) {
    RumorId id = RumorId.of(chunk);
    cache.put(id, chunk, now);
    if (idsToReadvertise.size() < config.limits().pendingIdsMax()) {
      idsToReadvertise.add(id);
    }
    if (readvertiseAt == null) {
      readvertiseAt = now.plus(config.tree().readvertiseAfter());
    }
    // If the writer pushes directly to every member, one advertisement is enough: it helps only if
    // the writer crashes partway through.
    boolean isDirect =
        isSmallCluster
            && (from == null || from.actor().equals(chunk.actor()) && timeouts.isSameZone(from));
    boolean isSteady = traffic.count(config.batching(), now);
    Duration delay = Duration.ZERO;
    if (isSteady) {
      // On a busy link, the transport repairs a loss as soon as an advertisement could.
      delay = isBatched ? RttTimeouts.LOW_PRIORITY_ADVERTISE_DELAY : config.batching().delay();
    }
    // Under steady traffic, one peer is enough too. The first is likely to share this node's
    // branch.
    for (Peer lazyPeer : isSteady ? lazyPeers.reversed() : lazyPeers) {
      if (from == null || !lazyPeer.actor().equals(from.actor())) {
        advertise(lazyPeer, id, isDirect ? RttTimeouts.LOW_PRIORITY_ADVERTISE_DELAY : delay, now);
        if (isDirect || isSteady) {
          break;
        }
      }
    }
    // The entry nodes of a large cluster are too few to have neighbors in every zone. Bulky rumors
    // still rely on them, because many requests would overload a link that is merely slow.
    boolean advertisesRemotely =
        isLargeCluster && !isBulky(chunk.estimatedBytes())
            || from != null && !timeouts.isSameZone(from);
    if (remoteLazyPeer != null
        && advertisesRemotely
        && !remoteLazyPeer.actor().equals(chunk.actor())) {
      advertise(remoteLazyPeer, id, delay, now);
    }
  }

  private void advertise(Peer peer, RumorId id, Duration delayMin, Moment now) {
    Duration delay = timeouts.advertiseDelay(peer);
    sendQueues.advertise(peer, id, delay.compareTo(delayMin) < 0 ? delayMin : delay, now);
  }

  private void readvertise(Moment now) {
    if (readvertiseAt == null || readvertiseAt.isAfter(now)) {
      return;
    }
    // Grows with the logarithm of the cluster size, so that a node is unlikely to be missed.
    int recipients = Math.max(READVERTISE_PEERS_MIN, (int) (Math.log(map.size()) - 1));
    for (int i = 0; i < recipients; i++) {
      Peer peer = Tree.readvertisePeer(map, position, random);
      if (peer != null) {
        idsToReadvertise.forEach(id -> advertise(peer, id, Duration.ZERO, now));
      }
    }
    idsToReadvertise.clear();
    readvertiseAt = null;
  }

  private @Nullable Peer find(ActorId actor) {
    return map.find(actor);
  }

  /// Handles a rumor that this node already had. If it has waited for a batch and another copy has
  /// overtaken it, this node's branch of the tree still needs it.
  public void onDuplicate(Message.Rumor rumor, ActorId sender, boolean isBatched, Moment now) {
    RumorId id = RumorId.of(rumor.changeset());
    missing.onReceived(id);
    if (!id.actor().equals(self) && cache.claimRelay(id, rumor.instruction())) {
      followInstruction(rumor, sender, isBatched, false, now);
    }
    duplicates++;
  }

  /// Records that a peer advertised a rumor that this node has not seen.
  public void onAdvertised(RumorId id, ActorId advertiser, Moment now) {
    refreshMap(now);
    Peer peer = find(advertiser);
    if (peer != null) {
      if (isLargeCluster) {
        missing.dropDistantAdvertisers(id, peer);
      }
      boolean mayBeWaiting = batchesExpectedUntil != null && batchesExpectedUntil.isAfter(now);
      missing.onAdvertised(id, peer, mayBeWaiting ? now.plus(config.batching().delay()) : now);
    }
  }

  /// Records the arrival of a [batch][Message.Push#isBatch].
  public void onBatchReceived(Moment now) {
    batchesExpectedUntil = now.plus(BATCHES_EXPECTED_FOR);
  }

  /// Returns whether this node has requested a changeset that has not arrived yet.
  public boolean isRequested(Changeset.Full chunk) {
    return missing.isRequested(RumorId.of(chunk));
  }

  /// Records the arrival of a changeset that must not be relayed, because it was seen before or
  /// came through sync.
  public void onSeen(Changeset.Full chunk) {
    missing.onReceived(RumorId.of(chunk));
  }

  /// Handles a peer's request for a rumor. If the rumor is cached, [#flush] sends it.
  public void onRequested(RumorId id, ActorId requester, Moment now) {
    refreshMap(now);
    Peer peer = find(requester);
    Changeset.Full chunk = peer == null ? null : cache.serve(id, requester);
    if (peer == null || chunk == null) {
      rejected++;
      return;
    }
    served++;
    sendQueues.serve(peer, chunk, now);
  }

  private void enqueue(BroadcastState state) {
    state.covered.add(self);
    state.covered.add(state.changeset.actor());
    backlog.addReady(state);
    while (backlog.count() > config.limits().pendingMax()
        || backlog.bytes() > config.limits().pendingBytesMax()) {
      backlog.dropOne();
      unreportedDrops++;
    }
  }

  /// Handles [TimerKey.PushDue]. The next [#flush] sends whatever is due.
  public void timerFired() {
    wakeAt = null;
  }

  /// Ends a step: sends what is due, batched per peer.
  public void flush(Moment now, Consumer<? super Effect> out) {
    flush(false, now, out);
  }

  /// Like [#flush(Moment, Consumer)].
  ///
  /// @param endsBatches whether to send the changesets that wait for others too
  public void flush(boolean endsBatches, Moment now, Consumer<? super Effect> out) {
    backlog.releaseDue(now);
    if (backlog.hasReady()) {
      refreshMap(now);
    }
    while (backlog.hasReady()) {
      BroadcastState state = backlog.takeReady();
      send(state, now);
      state.sends++;
      if (state.sends < state.sendsMax) {
        state.due = now.plus(config.gossip().resendAfter().multipliedBy(1L << state.sends - 1));
        backlog.addPaused(state);
      }
    }
    readvertise(now);
    cache.evict(now); // Evict even when idle: the cache can use 40 MB of heap.
    missing.requestDue(
        now,
        (advertiser, id) -> {
          requested++;
          sendQueues.request(advertiser, id, now);
        });
    if (endsBatches) {
      sendQueues.endBatches(now);
    }
    long sentBefore = sendQueues.rumorsSent();
    sendQueues.send(now, out);
    isLocalBatchOpen &= sendQueues.rumorsSent() == sentBefore;
    reportDropped(out);
    scheduleTimer(now, out);
  }

  private void send(BroadcastState state, Moment now) {
    switch (state.instruction) {
      case RelayInstruction.Hops(int hopsRemaining) -> sendToRandomPeers(state, hopsRemaining, now);
      case RelayInstruction.Slice slice ->
          sendAlongTree(state, tree -> deliverToSlice(tree, slice), now);
      case RelayInstruction.Share share ->
          sendAlongTree(state, tree -> tree.deliverToShare(share), now);
    }
  }

  private void sendToRandomPeers(BroadcastState state, int hopsRemaining, Moment now) {
    Fanout.Targets targets =
        fanout.pick(map.peers(), peer -> !state.covered.contains(peer.actor()));
    // If this push reaches every peer, the recipients need not relay it.
    var rumor =
        new Message.Rumor(
            state.changeset,
            targets.reachesAll()
                ? RelayInstruction.NONE
                : new RelayInstruction.Hops(hopsRemaining));
    targets.peers().forEach(peer -> push(state, peer, rumor, now));
    if (targets.reachesAll()) {
      state.sends = state.sendsMax;
    }
  }

  private void sendAlongTree(BroadcastState state, Consumer<Tree> delivery, Moment now) {
    ActorId writer = state.changeset.actor();
    boolean bulky = isBulky(state.bytes);
    // Small rumors from one zone share a tree so that they are batched into few messages. Bulky
    // rumors use one tree per writer to spread the load.
    long salt = bulky ? writer.high() ^ writer.low() : zoneOf(writer);
    var tree =
        new Tree(
            config.tree(),
            map,
            position,
            salt,
            bulky,
            state.covered,
            (peer, instruction) ->
                push(state, peer, new Message.Rumor(state.changeset, instruction), now));
    delivery.accept(tree);
  }

  private boolean isBulky(long bytes) {
    return bytes >= config.tree().bulkyBytes();
  }

  private void deliverToSlice(Tree tree, RelayInstruction.Slice slice) {
    if (slice != BroadcastState.WHOLE_CLUSTER) {
      tree.deliverToSlice(slice);
    } else {
      tree.deliverFromRoot();
    }
  }

  private int zoneOf(ActorId actor) {
    if (actor.equals(self)) {
      return ClusterMap.zoneOf(position);
    }
    Peer peer = find(actor);
    return peer == null ? 0 : peer.zone();
  }

  private void push(BroadcastState state, Peer peer, Message.Rumor rumor, Moment now) {
    state.covered.add(peer.actor());
    boolean isWaiting = sendQueues.push(peer, rumor, state, config.batching(), now);
    if (state.changeset.actor().equals(self)) {
      isLocalBatchOpen &= isWaiting;
    }
  }

  private void reportDropped(Consumer<? super Effect> out) {
    int count = unreportedDrops + sendQueues.takeDropped();
    unreportedDrops = 0;
    if (count > 0) {
      dropped += count;
      out.accept(new Effect.EmitEvent(new Event.ChangesDropped(Event.Queue.BROADCAST, count)));
    }
  }

  private void scheduleTimer(Moment now, Consumer<? super Effect> out) {
    Moment next = PeerSendQueues.earlier(backlog.nextDue(), sendQueues.nextDue());
    next = PeerSendQueues.earlier(next, PeerSendQueues.earlier(missing.nextDue(), readvertiseAt));
    if (next != null && (wakeAt == null || wakeAt.isAfter(next))) {
      wakeAt = next;
      Duration after = next.since(now);
      out.accept(
          new Effect.StartTimer(
              new TimerKey.PushDue(), after.isNegative() ? Duration.ZERO : after));
    }
  }

  /// Returns whether the next local changeset would join a batch that [TimerKey.PushDue] ends.
  public boolean isLocalBatchOpen() {
    return isLocalBatchOpen;
  }

  /// Returns whether any changesets are waiting to be sent.
  public boolean hasPending() {
    return backlog.count() > 0;
  }

  public BroadcastStats stats() {
    return new BroadcastStats(
        originated,
        relayed,
        duplicates,
        sendQueues.rumorsSent(),
        sendQueues.bytesSent(),
        sendQueues.messagesSent(),
        dropped + unreportedDrops,
        sendQueues.leftToSync(),
        backlog.count(),
        backlog.bytes(),
        requested,
        served,
        rejected,
        missing.count(),
        missing.rejected(),
        cache.count(),
        cache.bytes());
  }
}
