package dev.verdigris.broadcast;

import dev.verdigris.batching.BatchPolicy;
import dev.verdigris.batching.TrafficMeter;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Links;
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
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Per-peer send queues that batch all broadcast traffic for a peer.
///
/// An idle link adds no latency. Pushes to a peer are a fraction of the round-trip time apart, and
/// under steady traffic, changesets wait as the [BatchPolicy] allows. Rumor IDs wait to be batched
/// too, and are piggybacked on any other message.
///
/// [Bulk data][BulkClassifier] is pushed only while the link has room, and in messages of its own.
final class PeerSendQueues {
  /// The most idle links retained for their last push time. The least recently used
  /// is evicted first.
  static final int IDLE_MAX = 1_024;

  /// An idle link is also evicted after this time, because its peer may be gone.
  private static final Duration IDLE_TIMEOUT = Duration.ofHours(1);

  /// A link has no room for bulk data while its queue is this long.
  private static final Duration QUEUE_DELAY_MAX = Duration.ofMillis(100);

  /// How long an omitted chunk waits for the next one of its version, which then follows in its place. While bulk
  /// data is paused, this is also the interval between such chunks.
  private static final Duration NEXT_CHUNK_TIMEOUT = Duration.ofSeconds(1);

  /// Beyond this, a peer learns of a writer's omitted bulk data only in a round of sync.
  private static final int OMITTED_WRITERS_MAX = 8;

  /// Less bulk data than this shares a message with small changes, which it delays very little.
  private static final long SEPARATE_BULK_BYTES_MIN = 16L << 10;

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

  private Links links = Links.UNLIMITED;
  private long leftToSync;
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

  private record Queued(Message.Rumor rumor, long bytes, boolean isBulk) {}

  private static final class Link {
    Peer peer;
    final ArrayDeque<Queued> rumors = new ArrayDeque<>();
    long bytes;

    /// Null until the first bulk data.
    private @Nullable BulkAdmission admission;

    /// For each writer, the last rumor that was left to sync, unless a later one was sent. It follows when the
    /// link has room, so that the peer sees the gap without waiting for its next round of sync.
    final Map<ActorId, Queued> lastOmitted = new LinkedHashMap<>();

    /// When to check whether there is room for those; null if there are none.
    @Nullable Moment omittedDue;

    final ArrayList<RumorId> advertised = new ArrayList<>();
    final ArrayList<RumorId> requested = new ArrayList<>();
    @Nullable Moment lastPush;
    Moment idleSince = Moment.START;
    final TrafficMeter traffic = new TrafficMeter();

    /// See [Message.Push#isBatch].
    boolean isBatch;

    /// When the queued IDs and the queued changesets are due; null if there are none.
    @Nullable Moment idsDue;

    @Nullable Moment pushDue;

    Link(Peer peer) {
      this.peer = peer;
    }

    BulkAdmission admission() {
      if (admission == null) {
        admission = new BulkAdmission();
      }
      return admission;
    }

    @Nullable Moment due() {
      return earlier(earlier(idsDue, pushDue), omittedDue);
    }

    boolean isEmpty() {
      return rumors.isEmpty()
          && advertised.isEmpty()
          && requested.isEmpty()
          && lastOmitted.isEmpty();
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

  void useLinks(Links ofDriver) {
    links = ofDriver;
  }

  /// Queues a rumor that this node broadcasts.
  ///
  /// @return whether the rumor waits for others
  boolean push(
      Peer to, Message.Rumor rumor, BroadcastState state, BatchPolicy batching, Moment now) {
    Link link = link(to);
    if (state.isBulk
        && !link.admission().admits(state.changeset, state.isLate, hasRoom(link), now)) {
      omit(link, new Queued(rumor, state.bytes, true), now);
      return false;
    }
    link.lastOmitted.remove(state.changeset.actor());
    boolean isSteady = link.traffic.count(batching, now);
    link.isBatch |= isSteady || state.isBatched;
    boolean waits =
        isSteady && !state.isBatched && link.bytes + state.bytes < limits.pushBytesMax();
    boolean isAtOrigin =
        state.changeset.actor().equals(self) || state.instruction instanceof RelayInstruction.Share;
    enqueue(
        link,
        new Queued(rumor, state.bytes, state.isBulk),
        waits ? now.plus(batching.delay()) : pacedTime(link, isAtOrigin, now));
    return waits;
  }

  private boolean hasRoom(Link link) {
    return links.queueDelay(link.peer.address()).compareTo(QUEUE_DELAY_MAX) < 0;
  }

  private void omit(Link link, Queued rumor, Moment now) {
    leftToSync++;
    Changeset.Full chunk = rumor.rumor().changeset();
    ActorId writer = chunk.actor();
    if (link.lastOmitted.size() < OMITTED_WRITERS_MAX || link.lastOmitted.containsKey(writer)) {
      link.lastOmitted.put(writer, rumor);
    }
    if (link.admission().isPaused(now) && hasRoom(link)) {
      link.omittedDue = earlier(link.omittedDue, now.plus(NEXT_CHUNK_TIMEOUT));
    } else {
      boolean endsVersion = chunk.seqs().last().equals(chunk.lastSeq());
      link.omittedDue = now.plus(endsVersion ? QUEUE_DELAY_MAX : NEXT_CHUNK_TIMEOUT);
    }
    earliest = earlier(earliest, link.omittedDue);
  }

  private void sendLastOmitted(Link link, Moment now) {
    if (link.lastOmitted.isEmpty() || hasRoom(link)) {
      link.lastOmitted.values().forEach(rumor -> enqueue(link, rumor, now));
      link.lastOmitted.clear();
      link.omittedDue = null;
    } else {
      link.omittedDue = now.plus(QUEUE_DELAY_MAX);
    }
  }

  /// Queues a changeset that a peer has requested.
  void serve(Peer to, Changeset.Full chunk, Moment now) {
    Link link = link(to);
    enqueue(
        link,
        new Queued(new Message.Rumor(chunk, RelayInstruction.NONE), chunk.estimatedBytes(), false),
        pacedTime(link, false, now));
  }

  private Moment pacedTime(Link link, boolean isAtOrigin, Moment now) {
    return link.lastPush == null
        ? now
        : link.lastPush.plus(timeouts.pushInterval(link.peer, isAtOrigin));
  }

  private void enqueue(Link link, Queued rumor, Moment due) {
    link.rumors.add(rumor);
    link.bytes += rumor.bytes();
    while (link.bytes > limits.peerWaitingBytesMax() && link.rumors.size() > 1) {
      link.bytes -= link.rumors.remove().bytes();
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
    Link link = link(to);
    link.advertised.add(id);
    Moment due = link.advertised.size() >= limits.pendingIdsMax() ? now : now.plus(delay);
    link.idsDue = earlier(link.idsDue, due);
    earliest = earlier(earliest, link.idsDue);
  }

  /// Requests a rumor from a peer.
  void request(Peer advertiser, RumorId id, Moment now) {
    Link link = link(advertiser);
    if (link.requested.size() < limits.pendingIdsMax()) {
      link.requested.add(id);
      link.idsDue = now;
      earliest = earlier(earliest, now);
    }
  }

  private Link link(Peer peer) {
    Link link = waiting.get(peer.actor());
    if (link == null) {
      link = idle.remove(peer.actor());
      if (link == null) {
        link = new Link(peer);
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
    if (link.omittedDue != null && !link.omittedDue.isAfter(now)) {
      sendLastOmitted(link, now);
    }
    // If IDs are due before a batch, the batch shares their message.
    boolean pushes = link.pushDue != null && (link.isBatch || !link.pushDue.isAfter(now));
    if (pushes) {
      while (!link.rumors.isEmpty()) {
        sendBatch(link, takeBatch(link), out);
      }
      link.lastPush = now;
      link.isBatch = false;
      link.pushDue = null;
    }
    if (!link.advertised.isEmpty() || !link.requested.isEmpty()) {
      boolean idsAreDue = link.idsDue != null && !link.idsDue.isAfter(now);
      if (idsAreDue) {
        sendOne(link, List.of(), false, out);
      }
    }
  }

  private void sendBatch(Link link, List<Queued> batch, Consumer<? super Effect> out) {
    long bulkBytes = 0;
    for (Queued rumor : batch) {
      bulkBytes += rumor.isBulk() ? rumor.bytes() : 0;
    }
    if (bulkBytes == 0
        || bulkBytes < SEPARATE_BULK_BYTES_MIN && !batch.stream().allMatch(Queued::isBulk)) {
      sendOne(link, rumorsOf(batch, _ -> true), false, out);
      return;
    }
    List<Message.Rumor> small = rumorsOf(batch, each -> !each.isBulk());
    if (!small.isEmpty()) {
      sendOne(link, small, false, out);
    }
    sendOne(link, rumorsOf(batch, Queued::isBulk), true, out);
  }

  private static List<Message.Rumor> rumorsOf(List<Queued> batch, Predicate<Queued> isIncluded) {
    var rumors = new ArrayList<Message.Rumor>(batch.size());
    for (Queued each : batch) {
      if (isIncluded.test(each)) {
        rumors.add(each.rumor());
      }
    }
    return rumors;
  }

  private List<Queued> takeBatch(Link link) {
    var taken = new ArrayList<Queued>();
    long bytes = 0;
    while (!link.rumors.isEmpty()) {
      long next = link.rumors.element().bytes();
      if (!taken.isEmpty() && bytes + next > limits.pushBytesMax()) {
        break;
      }
      taken.add(link.rumors.remove());
      bytes += next;
    }
    link.bytes -= bytes;
    bytesSent += bytes;
    rumorsSent += taken.size();
    return taken;
  }

  /// Sends one message. Unless it is bulk data, it takes the queued rumor IDs along.
  private void sendOne(
      Link link, List<Message.Rumor> rumors, boolean isBulk, Consumer<? super Effect> out) {
    messagesSent++;
    out.accept(
        new Effect.Send(
            link.peer.address(),
            new Message.Push(
                self,
                cluster,
                rumors,
                isBulk ? List.of() : link.advertised,
                isBulk ? List.of() : link.requested,
                List.of(),
                link.isBatch && !rumors.isEmpty()),
            isBulk));
    if (!isBulk) {
      link.advertised.clear();
      link.requested.clear();
      link.idsDue = null;
    }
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

  /// Returns the number of chunks for which a link had no room.
  long leftToSync() {
    return leftToSync;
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
