package dev.verdigris.sim;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.verdigris.crr.versions.ViewFunctions;
import dev.verdigris.model.ActorId;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.store.LocalWork;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.SnapshotFile;
import dev.verdigris.store.database.TableRecovery;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.PauseDetector;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Copies and replaces the disks of a [SystemCluster]. A method that changes a disk crashes its node, and does
/// not start it again.
public final class ClusterDisks {
  private final SystemCluster cluster;
  private final World world;

  /// A backup or an image of a disk.
  public static final class Copy {
    private final HostStore.Image image;

    /// Null in a backup.
    private @Nullable ActorId actor;

    /// The marker in the lock file; see [SimHost#actorEndsAfter].
    private @Nullable Long actorEndsAfter;

    /// Null unless the copy includes the memory of a process.
    private @Nullable Memory memory;

    private Copy(HostStore.Image image) {
      this.image = image;
    }
  }

  /// A process is a function of its disk, its random numbers and its clock.
  private record Memory(FaultyStore original, long unixNanos) {}

  ClusterDisks(SystemCluster cluster) {
    this.cluster = cluster;
    world = cluster.world;
  }

  /// Copies a disk behind the back of its node.
  public Copy copyImage(int index) {
    SimHost host = world.hosts.get(index);
    var copy = new Copy(host.store.copyDisk());
    copy.actor = host.actor;
    copy.actorEndsAfter = host.actorEndsAfter;
    return copy;
  }

  /// Takes a snapshot of a virtual machine with its memory, just after restarting its node.
  public Copy copyWithMemory(int index) {
    SimHost host = world.hosts.get(index);
    world.crash(host);
    Copy copy = copyImage(index);
    if (host.actorEndsAfter == null) {
      copy.memory = new Memory(FaultyStore.of(host), host.unixNanos());
    }
    world.start(host);
    return copy;
  }

  /// Starts a host on which an image was [restored][#restore]. If the image has a process, the host resumes it,
  /// and sets its clock at once, as the manual requires. Virtual time then advances until the node has seen that.
  public void resume(int index, Copy copy) {
    SimHost host = world.hosts.get(index);
    Memory memory = copy.memory;
    Duration age = Duration.ofNanos(memory == null ? 0 : host.unixNanos() - memory.unixNanos);
    if (memory == null || age.compareTo(PauseDetector.GAP_MAX) <= 0) {
      world.start(host);
      return;
    }
    host.shiftClock(age.negated());
    FaultyStore.of(host).shareSeedWith(memory.original);
    world.start(host);
    host.shiftClock(age);
    world.run(PauseDetector.TICK_PERIOD);
  }

  /// Returns a backup that a node of that release has written. The resource directory `releases` has them as SQL.
  public static Copy backupOfRelease(String release) {
    try (InputStream dump = ClusterDisks.class.getResourceAsStream("releases/" + release + ".sql");
        Connection database = Connection.openMemory()) {
      database.exec(new String(Objects.requireNonNull(dump).readAllBytes(), UTF_8));
      return new Copy(
          new HostStore.Image(new ReplicaConfig.Location.Image(database.serialize()), false));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Runs `verdigris db recover` for all rows of a table.
  public Endpoint.Response recover(Endpoint node, Copy backup, String table) {
    var responses = new ArrayList<Endpoint.Response>();
    try (var current = DatabaseFile.of(world.hosts.get(node.host()).store.copyDisk());
        var source = DatabaseFile.of(backup.image);
        var scratch = new DatabaseFile()) {
      var target =
          new TableRecovery.Target() {
            @Override
            public Connection openReader() {
              Connection reader = Connection.open(current.path(), OpenMode.READ_WRITE);
              ViewFunctions.register(reader);
              return reader;
            }

            @Override
            public <X extends Exception> void transact(LocalWork<Boolean, X> work) throws X {
              responses.add(node.transact(List.of(), work));
            }
          };
      new TableRecovery(target, new TableRecovery.Request(table, null, /* isDryRun= */ false))
          .run(source.path(), scratch.path());
    } catch (IllegalArgumentException rejected) {
      if (!String.valueOf(rejected.getMessage()).contains("poisoned")) {
        throw rejected; // Only an injected failure may reject a row.
      }
      return new Endpoint.Response(rejected.getMessage(), null, List.of(), true);
    }
    return responses.getFirst();
  }

  /// Runs `verdigris backup`.
  public Copy backUp(int host) {
    HostStore.Image disk = world.hosts.get(host).store.copyDisk();
    try (var file = DatabaseFile.of(disk)) {
      SnapshotFile.removeActorId(file.path(), () -> false);
      return new Copy(file.toImageLike(disk));
    }
  }

  /// Runs `verdigris backup --reset-clocks`.
  public Copy backUpForReseed(int host) {
    HostStore.Image disk = world.hosts.get(host).store.copyDisk();
    try (var file = DatabaseFile.of(disk)) {
      SnapshotFile.resetForNewCluster(file.path(), () -> false);
      return new Copy(file.toImageLike(disk));
    }
  }

  /// Runs `verdigris restore` with a backup, or overwrites the disk with an image, which forks its actor.
  public void restore(int index, Copy copy) {
    SimHost host = replace(index, copy.image);
    if (copy.actor == null) {
      host.actorEndsAfter = Long.MAX_VALUE;
    } else {
      cluster.observer.ledger.forked(copy.actor);
      host.actor = copy.actor;
      host.actorEndsAfter = copy.actorEndsAfter;
    }
  }

  /// Runs `verdigris restore --self-actor-id`.
  ///
  /// @return false if the command has rejected the backup, and changed nothing
  public boolean restoreAsSameActor(int index, Copy backup) {
    SimHost host = world.hosts.get(index);
    world.crash(host);
    if (host.actorEndsAfter != null) {
      return false;
    }
    try (var previous = DatabaseFile.of(host.store.copyDisk());
        var staged = DatabaseFile.of(backup.image)) {
      var clock = new HybridClock(host::unixNanos);
      if (!SnapshotFile.resume(
          staged.path(), host.actor, world.newActor(), previous.path(), clock)) {
        return false;
      }
      replace(index, staged.toImageLike(backup.image));
      return true;
    }
  }

  /// Deletes a host's database.
  public void wipe(int index) {
    ActorId actor = world.newActor();
    SimHost host = replace(index, new FaultyStore(actor, ClientDdl.NO_INITIAL_TABLES).copyDisk());
    host.actor = actor;
    host.actorEndsAfter = null;
  }

  /// Loses what the node has merged since its last own transaction. It starts again as a new actor.
  public void losePower(int index) {
    SimHost host = world.hosts.get(index);
    if (host.isUp()) {
      world.crash(host);
      FaultyStore.of(host).loseUnsynced();
      host.checker.onDataLoss();
      if (host.actorEndsAfter == null) {
        host.actorEndsAfter = Long.MAX_VALUE;
      }
    }
  }

  private SimHost replace(int index, HostStore.Image image) {
    SimHost host = world.hosts.get(index);
    world.crash(host);
    host.store.replaceDisk(image);
    host.checker.onDataLoss();
    return host;
  }
}
