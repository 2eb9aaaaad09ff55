package dev.verdigris.bench.crowd;

import dev.verdigris.healthprotocol.HealthEffect;
import dev.verdigris.healthprotocol.HealthEntry;
import dev.verdigris.healthprotocol.HealthPacket;
import dev.verdigris.healthprotocol.HealthProtocol;
import dev.verdigris.healthprotocol.InstanceDirectory;
import dev.verdigris.healthprotocol.ProbePlan;
import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Event;
import dev.verdigris.protocol.Identity;
import dev.verdigris.sim.schedule.Schedule;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Drives the health protocol of a member. Confined to the crowd's loop.
///
/// The protocol's periodic work visits every member's log, so its total cost grows with the square of
/// the cluster size. It therefore runs only on members that relay to the agent, or are in regular
/// contact with it.
/// Announcements travel only towards the agent, and a member takes the others from the shared store
/// when it needs them.
final class MemberHealth {
  /// Two probes or digests to or from the agent within this time are regular contact for as long.
  private static final Duration CONTACT_PERIOD = Duration.ofSeconds(30);

  private static final HealthProtocol.Settings SETTINGS =
      new HealthProtocol.Settings(Duration.ofMinutes(10), true, false);

  private final Crowd crowd;
  private final Identity self;
  private final AgentLink link;
  private final Schedule schedule;
  private final HealthProtocol protocol;
  private @Nullable Moment lastContact;
  private Moment contactUntil = Moment.START;
  private Schedule.@Nullable Entry alarm;
  private int knownAnnouncements;
  private boolean isStarted;
  private boolean isRelay;

  MemberHealth(Crowd crowd, Identity self, AgentLink link, RandomGenerator random) {
    this.crowd = crowd;
    this.self = self;
    this.link = link;
    schedule = crowd.loop.schedule;
    protocol =
        new HealthProtocol(
            self,
            SETTINGS,
            new EmptyDirectory(),
            Crowd.WALL_CLOCK,
            random,
            this::perform,
            schedule.now());
  }

  /// Returns the log of a member that has announced its presence and nothing else.
  static HealthPacket.Delta initialLog(Identity member) {
    var head = new HealthPacket.Head(member.actor(), member.generation().unixMillis(), 1);
    var presence = new HealthEntry.Presence(member.generation(), false);
    return new HealthPacket.Delta(head, 0, 1, List.of(new HealthPacket.Numbered(1, presence)));
  }

  /// Starts as if all members had already exchanged their [initial logs][#initialLog].
  void start() {
    protocol.announcePresence(false, schedule.now());
    catchUp();
    poll();
    isStarted = true;
  }

  void onMembership(Event event) {
    protocol.onMembership(event, schedule.now());
  }

  void onContact() {
    Moment now = schedule.now();
    if (lastContact != null && lastContact.plus(CONTACT_PERIOD).isAfter(now)) {
      contactUntil = now.plus(CONTACT_PERIOD);
      if (alarm == null) {
        setAlarm(now);
      }
    }
    lastContact = now;
  }

  /// Starts the periodic work for good if it sends digests to the agent.
  void keepRunningIfRelayingTo(ActorId agent) {
    if (protocol.relaysTo(agent)) {
      isRelay = true;
      setAlarm(schedule.now());
    }
  }

  void receiveFromAgent(HealthPacket packet) {
    if (packet.body() instanceof HealthPacket.Digest) {
      onContact();
    }
    if (!(packet.body() instanceof HealthPacket.Updates)) {
      catchUp();
      poll(); // a log is offered to peers only if the periodic work has seen it recently
    }
    protocol.onPacket(packet, schedule.now());
  }

  void announce(HealthEntry.Change change) {
    protocol.announce(change, schedule.now());
    poll();
  }

  private void catchUp() {
    List<HealthPacket.Delta> missed = crowd.store.announcementsSince(knownAnnouncements);
    knownAnnouncements += missed.size();
    var updates = new HealthPacket.Updates(missed, null);
    protocol.onPacket(new HealthPacket(self, self.actor(), updates), schedule.now());
  }

  private void poll() {
    if (alarm != null) {
      alarm.cancel();
      alarm = null;
    }
    Moment next = protocol.poll(schedule.now());
    if (isRelay || contactUntil.isAfter(next)) {
      setAlarm(next);
    }
  }

  private void setAlarm(Moment at) {
    if (alarm != null) {
      alarm.cancel();
    }
    alarm =
        schedule.at(
            Math.max(at.nanos(), schedule.elapsedNanos()),
            () -> {
              catchUp();
              poll();
            });
  }

  private void perform(HealthEffect effect) {
    if (!isStarted
        || link.isFrozen()
        || !(effect instanceof HealthEffect.Send(var to, var packet))) {
      return;
    }
    if (packet.body() instanceof HealthPacket.Updates updates && updates.relayUntil() != null) {
      updates.deltas().stream()
          .filter(delta -> delta.head().source().equals(self.actor()))
          .forEach(crowd.store::addAnnouncement);
    }
    if (to.equals(crowd.agentAddress)) {
      if (packet.body() instanceof HealthPacket.Digest) {
        onContact();
      }
      link.send(packet);
    } else if (crowd.pruner.keeps(packet)) {
      HealthProtocol receiver = crowd.memberAt(to).health.protocol;
      schedule.after(Crowd.ONE_WAY, () -> receiver.onPacket(packet, schedule.now()));
    }
  }

  /// Members have no catalog, and so probe no instance.
  private static final class EmptyDirectory implements InstanceDirectory {
    @Override
    public boolean isOwner(ActorId actor) {
      return false;
    }

    @Override
    public Set<String> instancesOf(ActorId owner) {
      return Set.of();
    }

    @Override
    public Set<String> remotelyProbed(ActorId owner) {
      return Set.of();
    }

    @Override
    public boolean isPassing(ActorId owner, String instance) {
      return false;
    }

    @Override
    public boolean mayOutliveOwner(ActorId owner, String instance) {
      return false;
    }

    @Override
    public boolean isProbeable(ActorId owner, String instance, boolean isOwnerOnLoopback) {
      return false;
    }

    @Override
    public ProbePlan planOf(ActorId owner, String instance) {
      return new ProbePlan(0, List.of(), false);
    }
  }
}
