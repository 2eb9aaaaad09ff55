package dev.verdigris.broadcast;

import static dev.verdigris.model.Samples.completeVersion;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.RelayInstruction;
import dev.verdigris.protocol.RumorId;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Runs many [Broadcast] instances in virtual time on a simulated network. A bit set replaces
/// deduplication, and the test controls the membership.
class BroadcastCluster {
  /// How the network treats a lost message.
  enum Loss {
    /// The message never arrives.
    DROPPED,
    /// The transport retransmits it after one and a half round trips plus 25 ms, as QUIC does.
    RETRANSMITTED
  }

  private record ScheduledTask(long at, long number, Runnable action)
      implements Comparable<ScheduledTask> {
    @Override
    public int compareTo(ScheduledTask other) {
      int byTime = Long.compare(at, other.at);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }
  }

  private static final double JITTER_MAX = 0.15;

  /// With up to this many other hosts, all of them are neighbors.
  private static final int ALL_NEIGHBORS_MAX = 48;

  private static final int NEIGHBORS_PER_SIDE = 12;

  final SplittableRandom random;
  final Topology topology;
  final double loss;
  final Loss lossKind;
  final List<Host> hosts = new ArrayList<>();
  private final Map<Integer, ClusterMap> maps = new HashMap<>();
  private final Map<ActorId, Host> byActor = new HashMap<>();
  private final PriorityQueue<ScheduledTask> schedule = new PriorityQueue<>();
  private long nextNumber;
  long now;

  long payloads;
  long longHaul;
  long duplicates;
  long deliveries;
  long messages;
  long idOnlyMessages;
  long requests;

  /// Requests that would have to open a connection to another zone.
  long remoteRequestsToNonNeighbors;

  /// The time of each write and its delivery delay to each host.
  final List<WriteRecord> written = new ArrayList<>();

  static final class WriteRecord {
    final long at;
    final int origin;
    final long[] delay;

    WriteRecord(long at, int origin, int hosts) {
      this.at = at;
      this.origin = origin;
      delay = new long[hosts];
      Arrays.fill(delay, -1);
      delay[origin] = 0;
    }

    /// Returns the milliseconds until all counted hosts received the write, or -1 if one has not.
    double allMillis(BitSet counted) {
      long last = 0;
      for (int i = counted.nextSetBit(0); i >= 0; i = counted.nextSetBit(i + 1)) {
        if (delay[i] < 0) {
          return -1;
        }
        last = Math.max(last, delay[i]);
      }
      return last / 1e6;
    }
  }

  /// @param region the region of each host; each region is a latency zone unless `unzoned` is set
  record Topology(int[] region, double[][] rttMillis, boolean unzoned) {
    static Topology uniform(int hosts, double rttMillis) {
      return new Topology(new int[hosts], new double[][] {{rttMillis}}, true);
    }
  }

  BroadcastCluster(
      Topology topology, BroadcastConfig config, double loss, Loss lossKind, long seed) {
    this.topology = topology;
    this.loss = loss;
    this.lossKind = lossKind;
    random = new SplittableRandom(seed);
    for (int i = 0; i < topology.region().length; i++) {
      var host = new Host(i, new ActorId(random.nextLong(), random.nextLong()), config);
      hosts.add(host);
      byActor.put(host.actor, host);
    }
    chooseNeighbors();
    setMembership(new BitSet(), new BitSet());
  }

  /// Makes hosts neighbors if they are close to each other in the order of their random actor IDs.
  private void chooseNeighbors() {
    List<Host> ring = hosts.stream().sorted(Comparator.comparing(host -> host.actor)).toList();
    int perSide = ring.size() - 1 <= ALL_NEIGHBORS_MAX ? ring.size() : NEIGHBORS_PER_SIDE;
    for (int i = 0; i < ring.size(); i++) {
      for (int offset = -perSide; offset <= perSide; offset++) {
        ring.get(i).neighbors.set(ring.get(Math.floorMod(i + offset, ring.size())).index);
      }
    }
  }

  int zone(int host) {
    return topology.unzoned() ? 0 : topology.region()[host] + 1;
  }

  double rtt(int a, int b) {
    return topology.rttMillis()[topology.region()[a]][topology.region()[b]];
  }

  /// Sets the suspected and down members on every host. Hosts in a region share one cluster map,
  /// which includes themselves.
  void setMembership(BitSet suspected, BitSet down) {
    maps.clear();
    for (Host host : hosts) {
      int region = topology.region()[host.index];
      ClusterMap map =
          maps.computeIfAbsent(
              region,
              _ -> {
                var peers = new ArrayList<Peer>();
                for (Host other : hosts) {
                  if (!down.get(other.index)) {
                    peers.add(
                        new Peer(
                            other.actor,
                            other.address,
                            Duration.ofNanos((long) (rtt(host.index, other.index) * 1e6)),
                            null,
                            zone(other.index),
                            suspected.get(other.index)));
                  }
                }
                return new ClusterMap(peers);
              });
      List<Peer> neighbors =
          map.peers().stream()
              .filter(peer -> host.neighbors.get((int) peer.address().low()))
              .toList();
      host.broadcast.useMap(map, neighbors, zone(host.index));
    }
  }

  final class Host {
    final int index;
    final ActorId actor;
    final NodeAddress address;
    final Broadcast broadcast;
    final BitSet seen = new BitSet();

    /// The hosts with which this one has exchanged a message.
    final BitSet contacts = new BitSet();

    final BitSet neighbors = new BitSet();

    /// Whether this host has been told to relay a rumor by a host in another zone.
    boolean isEntryNode;

    boolean down;
    long version;
    final Map<RumorId, Integer> localWrites = new HashMap<>();
    private long timer = -1;

    Host(int index, ActorId actor, BroadcastConfig config) {
      this.index = index;
      this.actor = actor;
      address = new NodeAddress(0, index, 1);
      broadcast =
          new Broadcast(
              config,
              actor,
              ClusterId.DEFAULT,
              new Broadcast.Roster(List::of, () -> zone(index)),
              random.split());
    }

    void write() {
      if (down) {
        return;
      }
      Changeset.Full chunk = completeVersion(actor, ++version);
      int message = written.size();
      written.add(new WriteRecord(now, index, hosts.size()));
      localWrites.put(RumorId.of(chunk), message);
      seen.set(message);
      broadcast.originate(chunk, moment());
      flush();
    }

    void flush() {
      broadcast.flush(moment(), this::perform);
    }

    private void perform(Effect effect) {
      switch (effect) {
        case Effect.Send(var to, Message.Push push, _) -> send(hosts.get((int) to.low()), push);
        case Effect.StartTimer(TimerKey.PushDue _, var after) -> {
          long number = nextNumber;
          timer = number;
          at(
              now + after.toNanos(),
              () -> {
                if (timer == number && !down) {
                  broadcast.timerFired();
                  flush();
                }
              });
        }
        default -> {}
      }
    }

    private void send(Host to, Message.Push push) {
      contacts.set(to.index);
      to.contacts.set(index);
      double rtt = rtt(index, to.index);
      messages++;
      payloads += push.rumors().size();
      longHaul += rtt > 150 ? push.rumors().size() : 0;
      idOnlyMessages += push.rumors().isEmpty() ? 1 : 0;
      requests += push.requested().size();
      double jitter = topology.unzoned() ? 0 : random.nextDouble() * JITTER_MAX;
      double millis = rtt / 2 * (1 + jitter);
      if (random.nextDouble() < loss) {
        if (lossKind == Loss.DROPPED) {
          return;
        }
        millis += rtt * 1.5 + 25;
      }
      if (zone(index) != zone(to.index) && !neighbors.get(to.index)) {
        remoteRequestsToNonNeighbors += push.requested().size();
      }
      to.isEntryNode |=
          zone(index) != zone(to.index)
              && push.rumors().stream()
                  .anyMatch(rumor -> rumor.instruction() instanceof RelayInstruction.Slice);
      at(now + (long) (millis * 1e6), () -> to.receive(push));
    }

    private void receive(Message.Push push) {
      if (push.isBatch()) {
        broadcast.onBatchReceived(moment());
      }
      if (down) {
        return;
      }
      for (Message.Rumor rumor : push.rumors()) {
        int message = numberOf(RumorId.of(rumor.changeset()));
        if (seen.get(message)) {
          duplicates++;
          broadcast.onDuplicate(rumor, push.sender(), push.isBatch(), moment());
        } else {
          seen.set(message);
          deliveries++;
          written.get(message).delay[index] = now - written.get(message).at;
          broadcast.relay(rumor, push.sender(), push.isBatch(), moment());
        }
      }
      for (RumorId id : push.advertised()) {
        if (!seen.get(numberOf(id))) {
          broadcast.onAdvertised(id, push.sender(), moment());
        }
      }
      for (RumorId id : push.requested()) {
        broadcast.onRequested(id, push.sender(), moment());
      }
      flush();
    }
  }

  private int numberOf(RumorId id) {
    Host origin = byActor.get(id.actor());
    Integer number = origin == null ? null : origin.localWrites.get(id);
    if (number == null) {
      throw new AssertionError("no host wrote " + id);
    }
    return number;
  }

  Moment moment() {
    return new Moment(now);
  }

  void at(long when, Runnable action) {
    schedule.add(new ScheduledTask(when, nextNumber++, action));
  }

  /// Schedules `count` writes at a constant rate, cycling through the hosts in random order.
  void write(int count, double perSecond) {
    var order = new ArrayList<Integer>();
    for (int i = 0; i < hosts.size(); i++) {
      order.add(i);
    }
    java.util.Collections.shuffle(order, new java.util.Random(random.nextLong()));
    for (int i = 0; i < count; i++) {
      Host host = hosts.get(order.get(i % order.size()));
      at(now + (long) (i / perSecond * 1e9), host::write);
    }
  }

  void run(double seconds) {
    long end = now + (long) (seconds * 1e9);
    while (!schedule.isEmpty() && schedule.peek().at() <= end) {
      ScheduledTask next = schedule.remove();
      now = next.at();
      next.action().run();
    }
    now = end;
  }

  void crash(BitSet which) {
    which.stream().forEach(index -> hosts.get(index).down = true);
  }

  BitSet aliveHosts() {
    var aliveHosts = new BitSet();
    hosts.stream().filter(host -> !host.down).forEach(host -> aliveHosts.set(host.index));
    return aliveHosts;
  }

  /// Delivery statistics, including the p50, p99 and maximum time until a write reached all live
  /// hosts, and the fraction of expected deliveries that were made.
  record Statistics(
      double p50,
      double p99,
      double max,
      double delivered,
      double extra,
      double longHaul,
      double messagesPerWrite,
      double idMessagesPerWrite,
      double requestsPerWrite,
      double eachP50,
      double eachP99) {}

  Statistics statistics(int from, @Nullable BitSet only) {
    BitSet counted = only == null ? aliveHosts() : only;
    var all = new ArrayList<Double>();
    var each = new ArrayList<Double>();
    long missing = 0;
    long expected = 0;
    for (WriteRecord message : written.subList(from, written.size())) {
      double millis = message.allMillis(counted);
      all.add(millis < 0 ? Double.POSITIVE_INFINITY : millis);
      for (int i = counted.nextSetBit(0); i >= 0; i = counted.nextSetBit(i + 1)) {
        expected++;
        if (message.delay[i] < 0) {
          missing++;
        } else {
          each.add(message.delay[i] / 1e6);
        }
      }
    }
    all.sort(null);
    each.sort(null);
    double writes = written.size();
    return new Statistics(
        quantile(all, 0.5),
        quantile(all, 0.99),
        all.getLast(),
        1 - (double) missing / expected,
        (double) duplicates / (writes * hosts.size()),
        (double) longHaul / payloads,
        messages / writes,
        idOnlyMessages / writes,
        requests / writes,
        quantile(each, 0.5),
        quantile(each, 0.99));
  }

  private static double quantile(List<Double> sorted, double share) {
    return sorted.get((int) Math.min(sorted.size() - 1, Math.ceil(sorted.size() * share) - 1));
  }
}
