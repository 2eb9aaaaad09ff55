package dev.verdigris.swim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Peer;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import dev.verdigris.wire.MessageCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Runs many [Swim] instances on one thread in virtual time, on a network that loses and delays
/// packets. All randomness comes from one seed. Invariants are checked after every step.
final class SwimCluster {
  private static final long EPOCH_NANOS = 1_767_225_600_000_000_000L;

  /// The header overhead of IP, UDP and QUIC.
  static final int DATAGRAM_OVERHEAD_BYTES = 28 + 30;

  /// The check of the member list takes linear time. So with more hosts than this, it follows only one
  /// step in as many as there are hosts.
  private static final int ALWAYS_CHECKED_HOSTS_MAX = 20;

  private final long seed;
  private final SwimConfig config;
  private final RandomGenerator random;
  private final PriorityQueue<ScheduledTask> queue = new PriorityQueue<>();
  private final List<Host> hosts = new ArrayList<>();
  private final Map<NodeAddress, Host> byAddress = new HashMap<>();
  private long now;
  private long sequence;

  double loss;
  Duration latencyMax = Duration.ofMillis(40);

  /// If set, hosts are placed on a square whose side has this one-way latency. Otherwise each delay
  /// is random up to `latencyMax`.
  @Nullable Duration planeSide;

  /// If positive, hosts are dealt into this many regions. A packet takes 1 ms within a region, and 20 ms
  /// for each step between region numbers.
  int regions;

  BiPredicate<Integer, Integer> reachable = (_, _) -> true;

  /// Receives events instead of `events` if it is set.
  @Nullable Consumer<ObservedEvent> listener;

  final List<ObservedEvent> events = new ArrayList<>();
  long packets;

  /// The encoded bytes sent, including transport overhead.
  long bytes;

  boolean tracing;
  long trace;

  record ObservedEvent(int at, Event event, Duration when) {}

  private record ScheduledTask(long at, long sequence, Runnable action)
      implements Comparable<ScheduledTask> {
    @Override
    public int compareTo(ScheduledTask other) {
      return at != other.at ? Long.compare(at, other.at) : Long.compare(sequence, other.sequence);
    }
  }

  /// A host whose process can crash, restart or be starved of CPU.
  final class Host {
    final int index;
    final NodeAddress address;
    private final double x;
    private final double y;
    private final Map<TimerKey, Long> timers = new HashMap<>();
    private final Map<Timestamp, Long> incarnations = new HashMap<>();
    private List<PersistedMember> persistedMembers = List.of();
    ClusterId cluster = ClusterId.DEFAULT;

    /// Inputs queued while the process is paused. Timers run first, as in the real event loop.
    private final List<Runnable> firedMeanwhile = new ArrayList<>();

    private final List<Runnable> arrivedMeanwhile = new ArrayList<>();
    private long steps;
    boolean stopped;
    @Nullable Swim swim;

    Host(int index) {
      this.index = index;
      this.address = address(index);
      this.x = random.nextDouble();
      this.y = random.nextDouble();
    }

    Swim swim() {
      if (swim == null) {
        throw new AssertionError("host " + index + " is not running");
      }
      return swim;
    }

    void step(Step action) {
      if (swim == null) {
        return;
      }
      action.accept(swim, new Moment(now), this::perform);
      if (hosts.size() <= ALWAYS_CHECKED_HOSTS_MAX || ++steps % hosts.size() == 0) {
        swim.checkInvariants();
      }
      Long before = incarnations.put(swim.self().generation(), swim.incarnation());
      if (before != null && swim.incarnation() < before) {
        throw new AssertionError("incarnation decreased " + context());
      }
    }

    private void arrive(Message.SwimPacket packet) {
      Runnable receive = () -> step((swim, at, out) -> swim.receive(packet, at, out));
      if (stopped) {
        arrivedMeanwhile.add(receive);
      } else {
        receive.run();
      }
    }

    private void fire(TimerKey key, long number) {
      if (stopped) {
        firedMeanwhile.add(() -> fire(key, number));
      } else if (timers.remove(key, number)) {
        step((swim, at, out) -> swim.timerFired((TimerKey.Swim) key, at, out));
      }
    }

    private void resume() {
      stopped = false;
      List<Runnable> waiting = new ArrayList<>(firedMeanwhile);
      waiting.addAll(arrivedMeanwhile);
      firedMeanwhile.clear();
      arrivedMeanwhile.clear();
      waiting.forEach(Runnable::run);
    }

    private void perform(Effect effect) {
      if (tracing) {
        trace = trace * 31 + (now + " " + index + " " + effect).hashCode();
      }
      switch (effect) {
        case Effect.Send(var to, var message, _) -> transmit(this, to, message);
        case Effect.StartTimer(var key, var after) -> {
          long number = sequence++;
          timers.put(key, number);
          schedule(after, () -> fire(key, number));
        }
        case Effect.StopTimer(var key) -> timers.remove(key);
        case Effect.EmitEvent(var event) -> {
          var seen = new ObservedEvent(index, event, time());
          if (listener == null) {
            events.add(seen);
          } else {
            listener.accept(seen);
          }
        }
        default -> throw new AssertionError("unexpected effect from SWIM: " + effect);
      }
    }
  }

  @FunctionalInterface
  interface Step {
    void accept(Swim swim, Moment now, Consumer<Effect> out);
  }

  SwimCluster(int size, long seed) {
    this(size, seed, SwimConfig.DEFAULT);
  }

  SwimCluster(int size, long seed, SwimConfig config) {
    this.seed = seed;
    this.config = config;
    this.random = new SplittableRandom(seed);
    for (int i = 0; i < size; i++) {
      var host = new Host(i);
      hosts.add(host);
      byAddress.put(host.address, host);
    }
  }

  static NodeAddress address(int index) {
    return NodeAddress.of(new byte[] {10, 0, (byte) (index >> 8), (byte) index}, 8787);
  }

  static ActorId actor(int index) {
    return new ActorId(0x1111, index + 1);
  }

  static int indexOf(ActorId actor) {
    return (int) actor.low() - 1;
  }

  Host host(int index) {
    return hosts.get(index);
  }

  List<Host> hosts() {
    return hosts;
  }

  void startAllThrough(int seedHost) {
    for (Host host : hosts) {
      start(host.index, seedHost);
    }
  }

  /// Starts all hosts with complete persisted member lists, which is much faster than joining.
  void startAllKnowingEachOther() {
    var clock = new HybridClock(() -> EPOCH_NANOS + now);
    List<PersistedMember> all =
        hosts.stream()
            .map(host ->
                new PersistedMember(
                    new MemberUpdate(
                        new Identity(actor(host.index), host.address, clock.now(), host.cluster),
                        0,
                        Liveness.ALIVE),
                    null))
            .toList();
    for (Host host : hosts) {
      host.swim =
          new Swim(
              config,
              all.get(host.index).update().member(),
              clock,
              new SplittableRandom(random.nextLong()));
      host.step((swim, at, out) -> swim.start(all, at, out));
    }
  }

  void start(int index, int through) {
    Host host = hosts.get(index);
    var clock = new HybridClock(() -> EPOCH_NANOS + now);
    var self = new Identity(actor(index), host.address, clock.now(), host.cluster);
    host.timers.clear();
    host.swim = new Swim(config, self, clock, new SplittableRandom(random.nextLong()));
    host.step((swim, at, out) -> swim.start(host.persistedMembers, at, out));
    host.step((swim, at, out) -> swim.announceTo(List.of(address(through)), at, out));
  }

  /// Starts a node on host `index` with the actor ID of host `of`.
  void startImpostor(int of, int index) {
    Host host = hosts.get(index);
    var clock = new HybridClock(() -> EPOCH_NANOS + now);
    var self = new Identity(actor(of), host.address, clock.now(), host.cluster);
    host.timers.clear();
    host.swim = new Swim(config, self, clock, new SplittableRandom(random.nextLong()));
    host.step((swim, at, out) -> swim.start(List.of(), at, out));
    host.step((swim, at, out) -> swim.announceTo(List.of(address(0)), at, out));
  }

  boolean isKnownToAll(int index) {
    Host host = hosts.get(index);
    return hosts.stream()
        .filter(other -> other.swim != null && other != host)
        .allMatch(other ->
            other.swim().peers().stream()
                .anyMatch(peer ->
                    peer.actor().equals(actor(index)) && peer.address().equals(host.address)));
  }

  /// Kills the process and its timers, but keeps its persisted members.
  void crash(int index) {
    Host host = hosts.get(index);
    host.persistedMembers =
        host.swim().membersToPersist().stream().map(SwimCluster::asStored).toList();
    host.swim = null;
  }

  /// The database keeps neither accusers nor zones.
  private static PersistedMember asStored(PersistedMember member) {
    MemberUpdate update = member.update();
    return new PersistedMember(
        new MemberUpdate(update.member(), update.incarnation(), update.liveness()),
        member.rttMin());
  }

  void leave(int index) {
    hosts.get(index).step(Swim::leave);
  }

  void moveTo(int index, ClusterId cluster) {
    Host host = hosts.get(index);
    host.cluster = cluster;
    host.step((swim, at, out) -> swim.moveTo(cluster, at, out));
  }

  /// Makes the host alternate between running and pausing from now on. Inputs are queued during a
  /// pause.
  ///
  /// @param runMax the longest running interval
  /// @param stopMax the longest pause
  void starve(int index, Duration runMax, Duration stopMax) {
    Host host = hosts.get(index);
    schedule(
        randomUpTo(runMax),
        () -> {
          host.stopped = true;
          schedule(
              randomUpTo(stopMax),
              () -> {
                host.resume();
                starve(index, runMax, stopMax);
              });
        });
  }

  private Duration randomUpTo(Duration max) {
    return Duration.ofNanos(random.nextLong(max.toNanos()) + 1);
  }

  private void transmit(Host from, NodeAddress to, Message message) {
    var packet = (Message.SwimPacket) message;
    packets++;
    bytes += MessageCodec.sizeOf(packet) + DATAGRAM_OVERHEAD_BYTES;
    if (PacketSize.upperBound(packet) > config.limits().packetBytesMax()) {
      throw new AssertionError("packet too large " + context());
    }
    Host host = byAddress.get(to);
    if (host != null && reachable.test(from.index, host.index) && random.nextDouble() >= loss) {
      schedule(delay(from, host), () -> host.arrive(packet));
    }
  }

  private Duration delay(Host from, Host to) {
    if (regions > 0) {
      return Duration.ofMillis(1 + 20L * Math.abs(from.index % regions - to.index % regions));
    }
    if (planeSide == null) {
      return randomUpTo(latencyMax).plusNanos(100_000);
    }
    double sides = StrictMath.hypot(from.x - to.x, from.y - to.y);
    double jitter = 1 + 0.1 * random.nextDouble();
    return Duration.ofNanos(300_000 + (long) (sides * planeSide.toNanos() * jitter));
  }

  void schedule(Duration after, Runnable action) {
    queue.add(new ScheduledTask(now + after.toNanos(), sequence++, action));
  }

  void run(Duration duration) {
    runUntil(duration, () -> false);
  }

  /// @return the elapsed virtual time; at most `limit`
  Duration runUntil(Duration limit, BooleanSupplier reached) {
    long start = now;
    long end = now + limit.toNanos();
    while (!reached.getAsBoolean()) {
      ScheduledTask next = queue.peek();
      if (next == null || next.at() > end) {
        now = end;
        break;
      }
      queue.remove();
      now = next.at();
      next.action().run();
    }
    return Duration.ofNanos(now - start);
  }

  /// Returns whether each running host's peers are exactly the other running hosts of its cluster.
  boolean hasConverged() {
    List<Host> running = hosts.stream().filter(host -> host.swim != null).toList();
    var byCluster = new LinkedHashMap<ClusterId, List<ActorId>>();
    for (Host host : running) {
      byCluster.computeIfAbsent(host.cluster, _ -> new ArrayList<>()).add(actor(host.index));
    }
    for (Host host : running) {
      var others = new ArrayList<>(byCluster.getOrDefault(host.cluster, List.of()));
      others.remove(actor(host.index));
      if (!host.swim().peers().stream().map(Peer::actor).toList().equals(others)) {
        return false;
      }
    }
    return true;
  }

  boolean isRemovedFromAllPeers(int index) {
    return hosts.stream()
        .filter(host -> host.swim != null && host.index != index)
        .allMatch(host ->
            host.swim().peers().stream().noneMatch(peer -> peer.actor().equals(actor(index))));
  }

  <E extends Event> List<E> eventsOf(Class<E> kind) {
    return events.stream()
        .map(ObservedEvent::event)
        .filter(kind::isInstance)
        .map(kind::cast)
        .toList();
  }

  Duration time() {
    return Duration.ofNanos(now);
  }

  String context() {
    return "(seed " + seed + ", at " + time() + ")";
  }
}
