package dev.verdigris.bench.crowd;

import dev.verdigris.healthprotocol.HealthEntry;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.EpochState;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.ProtocolVersion;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.TimerKey;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.sim.schedule.Schedule;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.statemachine.ProtocolConfig;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// One member of the crowd: the production state machines, with the effects performed in memory or,
/// if they concern the agent, on the member's transport. Confined to the crowd's loop.
final class Member {
  /// A member counts as caught up after its first sync. Until then, each sync makes it list all members.
  private static final ProtocolConfig CONFIG =
      ProtocolConfig.DEFAULT.withCatchUpTimeout(Duration.ZERO);

  private static final Duration COMMIT_TIME = Duration.ofNanos(250_000);
  private static final Duration RESOLVE_TIME = Duration.ofMillis(5);

  /// A member that lacks more commits catches up only for a sync with the agent.
  private static final int ROUTINE_CATCH_UP_MAX = 64;

  final String name;
  final ActorId actor;
  final MemberHealth health;

  private final Crowd crowd;
  private final Schedule schedule;
  private final AgentLink link;
  private final HybridClock clock = new HybridClock(Crowd.WALL_CLOCK);
  private final NodeStateMachine node;
  private final Consumer<Effect> performer = this::perform;
  private final Map<TimerKey, Schedule.Entry> timers = new HashMap<>();
  private final Map<SyncId, SyncStream> agentSessions = new HashMap<>();
  private final List<Input> postponed = new ArrayList<>();
  private long acceptedSessions;
  private int knownCommits;
  private int knownEpochs;
  private int statusChanges;

  /// What every member knows when it starts.
  record Knowledge(List<PersistedMember> members, SortedMap<ActorId, ActorVersions> versions) {}

  Member(
      Crowd crowd,
      String name,
      Identity self,
      AgentLink link,
      Knowledge knowledge,
      RandomGenerator random) {
    this.crowd = crowd;
    this.name = name;
    this.link = link;
    actor = self.actor();
    schedule = crowd.loop.schedule;
    knownCommits = crowd.store.commitCount();
    health = new MemberHealth(crowd, self, link, random);
    node =
        new NodeStateMachine(
            CONFIG,
            self,
            knowledge.versions,
            knowledge.members.stream()
                .filter(each -> !each.update().member().actor().equals(actor))
                .toList(),
            TombstoneGcState.NEW,
            EpochState.NONE,
            clock,
            random);
  }

  void start() {
    node.start(schedule.now(), performer);
    health.start();
  }

  void handle(Input input) {
    if (!link.isFrozen()) {
      node.handle(input, schedule.now(), performer);
    } else if (!(input instanceof Input.Received)) {
      postponed.add(input);
    }
  }

  /// Drops all messages and postpones all other inputs, such as timers, until [#thaw].
  void freeze() {
    link.setFrozen(true);
  }

  void thaw() {
    link.setFrozen(false);
    List<Input> inputs = List.copyOf(postponed);
    postponed.clear();
    inputs.forEach(this::handle);
  }

  void write(List<Change> changes) {
    Changeset.Full changeset = crowd.store.commit(actor, changes, clock.now());
    crowd.pruner.onWrite(changeset, schedule.now());
    handle(new Input.Committed(SharedStore.upTo(changeset.version()), List.of(changeset)));
  }

  /// Registers a further passing instance, whose number is unique in the crowd.
  void register(int number) {
    String id = Rows.ADDED_SERVICE + number;
    health.announce(
        new HealthEntry.CheckResult(
            "service:" + id, HealthEntry.CheckStatus.PASSING, clock.now().unixMillis(), ""));
    write(Rows.instance(name, id, 0));
  }

  /// Makes the member's check fail, or pass again. It announces the result and updates the row.
  void toggleStatus() {
    statusChanges++;
    long now = clock.now().unixMillis();
    var status = isFailing() ? HealthEntry.CheckStatus.CRITICAL : HealthEntry.CheckStatus.PASSING;
    health.announce(new HealthEntry.CheckResult(Rows.CHECK_ID, status, now, ""));
    write(Rows.changeStatus(name, isFailing() ? "critical" : "passing", now, statusChanges));
  }

  boolean isFailing() {
    return statusChanges % 2 == 1;
  }

  void receiveFromAgent(Message message) {
    if (message instanceof Message.SwimPacket packet) {
      crowd.setAgent(packet.sender());
      recordContact(packet);
    }
    Message kept = message instanceof Message.Push push ? crowd.pruner.prune(push, actor) : message;
    if (kept != null) {
      handle(new Input.Received(kept));
    }
  }

  private void recordContact(Message.SwimPacket packet) {
    if (packet.body() instanceof SwimBody.Ping) {
      health.onContact();
    }
  }

  private void perform(Effect effect) {
    switch (effect) {
      case Effect.Send(var to, var message, _) -> send(to, message);
      case Effect.StartTimer(var key, var after) -> startTimer(key, after);
      case Effect.StopTimer(var key) -> cancel(key);
      case Effect.Apply apply -> schedule.after(COMMIT_TIME, () -> apply(apply));
      case Effect.OpenSync(var id, var to, var first) -> openSync(id, to, first);
      case Effect.SendSync(var id, var message) -> sendSync(id, message);
      case Effect.ServeChanges(var id, var needs, _) ->
          schedule.after(Duration.ZERO, () -> serve(id, needs));
      case Effect.ReceiveSnapshot(var id, _) ->
          handleLater(new Input.SyncReceived(id, new SyncMessage.SnapshotDone(0)));
      case Effect.CloseSync(var id, var end) -> {
        SyncStream stream = agentSessions.remove(id);
        if (stream != null) {
          stream.close(end);
        }
      }
      case Effect.ResolveBootstrap _ ->
          schedule.after(
              RESOLVE_TIME, () -> handle(new Input.BootstrapResolved(crowd.bootstrap())));
      case Effect.EmitEvent(var event) -> {
        crowd.verdicts.onEvent(event);
        health.onMembership(event);
      }
      case Effect.GrantSyncCredit _,
          Effect.Rebroadcast _,
          Effect.SaveMembers _,
          Effect.SaveGcState _,
          Effect.AllowTombstoneGc _ -> {}
      case Effect.Reissue _,
          Effect.SendSnapshot _,
          Effect.CompareKeys _,
          Effect.RepairRows _,
          Effect.WaitEnded _ ->
          throw new IllegalStateException("a member of the crowd cannot perform " + effect);
    }
  }

  private void handleLater(Input input) {
    schedule.after(Crowd.ROUND_TRIP, () -> handle(input));
  }

  private void send(NodeAddress to, Message message) {
    if (message instanceof Message.SwimPacket packet) {
      crowd.verdicts.onSent(packet);
    }
    if (to.equals(crowd.agentAddress)) {
      if (message instanceof Message.Push push) {
        crowd.onPushToAgent(push);
      } else if (message instanceof Message.SwimPacket packet) {
        recordContact(packet);
      }
      link.send(message);
      return;
    }
    Member receiver = crowd.memberAt(to);
    Message kept =
        message instanceof Message.Push push ? crowd.pruner.prune(push, receiver.actor) : message;
    if (kept != null) {
      schedule.after(Crowd.ONE_WAY, () -> receiver.handle(new Input.Received(kept)));
    }
  }

  /// Members never restart, so they need not list all others to save them.
  private void startTimer(TimerKey key, Duration after) {
    cancel(key);
    if (!(key instanceof TimerKey.SaveMembers)) {
      timers.put(key, schedule.after(after, () -> fire(key)));
    }
  }

  private void cancel(TimerKey key) {
    Schedule.Entry running = timers.remove(key);
    if (running != null) {
      running.cancel();
    }
  }

  private void fire(TimerKey key) {
    timers.remove(key);
    handle(new Input.TimerFired(key));
    if (key instanceof TimerKey.ProbeNext
        && crowd.store.commitCount() - knownCommits <= ROUTINE_CATCH_UP_MAX) {
      catchUp();
    }
  }

  /// Stores a version together with all earlier ones, which may have been pruned.
  private void apply(Effect.Apply effect) {
    crowd.store.addAgentEpochs(effect.epochs());
    var versions = new TreeMap<ActorId, ActorVersions>();
    for (Changeset changeset : effect.batch()) {
      DbVersion version = crowd.store.apply(changeset);
      ActorVersions known =
          versions.getOrDefault(changeset.actor(), node.versionsOf(changeset.actor()));
      if (version.isAfter(known.head())) {
        versions.put(changeset.actor(), SharedStore.upTo(version));
      }
    }
    handle(new Input.Applied(versions));
  }

  /// Takes the versions and epochs that were pruned from the shared store.
  private void catchUp() {
    if (knownCommits == crowd.store.commitCount()) {
      return;
    }
    List<Epoch> epochs = crowd.store.agentEpochs();
    if (epochs.size() > knownEpochs) {
      knownEpochs = epochs.size();
      var push = new Message.Push(actor, node.self().cluster(), List.of());
      handle(new Input.Received(push.withEpochs(epochs)));
    }
    SortedMap<ActorId, ActorVersions> versions = crowd.store.versionsSince(knownCommits);
    knownCommits = crowd.store.commitCount();
    versions
        .entrySet()
        .removeIf(each -> !each.getValue().head().isAfter(node.versionsOf(each.getKey()).head()));
    handle(new Input.VersionsReloaded(versions));
  }

  /// A sync with another member finds no difference, because they share their store.
  private void openSync(SyncId id, NodeAddress to, SyncMessage.Start first) {
    if (to.equals(crowd.agentAddress)) {
      schedule.after(Duration.ZERO, this::catchUp);
      SyncStream stream = newSession(id);
      stream.send(first);
      stream.open(link);
    } else {
      handleLater(new Input.SyncReceived(id, new SyncMessage.Equal(clock.now())));
    }
  }

  SyncStream acceptSync(SyncMessage.Start start) {
    catchUp();
    var id = new SyncId(SyncId.Role.SERVER, acceptedSessions++);
    SyncStream stream = newSession(id);
    handle(new Input.SyncAccepted(id, start));
    return stream;
  }

  private SyncStream newSession(SyncId id) {
    var stream =
        new SyncStream(
            message ->
                crowd.loop.execute(() -> {
                  if (agentSessions.containsKey(id)) {
                    handle(new Input.SyncReceived(id, message));
                  }
                }),
            end ->
                crowd.loop.execute(() -> {
                  if (agentSessions.remove(id) != null) {
                    handle(new Input.SyncClosed(id, end));
                  }
                }));
    agentSessions.put(id, stream);
    return stream;
  }

  private void sendSync(SyncId id, SyncMessage message) {
    SyncStream stream = agentSessions.get(id);
    if (stream != null) {
      stream.send(message);
    }
  }

  private void serve(SyncId id, List<Need> needs) {
    if (agentSessions.containsKey(id)) {
      for (Need need : needs) {
        crowd.store.read(need).forEach(each -> sendSync(id, new SyncMessage.Changes(each)));
      }
      sendSync(id, new SyncMessage.RequestDone());
      handle(new Input.SyncServed(id));
    }
  }

  /// Sends the agent one membership packet with these updates.
  void introduceTo(Identity agent, List<MemberUpdate> members) {
    link.send(
        new Message.SwimPacket(
            node.self(),
            0,
            agent.actor(),
            agent.address(),
            new SwimBody.Gossip(),
            members,
            List.of(),
            ProtocolVersion.CURRENT));
  }
}
