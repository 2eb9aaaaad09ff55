package dev.verdigris.broadcast;

import dev.verdigris.batching.BatchPolicy;
import dev.verdigris.batching.TrafficMeter;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.protocol.RumorId;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Per-peer send queues that batch all broadcast traffic for a peer.
///
/// An idle link adds no latency. Pushes to a peer are a fraction of the round-trip time apart, and
/// under steady traffic, changesets wait as the [BatchPolicy] allows. Rumor IDs wait to be batched
/// too, and are piggybacked on any other message.
final class PeerSendQueues {
  /// The most idle links retained for their last push time and rate limit. The least recently used
  /// is evicted first.
  static final int IDLE_MAX = 1_024;

  /// An idle link is also evicted after this time, because its peer may be gone.
  private static final Duration IDLE_TIMEOUT = Duration.ofHours(1);

  private static final Comparator<Link> NEAREST_FIRST =
      Comparator.comparing(
          link -> link.peer.rttMin(), Comparator.nullsLast(Comparator.naturalOrder()));

  private final ActorId self;
  private ClusterId cluster;
  private final BroadcastLimits limits;
  private final RttTimeouts timeouts;
  private final LinkedHashMap<ActorId, Link> idle = new LinkedHashMap<>();
  private final LinkedHashMap<ActorId, Link> waiting = new LinkedHashMap<>();

  /// No queued item is due before this time; null if nothing is queued.
  private @Nullable Moment earliest;

  private long rumorsSent;
  private long bytesSent;
  private long messagesSent;
  private int unreportedDrops;

  PeerSendQueues(ActorId self, ClusterId cluster, BroadcastLimits limits, RttTimeouts timeouts) {
    this.self = self;
    this.cluster = cluster;
    this.limits = limits;
    this.timeouts = timeouts;
  }

  private static final class Link {
    Peer peer;
    final ArrayDeque<Message.Rumor> rumors = new ArrayDeque<>();
    long bytes;
    final ArrayList<RumorId> advertised = new ArrayList<>();
    final ArrayList<RumorId> requested = new ArrayList<>();
    @Nullable Moment lastPush;
    Moment idleSince = Moment.START;
    final TokenBucket budget;
    final TrafficMeter traffic = new TrafficMeter();

    /// See [Message.Push#isBatch].
    boolean isBatch;

    /// When the queued IDs and the queued changesets are due; null if there are none.
    @Nullable Moment idsDue;

    @Nullable Moment pushDue;

    Link(Peer peer, TokenBucket budget) {
      this.peer = peer;
      this.budget = budget;
    }

    @Nullable Moment due() {
      return earlier(idsDue, pushDue);
    }

    boolean isEmpty() {
      return rumors.isEmpty() && advertised.isEmpty() && requested.isEmpty();
    }
  }

  static @Nullable Moment earlier(@Nullable Moment a, @Nullable Moment b) {
    if (a == null || b == null) {
      return a == null ? b : a;
    }
    return b.isAfter(a) ? a : b;
  }

  void moveTo(ClusterId other) {
    cluster = other;
  }

  /// Queues a rumor that this node broadcasts.
  ///
  /// @return whether the rumor waits for others
  boolean push(
      Peer to, Message.Rumor rumor, BroadcastState state, BatchPolicy batching, Moment now) {
    Link link = link(to, now);
    boolean isSteady = link.traffic.count(batching, now);
    link.isBatch |= isSteady || state.isBatched;
    boolean waits =
        isSteady && !state.isBatched && link.bytes + state.bytes < limits.pushBytesMax();
    boolean isAtOrigin =
        state.changeset.actor().equals(self) || state.instruction instanceof RelayInstruction.Share;
    enqueue(
        link,
        rumor,
        state.bytes,
        waits ? now.plus(batching.delay()) : pacedTime(link, isAtOrigin, now));
    return waits;
  }

  /// Queues a changeset that a peer has requested.
  void serve(Peer to, Changeset.Full chunk, Moment now) {
    Link link = link(to, now);
    enqueue(
        link,
        new Message.Rumor(chunk, RelayInstruction.NONE),
        chunk.estimatedBytes(),
        pacedTime(link, false, now));
  }

  private Moment pacedTime(Link link, boolean isAtOrigin, Moment now) {
    return link.lastPush == null
        ? now
        : link.lastPush.plus(timeouts.pushInterval(link.peer, isAtOrigin));
  }

  private void enqueue(Link link, Message.Rumor rumor, long rumorBytes, Moment due) {
    link.rumors.add(rumor);
    link.bytes += rumorBytes;
    while (link.bytes > limits.peerWaitingBytesMax() && link.rumors.size() > 1) {
      link.bytes -= link.rumors.remove().changeset().estimatedBytes();
      unreportedDrops++;
    }
    link.pushDue = earlier(link.pushDue, due);
    earliest = earlier(earliest, link.pushDue);
  }

  /// Makes the rumors that wait for others due now.
  void endBatches(Moment now) {
    for (Link link : waiting.values()) {
      if (link.isBatch) {
        link.pushDue = earlier(link.pushDue, now);
        earliest = earlier(earliest, now);
      }
    }
  }

  /// Advertises a rumor to a peer, after at most `delay`.
  void advertise(Peer to, RumorId id, Duration delay, Moment now) {
    Link link = link(to, now);
    link.advertised.add(id);
    Moment due = link.advertised.size() >= limits.pendingIdsMax() ? now : now.plus(delay);
    link.idsDue = earlier(link.idsDue, due);
    earliest = earlier(earliest, link.idsDue);
  }

  /// Requests a rumor from a peer.
  void request(Peer advertiser, RumorId id, Moment now) {
    Link link = link(advertiser, now);
    if (link.requested.size() < limits.pendingIdsMax()) {
      link.requested.add(id);
      link.idsDue = now;
      earliest = earlier(earliest, now);
    }
  }

  private Link link(Peer peer, Moment now) {
    Link link = waiting.get(peer.actor());
    if (link == null) {
      link = idle.remove(peer.actor());
      if (link == null) {
        link =
            new Link(
                peer, new TokenBucket(limits.peerBytesPerSecond(), limits.peerBurstBytes(), now));
      }
      waiting.put(peer.actor(), link);
    }
    link.peer = peer;
    return link;
  }

  /// Sends everything that is due, to the nearest peers first.
  void send(Moment now, Consumer<? super Effect> out) {
    if (earliest == null || earliest.isAfter(now)) {
      return;
    }
    var due = new ArrayList<Link>();
    for (Link link : waiting.values()) {
      Moment at = link.due();
      if (at != null && !at.isAfter(now)) {
        due.add(link);
      }
    }
    due.sort(NEAREST_FIRST);
    for (Link link : due) {
      send(link, now, out);
      if (link.isEmpty()) {
        waiting.remove(link.peer.actor());
        markIdle(link, now);
      }
    }
    earliest = null;
    for (Link link : waiting.values()) {
      earliest = earlier(earliest, link.due());
    }
  }

  private void markIdle(Link link, Moment now) {
    link.idleSince = now;
    idle.put(link.peer.actor(), link);
    while (idle.size() > IDLE_MAX
        || now.since(idle.firstEntry().getValue().idleSince).compareTo(IDLE_TIMEOUT) > 0) {
      idle.pollFirstEntry();
    }
  }

  private void send(Link link, Moment now, Consumer<? super Effect> out) {
    // If IDs are due before a batch, the batch shares their message.
    boolean pushes =
        link.pushDue != null
            && (link.isBatch || !link.pushDue.isAfter(now))
            && link.budget.hasTokens(now);
    if (pushes) {
      while (!link.rumors.isEmpty() && link.budget.hasTokens(now)) {
        sendOne(link, takeBatch(link), out);
      }
      link.lastPush = now;
      link.isBatch &= !link.rumors.isEmpty();
    }
    if (!link.advertised.isEmpty() || !link.requested.isEmpty()) {
      boolean idsAreDue = link.idsDue != null && !link.idsDue.isAfter(now);
      if (idsAreDue) {
        sendOne(link, List.of(), out);
      }
    }
    link.pushDue = link.rumors.isEmpty() ? null : nextPush(link, now);
  }

  /// Returns the time of the next push, which is delayed while the peer's rate limit is exhausted.
  private Moment nextPush(Link link, Moment now) {
    if (!link.budget.hasTokens(now)) {
      return now.plus(link.budget.timeUntilTokens());
    }
    return link.pushDue == null ? now : link.pushDue;
  }

  private List<Message.Rumor> takeBatch(Link link) {
    var taken = new ArrayList<Message.Rumor>();
    long bytes = 0;
    while (!link.rumors.isEmpty()) {
      long next = link.rumors.element().changeset().estimatedBytes();
      if (!taken.isEmpty() && bytes + next > limits.pushBytesMax()) {
        break;
      }
      taken.add(link.rumors.remove());
      bytes += next;
    }
    link.bytes -= bytes;
    link.budget.take(bytes);
    bytesSent += bytes;
    rumorsSent += taken.size();
    return taken;
  }

  /// Sends one message, piggybacking any queued rumor IDs.
  private void sendOne(Link link, List<Message.Rumor> rumors, Consumer<? super Effect> out) {
    messagesSent++;
    out.accept(
        new Effect.Send(
            link.peer.address(),
            new Message.Push(
                self,
                cluster,
                rumors,
                link.advertised,
                link.requested,
                List.of(),
                link.isBatch && !rumors.isEmpty())));
    link.advertised.clear();
    link.requested.clear();
    link.idsDue = null;
  }

  /// Returns when the next item is due, or null if nothing is queued.
  @Nullable Moment nextDue() {
    return earliest;
  }

  /// Returns the number of changesets dropped from full queues since the last call.
  int takeDropped() {
    int count = unreportedDrops;
    unreportedDrops = 0;
    return count;
  }

  long rumorsSent() {
    return rumorsSent;
  }

  long bytesSent() {
    return bytesSent;
  }

  long messagesSent() {
    return messagesSent;
  }
}
