package dev.verdigris.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Samples;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.SyncEnd;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.sync.LagView;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import dev.verdigris.wire.SyncCodec;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Runs nodes with fake stores in virtual time, to test the protocols together. The full simulator,
/// which uses the real store, is a separate module.
final class TestCluster {
  private record ScheduledTask(Moment at, long number, Runnable action) {}

  final List<Host> hosts = new ArrayList<>();
  double pushLoss;
  long syncBytes;
  BiConsumer<Host, Effect> observer = (_, _) -> {};

  /// The size of the snapshot that servers offer, or 0. A request for it fails the test.
  long snapshotBytes;

  private final SplittableRandom random;
  private final ProtocolConfig config;
  private final PriorityQueue<ScheduledTask> tasks =
      new PriorityQueue<>(
          Comparator.comparing(ScheduledTask::at).thenComparingLong(ScheduledTask::number));
  private final Set<String> brokenLinks = new HashSet<>();
  private final StringBuilder trace = new StringBuilder();
  private Moment now = Moment.START;
  private long nextNumber;

  TestCluster(int count, long seed, ProtocolConfig config) {
    random = new SplittableRandom(seed);
    this.config = config;
    for (int i = 0; i < count; i++) {
      hosts.add(new Host(i));
    }
  }

  /// One node and its driver. `restarts` lets the driver discard inputs meant for an earlier run.
  final class Host {
    final int index;
    final ActorId actor;
    final LogStore store;
    final List<Event> events = new ArrayList<>();
    boolean appliesFail;
    long rumorsReceived;
    private @Nullable NodeStateMachine node;
    private int restarts;
    private final Map<TimerKey, Long> timers = new HashMap<>();
    private final TreeMap<SyncId, Stream> streams = new TreeMap<>();
    private long accepted;

    Host(int index) {
      this.index = index;
      actor = Samples.actor(index + 1);
      store = new LogStore(actor);
    }

    NodeStateMachine node() {
      return Objects.requireNonNull(node);
    }

    void start() {
      var clock = new HybridClock(TestCluster.this::unixNanos);
      var self = new Identity(actor, address(index), clock.now(), ClusterId.DEFAULT);
      node =
          new NodeStateMachine(
              config,
              self,
              store.versions(),
              List.of(),
              TombstoneGcState.NEW,
              EpochState.NONE,
              clock,
              random.split());
      node.start(now, this::perform);
    }

    void crash() {
      node = null;
      restarts++;
      timers.clear();
      List.copyOf(streams.values()).forEach(stream -> stream.end(this, SyncEnd.BROKEN));
      streams.clear();
    }

    void commit(int rows) {
      List<Changeset.Full> chunks = store.commit(rows, Timestamp.ofUnixNanos(unixNanos()));
      feed(new Input.Committed(store.localVersions()));
      chunks.forEach(chunk -> feed(new Input.LocalChunkRead(chunk)));
    }

    void feed(Input input) {
      if (node != null) {
        trace
            .append(now.nanos())
            .append(' ')
            .append(index)
            .append(' ')
            .append(input.getClass().getSimpleName())
            .append('\n');
        node.handle(input, now, this::perform);
      }
    }

    private void feedLater(Duration delay, Input input) {
      int before = restarts;
      schedule(
          delay,
          () -> {
            if (restarts == before) {
              feed(input);
            }
          });
    }

    private void perform(Effect effect) {
      observer.accept(this, effect);
      switch (effect) {
        case Effect.Send(var to, var message, _) -> send(to, message);
        case Effect.StartTimer(var key, var after) -> {
          long token = nextNumber++;
          timers.put(key, token);
          schedule(
              after,
              () -> {
                if (timers.remove(key, token)) {
                  feed(new Input.TimerFired(key));
                }
              });
        }
        case Effect.StopTimer(var key) -> timers.remove(key);
        case Effect.Apply(var batch, _, _, _, _) ->
            schedule(
                Duration.ofMillis(1),
                unlessRestarted(() ->
                    feed(
                        appliesFail
                            ? new Input.ApplyFailed()
                            : new Input.Applied(store.apply(batch)))));
        case Effect.OpenSync(var id, var to, var first) ->
            new Stream(this, id, hosts.get((int) to.low()), first);
        case Effect.SendSync(var id, var message) -> {
          Stream stream = streams.get(id);
          if (stream != null) {
            stream.send(this, message);
          }
        }
        case Effect.ServeChanges(var id, var needs, _) -> serve(id, needs);
        case Effect.SendSnapshot _, Effect.ReceiveSnapshot _ ->
            throw new IllegalStateException("the test cluster does not support snapshots");
        case Effect.GrantSyncCredit(var id, var bytes) -> {
          Stream stream = streams.get(id);
          if (stream != null) {
            stream.grant(bytes);
          }
        }
        case Effect.CloseSync(var id, var end) -> {
          Stream stream = streams.get(id);
          if (stream != null) {
            stream.end(this, end);
          }
        }
        case Effect.ResolveBootstrap _ ->
            feedLater(
                Duration.ofMillis(1), new Input.BootstrapResolved(List.of(address(0), address(1))));
        case Effect.RepairRows _ -> feedLater(Duration.ofMillis(1), new Input.RowsRepaired(true));
        case Effect.Rebroadcast(var own) ->
            feedLater(Duration.ofMillis(1), new Input.LocalChunkRead(store.chunks(own).getLast()));
        case Effect.SaveMembers _,
            Effect.SaveGcState _,
            Effect.AllowTombstoneGc _,
            Effect.CompareKeys _,
            Effect.Reissue _,
            Effect.WaitEnded _ -> {}
        case Effect.EmitEvent(var event) -> events.add(event);
      }
    }

    private Runnable unlessRestarted(Runnable action) {
      int before = restarts;
      return () -> {
        if (restarts == before && node != null) {
          action.run();
        }
      };
    }

    private void send(NodeAddress to, Message message) {
      Host receiver = hosts.get((int) to.low());
      boolean lost = message instanceof Message.Push && random.nextDouble() < pushLoss;
      if (!lost && connected(this, receiver)) {
        receiver.rumorsReceived += message instanceof Message.Push push ? push.rumors().size() : 0;
        receiver.feedLater(latency(), new Input.Received(message));
      }
    }

    private void serve(SyncId id, List<Need> needs) {
      schedule(
          Duration.ofMillis(1),
          unlessRestarted(() -> {
            Stream stream = streams.get(id);
            if (stream != null) {
              store
                  .read(needs)
                  .forEach(changeset -> stream.send(this, new SyncMessage.Changes(changeset)));
              stream.send(this, new SyncMessage.RequestDone());
              feed(new Input.SyncServed(id));
            }
          }));
    }
  }

  /// A reliable, ordered bidirectional stream with credit-based flow control toward the client.
  private final class Stream {
    private final Host client;
    private final Host server;
    private final SyncId clientId;
    private final SyncId serverId;
    private final ArrayDeque<SyncMessage> toClient = new ArrayDeque<>();
    private int granted = Effect.GrantSyncCredit.INITIAL_CREDIT_BYTES;
    private boolean serverDone;
    private Moment clientBusyUntil = now;
    private Moment serverBusyUntil = now;

    Stream(Host client, SyncId clientId, Host server, SyncMessage.Start first) {
      this.client = client;
      this.server = server;
      this.clientId = clientId;
      serverId = new SyncId(SyncId.Role.SERVER, server.accepted++);
      client.streams.put(clientId, this);
      if (server.node != null && connected(client, server)) {
        server.streams.put(serverId, this);
        deliverInOrder(server, new Input.SyncAccepted(serverId, first, snapshotBytes));
      } else {
        end(server, SyncEnd.BROKEN);
      }
    }

    void send(Host from, SyncMessage message) {
      if (!connected(client, server)) {
        return;
      }
      syncBytes += SyncCodec.encode(message).length;
      if (from == client) {
        deliverInOrder(server, new Input.SyncReceived(serverId, message));
      } else {
        toClient.add(message);
        pull();
      }
    }

    void grant(int more) {
      granted += more;
      pull();
    }

    private void pull() {
      while (!toClient.isEmpty()) {
        if (toClient.peek() instanceof SyncMessage.Changes changes) {
          int cost = Effect.GrantSyncCredit.costOf(changes);
          if (granted < cost) {
            return;
          }
          granted -= cost;
        }
        deliverInOrder(client, new Input.SyncReceived(clientId, toClient.remove()));
      }
      if (serverDone) {
        deliverInOrder(client, new Input.SyncClosed(clientId, SyncEnd.DONE));
      }
    }

    private void deliverInOrder(Host to, Input input) {
      Moment earliest = now.plus(latency());
      Moment busy = to == client ? clientBusyUntil : serverBusyUntil;
      Moment at = busy.isAfter(earliest) ? busy : earliest;
      clientBusyUntil = to == client ? at : clientBusyUntil;
      serverBusyUntil = to == client ? serverBusyUntil : at;
      SyncId id = to == client ? clientId : serverId;
      boolean closes = input instanceof Input.SyncClosed;
      schedule(
          at.since(now),
          to.unlessRestarted(() -> {
            if (closes ? to.streams.remove(id, this) : to.streams.get(id) == this) {
              to.feed(input);
            }
          }));
    }

    void end(Host by, SyncEnd end) {
      if (by == client) {
        client.streams.remove(clientId);
        deliverInOrder(
            server,
            new Input.SyncClosed(serverId, end == SyncEnd.DONE ? SyncEnd.DONE : SyncEnd.BROKEN));
      } else {
        server.streams.remove(serverId);
        if (end == SyncEnd.BROKEN) {
          deliverInOrder(client, new Input.SyncClosed(clientId, SyncEnd.BROKEN));
        } else {
          serverDone = true;
          pull();
        }
      }
    }
  }

  static NodeAddress address(int index) {
    return new NodeAddress(0, index, 4001);
  }

  private Duration latency() {
    return Duration.ofNanos(random.nextLong(500_000, 5_000_000));
  }

  private void schedule(Duration delay, Runnable action) {
    tasks.add(new ScheduledTask(now.plus(delay), nextNumber++, action));
  }

  void startAll() {
    hosts.forEach(Host::start);
  }

  private static String link(Host a, Host b) {
    return Math.min(a.index, b.index) + "-" + Math.max(a.index, b.index);
  }

  private boolean connected(Host a, Host b) {
    return !brokenLinks.contains(link(a, b));
  }

  void partition(Host a, Host b) {
    brokenLinks.add(link(a, b));
  }

  /// Breaks every link of one host.
  void isolate(Host host) {
    hosts.forEach(other -> brokenLinks.add(link(host, other)));
  }

  void heal() {
    brokenLinks.clear();
  }

  void run(Duration duration) {
    Moment end = now.plus(duration);
    while (!tasks.isEmpty() && !tasks.peek().at().isAfter(end)) {
      step();
    }
    now = end;
  }

  /// Runs until the condition is true and returns the elapsed virtual time.
  Duration runUntil(BooleanSupplier condition, Duration limit) {
    Moment begin = now;
    while (!condition.getAsBoolean()) {
      assertThat(now.since(begin))
          .as("virtual time spent waiting for the condition")
          .isLessThan(limit);
      step();
    }
    return now.since(begin);
  }

  private void step() {
    ScheduledTask next = tasks.remove();
    now = next.at();
    next.action().run();
  }

  boolean hasConverged() {
    Map<ActorId, ActorVersions> first = hosts.getFirst().store.versions();
    return first.values().stream().allMatch(ActorVersions::isComplete)
        && hosts.stream().allMatch(host -> host.store.versions().equals(first));
  }

  void assertSame() {
    for (Host host : hosts) {
      assertThat(host.store.content()).isEqualTo(hosts.getFirst().store.content());
      assertThat(host.store.storesAllClaimedVersions()).isTrue();
    }
  }

  boolean isFullyConnected() {
    return hosts.stream().allMatch(host -> host.node().stats().peers() == hosts.size() - 1);
  }

  LagView lagOf(Host host) {
    return host.node().lag(now);
  }

  private long unixNanos() {
    return 1_000_000_000_000L + now.nanos();
  }

  Moment now() {
    return now;
  }

  String trace() {
    return trace.toString();
  }
}
