package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Input;
import dev.verdigris.protocol.SyncEnd;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.sim.network.SimStream;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.PeerSnapshot;
import dev.verdigris.store.database.Replica;
import dev.verdigris.sync.SnapshotPolicy;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Creates, transfers and installs snapshots with the production code. Every database is large enough, and a
/// transfer can last for seconds, so that writes and faults occur during it.
final class SimSnapshots implements SnapshotTransport {
  private static final SnapshotPolicy POLICY =
      new SnapshotPolicy(1, 1, SnapshotPolicy.DEFAULT.growthBytesMax());
  private static final Duration TRANSFER_TIME_MAX = Duration.ofSeconds(4);
  private static final Duration RESTART_DELAY_MAX = Duration.ofMillis(500);

  private final World world;
  private final RandomGenerator random;
  private final Consumer<SimHost> onInstalled;
  private final Set<SimProcess> senders = Collections.newSetFromMap(new IdentityHashMap<>());

  /// The processes that have downloaded a snapshot, whether or not they could use it.
  private final Set<SimProcess> receivers = Collections.newSetFromMap(new IdentityHashMap<>());

  SimSnapshots(World world, Consumer<SimHost> onInstalled) {
    this.world = world;
    this.onInstalled = onInstalled;
    random = world.seededRandom.stream("snapshots");
  }

  @Override
  public long offer(SimProcess source) {
    return POLICY.offer(
        new SnapshotPolicy.Source() {
          @Override
          public boolean canSend() {
            return !senders.contains(source);
          }

          @Override
          public long fileBytes() {
            return Long.MAX_VALUE;
          }

          @Override
          public long usedBytes() {
            return FaultyStore.of(source.host()).usedBytes();
          }

          @Override
          public boolean hasSpaceFor(long bytes) {
            return true;
          }
        });
  }

  @Override
  public void send(SimProcess source, SyncId session, SimStream.End stream) {
    if (!senders.add(source)) {
      stream.send(new SyncMessage.SnapshotDone(0));
      source.later(Duration.ZERO, () -> source.handle(new Input.SyncServed(session)));
      return;
    }
    byte[] snapshot = create(source.host().store.copyDisk());
    source.later(
        SeededRandom.between(Duration.ZERO, TRANSFER_TIME_MAX, random),
        () -> {
          senders.remove(source);
          stream.send(new SyncMessage.SnapshotPart(snapshot));
          stream.send(new SyncMessage.SnapshotDone(snapshot.length));
          source.handle(new Input.SyncServed(session));
        });
  }

  private static byte[] create(HostStore.Image disk) {
    try (var database = DatabaseFile.of(disk);
        var snapshot = new DatabaseFile()) {
      PeerSnapshot.create(database.path(), snapshot.path(), () -> false);
      return ((ReplicaConfig.Location.Image) snapshot.toImageLike(disk).database()).bytes();
    }
  }

  @Override
  public void receive(
      SimProcess receiver, SimStream.End stream, SimStream.Receiver session, long offeredBytes) {
    if (!isWanted(receiver, offeredBytes)) {
      receiver.later(Duration.ZERO, () -> session.message(new SyncMessage.SnapshotDone(0)));
      return;
    }
    stream.receiver(
        new SimStream.Receiver() {
          private byte[] snapshot = {};

          @Override
          public void message(SyncMessage message) {
            if (message instanceof SyncMessage.SnapshotPart(var bytes)) {
              snapshot = bytes;
            } else if (!(message instanceof SyncMessage.SnapshotDone)) {
              session.message(message);
            } else if (snapshot.length == 0 || !stage(receiver, snapshot)) {
              stream.receiver(session);
              session.message(new SyncMessage.SnapshotDone(0));
            }
          }

          @Override
          public void closed(SyncEnd end) {
            session.closed(end);
          }
        });
    stream.send(new SyncMessage.WantSnapshot());
  }

  private boolean isWanted(SimProcess receiver, long offeredBytes) {
    FaultyStore store = FaultyStore.of(receiver.host());
    if (receivers.contains(receiver)
        || !POLICY.isWorthRequesting(offeredBytes, store.usedBytes())) {
      return false;
    }
    try (var database = DatabaseFile.of(store.copyDisk())) {
      return POLICY.reasonToDecline(offeredBytes, new Facts(database)).isEmpty();
    }
  }

  /// @return false if the node's schema files do not fit the snapshot
  private boolean stage(SimProcess receiver, byte[] snapshot) {
    SimHost host = receiver.host();
    receivers.add(receiver);
    ActorId actor = world.newActor();
    var received = new HostStore.Image(new ReplicaConfig.Location.Image(snapshot), false);
    HostStore.Image staged;
    try (var file = DatabaseFile.of(received)) {
      try (Replica replica = PeerSnapshot.receive(file.path(), actor, clock(host), () -> false)) {
        replica.applySchema(FaultyStore.of(host).schemaFiles());
      } catch (SchemaException _) {
        return false;
      }
      staged = file.toImageLike(received);
    }
    receiver.later(
        SeededRandom.between(Duration.ZERO, RESTART_DELAY_MAX, random),
        () -> restart(receiver, staged, actor));
    return true;
  }

  private void restart(SimProcess receiver, HostStore.Image staged, ActorId actor) {
    SimHost host = receiver.host();
    if (receiver.node().handover().isWaiting()) {
      return;
    }
    receiver.handle(new Input.Leave());
    world.crash(host);
    try (var previous = DatabaseFile.of(host.store.copyDisk());
        var file = DatabaseFile.of(staged)) {
      if (POLICY.reasonNotToInstall(new Facts(previous)).isEmpty()) {
        try (Replica replica = Replica.open(ReplicaConfig.file(file.path(), null), clock(host))) {
          PeerSnapshot.copyMissingState(replica, previous.path());
        }
        host.store.replaceDisk(file.toImageLike(staged));
        host.actor = actor;
        host.actorEndsAfter = null;
        host.checker.onDataLoss(); // Incomplete versions are not copied.
        onInstalled.accept(host);
      }
    }
    world.start(host);
  }

  private static HybridClock clock(SimHost host) {
    return new HybridClock(host::unixNanos);
  }

  private record Facts(DatabaseFile database) implements SnapshotPolicy.Receiver {
    @Override
    public boolean hasSpaceFor(long bytes) {
      return true;
    }

    @Override
    public boolean hasMissedDeletions() {
      return PeerSnapshot.hasMissedDeletions(database.path());
    }

    @Override
    public boolean hasLocalObjects() {
      return PeerSnapshot.hasLocalObjects(database.path());
    }
  }
}
