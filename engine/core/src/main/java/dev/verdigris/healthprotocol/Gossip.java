package dev.verdigris.healthprotocol;

import static dev.verdigris.hash.SplitMix64.avalanche;
import static dev.verdigris.model.InvariantViolationError.check;

import dev.verdigris.healthprotocol.HealthEntry.Presence;
import dev.verdigris.healthprotocol.HealthPacket.Delta;
import dev.verdigris.healthprotocol.HealthPacket.Digest;
import dev.verdigris.healthprotocol.HealthPacket.Head;
import dev.verdigris.healthprotocol.HealthPacket.Heads;
import dev.verdigris.healthprotocol.HealthPacket.Numbered;
import dev.verdigris.healthprotocol.HealthPacket.Updates;
import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Replicates the [HealthLog] of every node.
///
/// A node broadcasts its new entries along a tree over the [Ring], which costs one datagram per
/// node. Receivers apply a log strictly in order. Scuttlebutt anti-entropy (van Renesse et al.,
/// *Efficient Reconciliation and Flow Control for Anti-Entropy Protocols*, 2008) repairs losses: any
/// peer can supply what is missing, even after the source has died.
final class Gossip {
  /// A node announces one datagram per interval on average, after a burst of one second's worth.
  /// Entries that wait replace each other, so a flapping check cannot cause more traffic.
  static final Duration DATAGRAM_INTERVAL = Duration.ofMillis(10);

  private static final Duration BURST = Duration.ofSeconds(1);

  /// How long the log of a member that is gone is still offered to peers. It is forgotten after
  /// twice that time, when no peer can bring it back any more.
  private static final Duration LINGER = Duration.ofSeconds(30);

  /// At the limit, the logs of further nodes are ignored. It equals the limit on members.
  private static final int LOGS_MAX = 10_000;

  private static final int HEADS_PER_PACKET = 28;
  private static final int LOGS_PER_BUCKET = 8;
  private static final int REPAIRS_PER_ROUND_MAX = 16;
  private static final int RANGES_PER_ROUND_MAX = 8;

  /// A range has between this many members and twice as many, so that its heads usually fit one packet.
  private static final int MEMBERS_PER_RANGE = 12;

  /// A node answers digests and requests with one datagram per interval on average, after a [#BURST]. A
  /// request beyond that is ignored, and its sender asks another peer.
  private static final Duration REPAIR_INTERVAL = Duration.ofMillis(4);

  /// Receives each entry that arrives and each observation that expires, and then the source without an
  /// entry once for the log as a whole.
  interface Listener {
    void accept(ActorId source, @Nullable HealthEntry entry, Moment now);
  }

  private final Ring ring;
  private final Consumer<HealthEffect> out;
  private final Listener onChange;
  private final NavigableMap<ActorId, HealthLog> logs = new TreeMap<>();

  /// The same logs. Judging one instance looks up four of them.
  private final Map<ActorId, HealthLog> logIndex = new HashMap<>();

  private final HealthLog own;
  private final RelayBatcher batcher;

  /// The incomplete logs, each with a peer that has more of it.
  private final LinkedHashMap<ActorId, Identity> incomplete = new LinkedHashMap<>();

  private long announcedThrough;

  /// The later entries were announced while the ring lacked most members, so they may have reached few.
  /// They are announced again when it no longer does.
  private long widelyAnnouncedThrough;

  /// When the datagrams announced so far would have been sent at the average rate.
  private Moment paidUntil;

  /// The same for repairs.
  private Moment repairsPaidUntil = Moment.START;

  /// Varies the first bucket of a comparison, so that lasting differences cannot hide the others.
  private int bucketTurn;

  private int rangeTurn;

  Gossip(
      Ring ring, HealthLimits limits, Consumer<HealthEffect> out, Listener onChange, Moment now) {
    this.ring = ring;
    this.out = out;
    this.onChange = onChange;
    own = new HealthLog(ring.self().actor(), ring.self().generation().unixMillis(), now);
    add(own);
    paidUntil = now;
    batcher = new RelayBatcher(limits.promptRelaysMax(), this::send);
  }

  private void add(HealthLog log) {
    logs.put(log.source, log);
    logIndex.put(log.source, log);
  }

  @Nullable HealthLog logOf(ActorId source) {
    return logIndex.get(source);
  }

  /// Adds an entry to this node's log. [#flush] announces it.
  void append(HealthEntry entry, Moment now) {
    own.highest = ++own.sequence;
    own.put(own.sequence, entry, now);
  }

  /// Announces the new entries of this node, as far as the rate limit allows.
  ///
  /// @return when to call this again; null if nothing waits
  @Nullable Moment flush(Moment now) {
    Moment batchAt = batcher.flush(now);
    boolean isWide = !ring.lacksMostMembers();
    announcedThrough = isWide ? widelyAnnouncedThrough : announcedThrough;
    while (announcedThrough < own.sequence && ring.size() > 1) {
      if (paidUntil.isAfter(now.plus(BURST))) {
        return paidUntil.plus(BURST.negated());
      }
      var packer = new DeltaPacker();
      announcedThrough = packer.add(own, announcedThrough);
      widelyAnnouncedThrough = isWide ? announcedThrough : widelyAnnouncedThrough;
      for (List<Delta> each : packer.datagrams()) {
        divide(own.source, (to, end) -> send(to, new Updates(each, end)));
        paidUntil = (paidUntil.isAfter(now) ? paidUntil : now).plus(DATAGRAM_INTERVAL);
      }
    }
    return batchAt;
  }

  /// Divides the ring from this node to `until` into parts, and delegates each to its first node. That
  /// node may know members in its part that this one does not.
  private void divide(ActorId until, BiConsumer<Identity, ActorId> delegate) {
    List<ActorId> targets = ring.reachableUntil(until);
    int step = ring.relayStep(targets.size());
    for (int i = 0; i < targets.size(); i += step) {
      ActorId end = i + step < targets.size() ? targets.get(i + step) : until;
      delegate.accept(Objects.requireNonNull(ring.find(targets.get(i))), end);
    }
  }

  void onUpdates(Identity sender, Updates updates, Moment now) {
    ActorId until = updates.relayUntil();
    if (until != null && !until.equals(own.source)) {
      divide(until, (to, end) -> batcher.send(to, updates.deltas(), end, now));
    }
    for (Delta delta : updates.deltas()) {
      apply(sender, delta, now);
    }
  }

  private void apply(Identity sender, Delta delta, Moment now) {
    ActorId source = delta.head().source();
    HealthLog log = logOf(source);
    if (log == own || (log == null ? logs.size() >= LOGS_MAX : log.run > delta.head().run())) {
      return;
    }
    if (log == null || log.run < delta.head().run()) {
      HealthLog replaced = log;
      log = new HealthLog(source, delta.head().run(), now);
      add(log);
      reportRemoved(replaced, now);
    }
    log.highest = Math.max(log.highest, delta.head().sequence());
    if (delta.after() <= log.sequence && log.sequence < delta.through()) {
      for (Numbered each : delta.entries()) {
        if (each.sequence() > log.sequence) {
          log.put(each.sequence(), each.entry(), now);
          onChange.accept(source, each.entry(), now);
        }
      }
      log.sequence = delta.through();
      markIfCurrent(log, now);
      onChange.accept(source, null, now);
    }
    if (log.isComplete()) {
      incomplete.remove(source);
      reportStart(log);
    } else {
      incomplete.put(source, sender);
    }
  }

  private void reportStart(HealthLog log) {
    if (!log.isStartReported && log.presence() != null) {
      log.isStartReported = true;
      out.accept(new HealthEffect.RunStarted(log.source));
    }
  }

  /// Reports the end of the observations in a log that is no longer used.
  private void reportRemoved(@Nullable HealthLog log, Moment now) {
    if (log != null) {
      log.after(0).forEach(each -> reportRemoved(log.source, each.entry(), now));
    }
  }

  private void reportRemoved(ActorId source, HealthEntry entry, Moment now) {
    onChange.accept(source, entry instanceof HealthEntry.Observation ? entry : null, now);
  }

  boolean hasIncompleteLogs() {
    return !incomplete.isEmpty();
  }

  /// Asks once for the rest of some incomplete logs. If that fails, anti-entropy finds the gap.
  void requestMissing() {
    for (int i = Math.min(incomplete.size(), REPAIRS_PER_ROUND_MAX); i > 0; i--) {
      Map.Entry<ActorId, Identity> next = incomplete.pollFirstEntry();
      sendHeads(next.getValue(), next.getKey(), next.getKey(), false);
    }
  }

  boolean hasManyIncompleteLogs() {
    return incomplete.size() > REPAIRS_PER_ROUND_MAX;
  }

  /// Asks a peer for some of the ranges of actors that contain an awaited or incomplete log. The
  /// responses fill their datagrams, so they use less of its allowance than a digest or single requests.
  void requestRanges(@Nullable Identity peer, Set<ActorId> awaited) {
    if (peer == null) {
      requestMissing();
      return;
    }
    int ranges = Integer.highestOneBit(Math.max(1, ring.memberCount() / MEMBERS_PER_RANGE));
    var wanted = new BitSet(ranges);
    awaited.forEach(source -> wanted.set(bucketOf(source, ranges)));
    incomplete.keySet().forEach(source -> wanted.set(bucketOf(source, ranges)));
    for (int left = RANGES_PER_ROUND_MAX; left > 0 && !wanted.isEmpty(); left--) {
      int next = wanted.nextSetBit(rangeTurn + 1);
      rangeTurn = next < 0 ? wanted.nextSetBit(0) : next;
      wanted.clear(rangeTurn);
      sendBucket(peer, rangeTurn, ranges, false);
    }
    incomplete.keySet().removeIf(source -> !wanted.get(bucketOf(source, ranges)));
  }

  /// Asks a peer for what this node lacks of one log.
  void requestLog(@Nullable Identity peer, ActorId source) {
    if (peer != null) {
      sendHeads(peer, source, source, false);
    }
  }

  /// Pings a member, unless it is known to be unreachable. [Sweep] notices its return at a lower cost.
  void pingIfReachable(Identity member) {
    if (!ring.isUnreachable(member.actor())) {
      send(member, new HealthPacket.Ping());
    }
  }

  void sendDigest(@Nullable Identity to, Moment now) {
    if (to != null) {
      int buckets =
          Integer.highestOneBit(
              Math.clamp(logs.size() / LOGS_PER_BUCKET, 1, HealthPacket.BUCKETS_MAX));
      send(to, new Digest(Arrays.stream(digest(buckets, now)).boxed().toList()));
    }
  }

  private int[] digest(int buckets, Moment now) {
    int[] hashes = new int[buckets];
    for (HealthLog log : logs.values()) {
      if (isOffered(log, now)) {
        hashes[bucketOf(log.source, buckets)] ^=
            Long.hashCode(avalanche(avalanche(log.source.low() + log.run) + log.sequence));
      }
    }
    return hashes;
  }

  void onDigest(Identity sender, Digest digest, Moment now) {
    int[] hashes = digest(digest.buckets().size(), now);
    // Half of the allowance remains for the entries that these heads lead to.
    for (int left = hashes.length; left > 0 && mayRepair(BURST.dividedBy(2), now); left--) {
      int i = bucketTurn++ & (hashes.length - 1);
      if (hashes[i] != digest.buckets().get(i)) {
        chargeRepair(sendBucket(sender, i, hashes.length, true), now);
      }
    }
  }

  private static int bucketOf(ActorId source, int buckets) {
    return (int) Math.unsignedMultiplyHigh(source.high(), buckets);
  }

  /// @param buckets a power of two
  /// @return the number of datagrams
  private int sendBucket(Identity to, int bucket, int buckets, boolean wantsHeads) {
    long lastOffset = -1L >>> Integer.numberOfTrailingZeros(buckets);
    long first = bucket * (lastOffset + 1);
    return sendHeads(to, new ActorId(first, 0), new ActorId(first + lastOffset, -1), wantsHeads);
  }

  private boolean mayRepair(Duration burst, Moment now) {
    return now.plus(burst).isAfter(repairsPaidUntil);
  }

  private void chargeRepair(int datagrams, Moment now) {
    repairsPaidUntil =
        (repairsPaidUntil.isAfter(now) ? repairsPaidUntil : now)
            .plus(REPAIR_INTERVAL.multipliedBy(datagrams));
  }

  /// @return the number of datagrams
  private int sendHeads(Identity to, ActorId first, ActorId last, boolean wantsHeads) {
    int datagrams = 1;
    var heads = new ArrayList<Head>();
    ActorId from = first;
    for (HealthLog log : logs.subMap(first, true, last, true).values()) {
      heads.add(log.head());
      if (heads.size() == HEADS_PER_PACKET) { // adjacent packets share this head
        send(to, new Heads(from, log.source, heads, wantsHeads));
        heads = new ArrayList<>(List.of(log.head()));
        from = log.source;
        datagrams++;
      }
    }
    send(to, new Heads(from, last, heads, wantsHeads));
    return datagrams;
  }

  void onHeads(Identity sender, Heads message, Moment now) {
    var theirs = new HashMap<ActorId, Head>();
    boolean isBehind = false;
    for (Head head : message.heads()) {
      theirs.put(head.source(), head);
      HealthLog log = logOf(head.source());
      if (log == own && head.isAfter(own.head())) { // the clock was set back since that run
        own.run = head.run() + 1;
        announcedThrough = 0;
        widelyAnnouncedThrough = 0;
      }
      isBehind |= log == null || head.isAfter(log.head());
    }
    if (!mayRepair(BURST, now)) {
      return;
    }
    var packer = new DeltaPacker();
    for (HealthLog log : logs.subMap(message.first(), true, message.last(), true).values()) {
      Head head = theirs.get(log.source);
      if (isOffered(log, now) && (head == null || log.head().isAfter(head))) {
        packer.add(log, head == null || head.run() != log.run ? 0 : head.sequence());
      }
    }
    packer.datagrams().forEach(each -> send(sender, new Updates(each, null)));
    chargeRepair(packer.datagrams().size(), now);
    if (isBehind && message.wantsHeads()) {
      chargeRepair(sendHeads(sender, message.first(), message.last(), false), now);
    }
  }

  private boolean isOffered(HealthLog log, Moment now) {
    return log.sequence > 0
        && (log == own || (log.wasCurrent && log.keptSince.plus(LINGER).isAfter(now)));
  }

  /// Returns whether a log shows that its source is supervising under `member`'s generation.
  static boolean isCurrent(@Nullable HealthLog log, @Nullable Identity member) {
    Presence presence = log == null ? null : log.presence();
    return presence != null
        && member != null
        && !member.generation().isAfter(presence.generation());
  }

  /// Updates a member's place on the ring, after a change of its state or of its log.
  void place(ActorId member, Moment now) {
    HealthLog log = logOf(member);
    if (log == null) {
      ring.place(member, false, now);
    } else {
      markIfCurrent(log, now);
    }
  }

  private void markIfCurrent(HealthLog log, Moment now) {
    if (isCurrent(log, ring.find(log.source))) {
      log.keptSince = now;
      log.wasCurrent = true;
    }
    Presence presence = log.presence();
    ring.place(log.source, presence != null && !presence.hasLeft(), now);
    ring.setHasCatalog(log.source, log.hasCatalog());
  }

  /// Returns whether a log lacks its [HealthEntry.HostInfo], which shows that a node runs release 0.7.0.
  boolean lacksHostInfo() {
    return logs.values().stream().anyMatch(log -> log.hostInfo() == null);
  }

  /// Removes old entries, and the logs of members that are gone or no longer announce.
  void expire(Moment now) {
    var forgotten = new ArrayList<HealthLog>();
    Duration keptMax = LINGER.multipliedBy(2);
    for (HealthLog log : logs.values()) {
      if (log.hasEntries()) { // Most logs have none, and the call would allocate for each.
        log.expire(now, entry -> reportRemoved(log.source, entry, now));
      }
      if (isCurrent(log, ring.find(log.source))) {
        log.keptSince = now;
      } else if (log != own && now.isAfter(log.keptSince.plus(keptMax))) {
        forgotten.add(log);
      }
    }
    for (HealthLog log : forgotten) {
      logs.remove(log.source);
      logIndex.remove(log.source);
      incomplete.remove(log.source);
      ring.place(log.source, false, now);
      reportRemoved(log, now);
      if (ring.find(log.source) != null) {
        out.accept(new HealthEffect.AnnouncementsEnded(log.source));
      }
    }
  }

  /// Shortens all logs in proportion if they take more than `bytesMax` together.
  ///
  /// @return the estimated heap that they take now
  long trim(long bytesMax) {
    long total = bytes();
    if (total <= bytesMax) {
      return total;
    }
    logs.values().forEach(log -> log.trim((long) ((double) log.bytes() * bytesMax / total)));
    return bytes();
  }

  private long bytes() {
    long total = 0;
    for (HealthLog log : logs.values()) {
      total += log.bytes();
    }
    return total;
  }

  void send(Identity to, HealthPacket.Body body) {
    out.accept(
        new HealthEffect.Send(to.address(), new HealthPacket(ring.self(), to.actor(), body)));
  }

  void checkInvariants() {
    check(
        own.isComplete() && announcedThrough <= own.sequence,
        "a node has all of its own log, and announces nothing else");
    check(logs.equals(logIndex), "the index has the same health logs");
    logs.values().forEach(HealthLog::checkInvariants);
    for (ActorId source : incomplete.keySet()) {
      HealthLog log = logOf(source);
      check(log != null && !log.isComplete(), "only an incomplete health log awaits repair");
    }
  }
}
